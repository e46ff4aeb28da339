package io.thalweg.metadata.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.CallResponse;
import io.thalweg.metadata.model.CallResult;
import io.thalweg.metadata.model.CallResults;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.UserAttempt;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OnceTest {

    private static final String KEY = "consumer.session.timeout.ms";
    private static final Command FENCE = new Command.Barrier();

    private ClusterImage image = AttemptTest.atLevel(FeatureLevel.CALL_RESULTS);

    /** Three attempts of three calls arrive in any order, each command twice, with snapshots between them. */
    @Test
    void shouldLetEachCallTakeEffectAtMostOnceAndNeverAfterItsRetry() throws MalformedImageException {
        for (int seed = 0; seed < 30; seed++) {
            image = AttemptTest.atLevel(FeatureLevel.CALL_RESULTS);
            List<Command.Once> log = new ArrayList<>();
            for (int at = 0; at < 18; at++) {
                var attempt = attempt(1, at % 3, 1 + at / 6);
                log.add(once(attempt, 0, FENCE));
                log.add(once(attempt, 1, set("50000")));
            }
            Collections.shuffle(log, new Random(seed));
            Map<UUID, Long> effects = new HashMap<>();
            Map<UUID, Integer> fences = new HashMap<>();
            for (Command.Once command : log) {
                UUID call = command.attempt().call();
                apply(set("60000"));
                apply(command);
                if (command.step() == 0) {
                    fences.merge(call, command.attempt().number(), Math::max);
                } else if (image.groupSettings("g").containsValue("50000")) {
                    assertThat(effects.put(call, image.index()))
                            .as("seed %d", seed)
                            .isNull();
                    assertThat(command.attempt().number()).isGreaterThanOrEqualTo(fences.getOrDefault(call, 1));
                }
                restart();
            }
            assertThat(image.callResults().all())
                    .hasSize(3)
                    .allSatisfy(stored -> assertThat(stored.index())
                            .isEqualTo(effects.get(stored.attempt().call())));
        }
    }

    @Test
    void shouldRepeatARejectionAndIgnoreAnEarlierStep() {
        UserAttempt attempt = attempt(1, 1, 1);
        CommandReply rejection = apply(once(attempt, 1, set("soon")));
        assertThat(rejection.accepted()).isFalse();
        assertThat(apply(once(attempt, 1, set("soon")))).isEqualTo(rejection);
        assertThat(apply(once(attempt, 1, set("50000"))).accepted()).isFalse();
        assertThat(image.groupSettings("g")).isEmpty();

        apply(once(attempt, 2, set("50000")));
        apply(once(attempt, 3, set("60000")));
        apply(once(attempt, 2, set("50000")));

        assertThat(image.groupSettings("g")).containsValue("60000");
    }

    @ParameterizedTest
    @CsvSource({"0, 4096", "32768, 33"})
    void shouldDropOnlyTheFirstAttemptsOfTheBusiestUser(int responseBytes, int limit) throws MalformedImageException {
        List<UserAttempt> kept = List.of(attempt(1, -1, 1), attempt(2, -2, 2));
        kept.forEach(attempt -> apply(once(attempt, 1, FENCE)));
        var response = new CallResponse(new byte[responseBytes]);
        int largest = 0;
        for (int call = 0; call < limit + 10; call++) {
            apply(new Command.Once(attempt(2, call, 1), 7, 1, response, FENCE));
            largest = Math.max(largest, image.callResults().all().size());
        }
        restart();

        assertThat(largest).isEqualTo(limit);
        assertThat(image.callResults().all())
                .map(CallResult::attempt)
                .containsAll(kept)
                .doesNotContain(attempt(2, 0, 1))
                .endsWith(attempt(2, limit + 9, 1));
        assertThat(ImageCodec.decode(ImageCodec.head(image))).isEqualTo(image);
        assertThat(ImageCodec.headForBackup(image)).hasSizeLessThan(100);
    }

    @Test
    void shouldChangeNothingWhileOlderVotersMayExist() {
        image = AttemptTest.atLevel(FeatureLevel.CALL_RESULTS - 1);
        long digest = image.digest();

        assertThat(apply(once(attempt(1, 1, 1), 1, set("50000"))).accepted()).isFalse();
        assertThat(image.digest()).isEqualTo(digest);
    }

    @Test
    void shouldRejectALevel4AttemptThatArrivesAfterALevel5Retry() {
        apply(once(attempt(1, 1, 2), 0, FENCE));

        assertThat(apply(new Command.Attempt(new CallAttempt(new UUID(7, 7), 1), set("50000")))
                        .accepted())
                .isFalse();
    }

    @Test
    void shouldNotTakeASecondExecutionOfAnAttemptForADuplicate() {
        apply(once(attempt(1, 1, 1), 1, set("50000")));

        var second = new Command.Once(attempt(1, 1, 1), 8, 1, CallResponse.EMPTY, set("60000"));

        assertThat(apply(second).accepted()).isFalse();
    }

    @Test
    void shouldKeepTheNewestResultsOfABusyUserAmongManyIdleOnes() {
        CallResults results = CallResults.EMPTY;
        for (int call = 0; call <= 256; call++) {
            results = results.with(CallResult.open(attempt(Math.min(call, 230), call, 1)), 64 << 10, dropped -> {});
        }

        assertThat(results.all())
                .hasSize(224)
                .filteredOn(each -> each.attempt().user() == 230)
                .hasSize(27);
    }

    private void restart() throws MalformedImageException {
        ClusterImage restored = ImageCodec.decode(ImageCodec.encode(image));
        assertThat(restored).isEqualTo(image);
        assertThat(restored.digest()).isEqualTo(image.digest());
        image = restored;
    }

    private CommandReply apply(Command command) {
        Applied applied = CommandApply.apply(image, command, image.index() + 1);
        image = applied.image();
        return applied.reply();
    }

    private static Command set(String value) {
        return new Command.ConfigureGroup("g", Map.of(KEY, value), List.of());
    }

    private static Command.Once once(UserAttempt attempt, int step, Command command) {
        return new Command.Once(attempt, 7, step, CallResponse.EMPTY, command);
    }

    private static UserAttempt attempt(int user, int call, int number) {
        return new UserAttempt(user, new UUID(0, call), number);
    }
}
