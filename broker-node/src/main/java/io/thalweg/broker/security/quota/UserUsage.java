package io.thalweg.broker.security.quota;

import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.Quota;
import io.thalweg.metadata.model.access.UserNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one user uses of this broker, over all its calls. Thread-safe. */
final class UserUsage {
    /** As in Kafka, the user name by which a quota refers to clients without a login. */
    private static final String ANONYMOUS = "ANONYMOUS";

    private record KnownQuota(long accessIndex, Quota quota) {}

    private final String user;
    private final boolean anonymous;
    private final Supplier<AccessImage> access;
    private final ByteAccount produced;
    private final ByteAccount fetched;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final Map<Object, Integer> callsByConnection = new ConcurrentHashMap<>();
    private volatile @Nullable KnownQuota known;

    UserUsage(String user, Supplier<AccessImage> access, long nowNanos) {
        this.anonymous = user.isEmpty();
        this.user = anonymous ? ANONYMOUS : user;
        this.access = access;
        this.produced = new ByteAccount(nowNanos);
        this.fetched = new ByteAccount(nowNanos);
    }

    /**
     * The user's own, or else that for everyone, lowered to the quotas of other letter cases of an email address.
     * Looked up once for each access index.
     */
    Quota quota() {
        AccessImage now = access.get();
        KnownQuota last = known;
        if (last == null || last.accessIndex() != now.index()) {
            Quota own = now.quota(user);
            Quota applying = own != null ? own : now.quota(UserNames.EVERYONE);
            Quota lowest = now.spellings(user).stream()
                    .map(now::quota)
                    .filter(Objects::nonNull)
                    .reduce(applying != null ? applying : Quota.none(UserNames.EVERYONE), UserUsage::lower);
            last = new KnownQuota(now.index(), lowest);
            known = last;
        }
        return last.quota();
    }

    private static Quota lower(Quota one, Quota other) {
        return new Quota(
                one.user(),
                lower(one.produceBytesPerSecond(), other.produceBytesPerSecond()),
                lower(one.fetchBytesPerSecond(), other.fetchBytesPerSecond()),
                (int) lower(one.connections(), other.connections()));
    }

    private static long lower(long one, long other) {
        return one == Quota.UNLIMITED || other == Quota.UNLIMITED ? Math.max(one, other) : Math.min(one, other);
    }

    String user() {
        return user;
    }

    /**
     * The first quota in Kafka's order of precedence that limits this direction, or null. The quota of another letter
     * case of an email address applies instead if it is lower.
     */
    @Nullable
    Quota quotaFor(AccessImage image, String clientId, Direction direction) {
        if (image.quotas().isEmpty()) {
            return null;
        }
        // Anonymous clients count as a user only while the cluster has no others.
        boolean isUser = !anonymous || image.isUnsecured();
        // A user's own quota replaces the entire quota of the default user.
        boolean skipsDefault = !isUser || image.quota(user) != null;
        Quota lowest = first(image, List.of(user, UserNames.EVERYONE, ""), skipsDefault, clientId, direction);
        for (String spelling : image.spellings(user)) {
            Quota other = first(image, List.of(spelling), skipsDefault, clientId, direction);
            if (other != null
                    && (lowest == null || direction.bytesPerSecond(other) < direction.bytesPerSecond(lowest))) {
                lowest = other;
            }
        }
        return lowest;
    }

    private static @Nullable Quota first(
            AccessImage image, List<String> names, boolean skipsDefault, String clientId, Direction direction) {
        for (String name : names) {
            for (String id : List.of(clientId.isEmpty() ? Quota.EACH_CLIENT : clientId, Quota.EACH_CLIENT, "")) {
                boolean skipped = skipsDefault && id.isEmpty() && name.equals(UserNames.EVERYONE);
                Quota quota = skipped ? null : image.quota(name, id);
                if (quota != null && direction.bytesPerSecond(quota) != Quota.UNLIMITED) {
                    return quota;
                }
            }
        }
        return null;
    }

    ByteAccount account(Direction direction) {
        return direction == Direction.PRODUCE ? produced : fetched;
    }

    /** Memory that the user's throttled calls hold. */
    AtomicLong waitingBytes() {
        return waitingBytes;
    }

    boolean hasRoomFor(Object connection) {
        int most = quota().connections();
        return most == Quota.UNLIMITED || callsByConnection.size() < most || callsByConnection.containsKey(connection);
    }

    void callBegan(Object connection) {
        callsByConnection.merge(connection, 1, Integer::sum);
    }

    void callEnded(Object connection) {
        callsByConnection.computeIfPresent(connection, (same, calls) -> calls == 1 ? null : calls - 1);
    }

    boolean hasCalls() {
        return !callsByConnection.isEmpty();
    }

    boolean owes(long nowNanos) {
        return Stream.of(Direction.values()).anyMatch(direction -> {
            long rate = direction.bytesPerSecond(quota());
            ByteAccount account = account(direction);
            return rate != Quota.UNLIMITED && account.waitNanos(account.end(), rate, nowNanos) > 0;
        });
    }
}
