package io.thalweg.cli.grantee;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.UserDescription;
import io.thalweg.metadata.model.access.UserNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The entry of a disabled user is all that blocks the certificates and JWTs with that name. */
public final class DisabledUsers {

    private DisabledUsers() {}

    /** The entries that block this name: its own, and those of the same person under other names. */
    public static List<String> blocking(List<UserDescription> users, String name) {
        return users.stream()
                .filter(user -> user.disabled() && UserNames.disables(user.name(), name))
                .map(UserDescription::name)
                .toList();
    }

    /** Fails if the user is disabled. Other callers than super users pass, so that the broker audits their attempt. */
    public static void checkDeletion(AccessAdmin access, String name) {
        checkDeletion(access, name, user -> true);
    }

    /**
     * The same, but a user with a password or tokens passes, so that scripts can disable an account and delete it.
     *
     * @param blocksSso whether the entry also blocks a name of the cluster's single sign-on
     */
    public static void checkDeletionUnlessLocal(AccessAdmin access, String name, boolean blocksSso) {
        boolean hasProvider = blocksSso || name.startsWith(SsoPrefix.TEXT) || name.startsWith("ci:");
        checkDeletion(access, name, user -> hasProvider || (!user.hasPassword() && user.tokens() == 0));
    }

    private static void checkDeletion(AccessAdmin access, String name, Predicate<UserDescription> kept) {
        if (await(access.whoAmI()).superUser()
                && await(access.listUsers()).stream()
                        .anyMatch(user -> user.name().equals(name) && user.disabled() && kept.test(user))) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "USER_DISABLED",
                    "user " + name + " is disabled, and deleting it would let it log in again with single sign-on, a"
                            + " JWT or a certificate",
                    "keep the user disabled; when no such credential is valid or can be issued any more, run"
                            + " `thalweg user delete " + name + " --force`");
        }
    }

    private static <T> T await(CompletableFuture<T> response) {
        try {
            return response.join();
        } catch (RuntimeException e) {
            throw ThalwegException.from(e);
        }
    }
}
