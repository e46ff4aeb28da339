package io.thalweg.broker.net.certificate;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The life of the certificate in a file that ends first.
 *
 * @param setting that names the file
 */
public record Expiry(String setting, String subject, Instant begin, Instant end) {
    private static final int FIRST_DAYS = 30;
    private static final int SECOND_DAYS = 14;
    private static final int DAILY_DAYS = 7;

    /** Issuers renew after two thirds of the life, so a short-lived certificate is late only in its last quarter. */
    private static final int LAST_PART = 4;

    static Expiry of(String setting, List<X509Certificate> certificates) {
        X509Certificate first = Collections.min(certificates, Comparator.comparing(X509Certificate::getNotAfter));
        return new Expiry(
                setting,
                first.getSubjectX500Principal().toString(),
                first.getNotBefore().toInstant(),
                first.getNotAfter().toInstant());
    }

    /** What to tell the operator, or null. The text changes 30, 14 and 7 days before the end, and then daily. */
    public @Nullable String warning(Instant now) {
        Duration left = Duration.between(now, end);
        long days = left.toDays();
        if (days >= FIRST_DAYS || left.multipliedBy(LAST_PART).compareTo(Duration.between(begin, end)) > 0) {
            return null;
        }
        String when =
                left.isNegative() ? "expired " + -days + " day(s) ago" : "expires within " + step(days) + " day(s)";
        return "The certificate " + subject + " of " + setting + " " + when + ", at " + end
                + ". Replace the file; no restart is needed.";
    }

    private static long step(long days) {
        if (days < DAILY_DAYS) {
            return days + 1;
        }
        return days < SECOND_DAYS ? SECOND_DAYS : FIRST_DAYS;
    }
}
