package io.thalweg.metadata.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.FeatureLevel;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class AttemptTest {

    private ClusterImage image = atLevel(FeatureLevel.CALL_ATTEMPTS);

    @Test
    void shouldRejectOnlyEarlierAttemptsOfTheSameCallAfterARestart() throws MalformedImageException {
        assertThat(accepts(1, 1)).isTrue();
        assertThat(image.retriedCalls()).isEmpty();
        assertThat(accepts(1, 3)).isTrue();
        ClusterImage restored = ImageCodec.decode(ImageCodec.encode(image));
        assertThat(restored).isEqualTo(image);
        image = restored;

        assertThat(accepts(1, 1)).isFalse();
        assertThat(accepts(1, 2)).isFalse();
        assertThat(accepts(1, 3)).isTrue();
        assertThat(accepts(2, 1)).isTrue();
    }

    @Test
    void shouldForgetTheOldestCallAtTheLimit() {
        for (int call = 0; call <= AttemptHandler.MAX_RETRIED_CALLS; call++) {
            assertThat(accepts(call, 2)).isTrue();
        }

        assertThat(image.retriedCalls()).hasSize(AttemptHandler.MAX_RETRIED_CALLS);
        assertThat(accepts(0, 1)).isTrue();
        assertThat(accepts(1, 1)).isFalse();
    }

    @Test
    void shouldChangeNothingWhileOlderVotersMayExist() {
        image = atLevel(FeatureLevel.CALL_ATTEMPTS - 1);
        long digest = image.digest();

        assertThat(accepts(1, 2)).isFalse();
        assertThat(image.digest()).isEqualTo(digest);
    }

    private boolean accepts(int call, int number) {
        Command command = new Command.Attempt(new CallAttempt(new UUID(0, call), number), new Command.Barrier());
        Applied applied = CommandApply.apply(image, command, image.index() + 1);
        image = applied.image();
        return applied.reply().accepted();
    }

    static ClusterImage atLevel(int level) {
        ImageEdit edit = ImageEdit.restoring(new UUID(1, 1), 1);
        edit.counters(edit.counters().withFeatureLevel(level));
        return edit.restored();
    }
}
