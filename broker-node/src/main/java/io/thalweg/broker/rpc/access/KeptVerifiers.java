package io.thalweg.broker.rpc.access;

import io.thalweg.metadata.codec.access.AccessWriter;
import io.thalweg.metadata.command.AccessChange;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.User;
import io.thalweg.proto.v1.ScramMechanism;
import java.util.ArrayList;
import java.util.List;

/**
 * The mechanisms whose verifiers a change of a password may leave as they are. They are taken from the image for which
 * the change is proposed, so two changes at once neither lose a verifier nor bring an old one back. Pure.
 *
 * <p>Kafka's tools set one mechanism per request, and verifiers do not show whether they have the same password. A
 * request that only adds a mechanism therefore keeps the others. One that replaces a verifier changes the password, and
 * keeps none, so that the old password does not remain valid for another mechanism.
 */
record KeptVerifiers(List<ScramMechanism> mechanisms) {

    /** The change with all verifiers that the user has afterwards. A new one wins over a kept one. */
    AccessChange addTo(AccessChange change, AccessImage access) {
        if (!(change instanceof AccessChange.AlterUser alter) || alter.verifiers() == null) {
            return change;
        }
        List<ScramVerifier> all = new ArrayList<>(alter.verifiers());
        User user = access.user(alter.name());
        List<ScramVerifier> before = user == null ? List.of() : user.verifiers();
        boolean setsPassword = !before.containsAll(all);
        boolean replaces = before.stream().anyMatch(old -> hasMechanismOf(old, all) && !all.contains(old));
        for (ScramVerifier old : before) {
            if (mechanisms.contains(AccessWriter.mechanism(old.mechanism()))
                    && !hasMechanismOf(old, all)
                    && !replaces
                    && !(setsPassword && isNative(old))) {
                all.add(old);
            }
        }
        return new AccessChange.AlterUser(alter.name(), alter.superUser(), alter.disabled(), all);
    }

    private static boolean hasMechanismOf(ScramVerifier verifier, List<ScramVerifier> others) {
        return others.stream().anyMatch(each -> each.mechanism() == verifier.mechanism());
    }

    /** Thalweg's clients set all mechanisms at once, so any later verifier is of another password. */
    private static boolean isNative(ScramVerifier verifier) {
        return verifier.iterations() == ScramVerifier.USUAL_ITERATIONS
                && verifier.salt().length() == ScramVerifier.USUAL_SALT_BYTES;
    }
}
