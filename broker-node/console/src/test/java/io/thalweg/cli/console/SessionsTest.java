package io.thalweg.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.security.Credentials;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SessionsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Sessions sessions = new Sessions(nanos::get);
    private final Credentials credentials = Credentials.token("secret");
    private final String key = sessions.begin("ana", credentials);

    @Test
    void shouldForgetASessionThatNobodyUses() {
        nanos.set(Sessions.IDLE.toNanos() + 1);

        assertThat(sessions.sweep()).isFalse();
        assertThat(sessions.use(key)).isNull();
    }

    @Test
    void shouldEndASessionInUseAtLast() {
        while (nanos.addAndGet(Sessions.IDLE.toNanos()) <= Sessions.LONGEST.toNanos()) {
            assertThat(sessions.use(key)).isSameAs(credentials);
        }

        assertThat(sessions.use(key)).isNull();
    }

    @Test
    void shouldLetNoUserDisplaceAnother() {
        IntStream.range(0, Sessions.MOST).forEach(each -> sessions.begin("bob", credentials));

        assertThat(sessions.use(key)).isSameAs(credentials);
    }

    @Test
    void shouldKeepABoundedNumber() {
        IntStream.range(0, Sessions.MOST).forEach(each -> sessions.begin("user-" + each, credentials));

        assertThat(sessions.use(key)).isNull();
    }
}
