package io.thalweg.broker.rpc.access;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.codec.access.AccessWriter;
import io.thalweg.metadata.command.AccessChange;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.ScramMechanism;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.User;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests that set only SCRAM-SHA-512, as Kafka's tools send them. */
final class KeptVerifiersTest {

    private static final ScramVerifier OLD_256 = verifier(ScramMechanism.SHA_256, "a", 4_096);
    private static final ScramVerifier OLD_512 = verifier(ScramMechanism.SHA_512, "a", 4_096);
    private static final ScramVerifier NEW_512 = verifier(ScramMechanism.SHA_512, "b", 4_096);

    @Test
    void shouldEndTheOldPasswordForEveryMechanism() {
        assertThat(afterSetting(NEW_512, OLD_256, OLD_512)).containsExactly(NEW_512);
    }

    @Test
    void shouldEndANativePasswordWhoseOtherVerifierWasDeletedFirst() {
        ScramVerifier remaining = verifier(ScramMechanism.SHA_256, "a", ScramVerifier.USUAL_ITERATIONS);

        assertThat(afterSetting(NEW_512, remaining)).containsExactly(NEW_512);
    }

    @Test
    void shouldAddAMechanismAndAcceptARetry() {
        assertThat(afterSetting(NEW_512, OLD_256)).containsExactly(OLD_256, NEW_512);
        assertThat(afterSetting(NEW_512, OLD_256, NEW_512)).containsExactly(OLD_256, NEW_512);
    }

    private static List<ScramVerifier> afterSetting(ScramVerifier added, ScramVerifier... before) {
        AccessImage access = AccessImage.EMPTY
                .edit()
                .put(new User("ann", false, false, List.of(before), 1))
                .image(1);
        var kept = new KeptVerifiers(List.of(AccessWriter.mechanism(ScramMechanism.SHA_256)));
        AccessChange change = kept.addTo(new AccessChange.AlterUser("ann", null, null, List.of(added)), access);
        return requireNonNull(((AccessChange.AlterUser) change).verifiers());
    }

    private static ScramVerifier verifier(ScramMechanism mechanism, String letter, int iterations) {
        SecretBytes key = bytes(letter, mechanism.keyBytes());
        return new ScramVerifier(mechanism, bytes(letter, ScramVerifier.USUAL_SALT_BYTES), iterations, key, key);
    }

    private static SecretBytes bytes(String letter, int length) {
        return SecretBytes.of(letter.repeat(length).getBytes(StandardCharsets.US_ASCII));
    }
}
