package io.thalweg.cli.copy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.IneffectiveEntries;
import io.thalweg.cli.terminal.RuleView;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.proto.v1.ExportAccessResponse;
import io.thalweg.proto.v1.Permission;
import io.thalweg.proto.v1.ResourceType;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Brings users, tokens, rules and quotas into the target. */
public final class TargetAccess {

    private TargetAccess() {}

    /**
     * Fails before anything is copied, rather than after hours.
     *
     * @param otherwise how to do without
     */
    public static void check(ThalwegClient target, ExportedAccess access, String otherwise) {
        if (access.equals(ExportedAccess.NONE)) {
            return;
        }
        if (!hasOnlyQuotas(access) || quotasIfPermitted(target).isEmpty()) {
            requireSuperUser(target, otherwise);
        }
    }

    /**
     * Fails if the target would serve to anyone what the source protects. Every copy of records calls this.
     *
     * @param protection says how the source protects its records; empty if it does not
     */
    public static void requireSecured(
            ThalwegClient target, TargetOptions options, Supplier<Optional<String>> protection) {
        if (options.allowsOpenTarget()
                || Workers.await(target.access().whoAmI()).mode() == AccessMode.ENFORCE) {
            return;
        }
        protection.get().ifPresent(cause -> {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "TARGET_NOT_SECURED",
                    cause + ", and the target does not enforce ACLs, so anyone could read the copied records",
                    "secure the target first (docs/operations/security.md), or add --allow-open-target");
        });
    }

    /** For {@link #requireSecured}. The mode is null for a backup that does not have it. */
    public static Optional<String> protection(@Nullable AccessMode source) {
        return switch (source) {
            case null -> Optional.of("the backup does not say whether its cluster was secured");
            case ENFORCE -> Optional.of("the source enforces ACLs");
            default -> Optional.empty();
        };
    }

    /** Fails unless the caller may change the target's users and ACLs. */
    public static void requireSuperUser(ThalwegClient target, String otherwise) {
        Identity caller = Workers.await(target.access().whoAmI());
        if (!caller.superUser() || caller.credential() == Identity.CredentialKind.API_TOKEN) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "FORBIDDEN",
                    "copying users and ACLs to the target requires a super"
                            + " user who is not authenticated with an API token",
                    "authenticate with the admin secret of the target, or " + otherwise);
        }
    }

    private static boolean hasOnlyQuotas(ExportedAccess access) {
        ExportAccessResponse entries = decode(access);
        return access.mode() == AccessMode.OPEN
                && entries.getUsersCount() == 0
                && entries.getRulesCount() == 0
                && entries.getRoleRulesCount() == 0;
    }

    public static ExportAccessResponse decode(ExportedAccess access) {
        try {
            return ExportAccessResponse.parseFrom(Base64.getDecoder().decode(access.encoded()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the data is not a valid export of users and ACLs", e);
        }
    }

    public static ExportedAccess encode(AccessMode mode, ExportAccessResponse entries) {
        return new ExportedAccess(mode, Base64.getEncoder().encodeToString(entries.toByteArray()));
    }

    /** Returns the quotas if the caller may manage them. In an open cluster without users and ACLs, anyone may. */
    public static Optional<List<Quota>> quotasIfPermitted(ThalwegClient client) {
        try {
            return Optional.of(Workers.await(client.access().listQuotas()));
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.FORBIDDEN && e.reason() != ErrorReason.UNAUTHENTICATED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    public static void copy(ThalwegClient target, ExportedAccess access, Consumer<String> notes) {
        for (String user : target.copying().importAccess(access)) {
            notes.accept("user " + user
                    + " already exists in the target: its ACLs are copied, but it keeps its password and tokens");
        }
        reportSkipped(target, access, notes);
        reportIneffective(target, access, notes);
        reportListing(access, notes);
    }

    /** A copy does not record whether its source showed the lists only to super users. */
    public static void reportListing(ExportedAccess copied, Consumer<String> notes) {
        ExportAccessResponse entries = decode(copied);
        if (Stream.concat(entries.getRulesList().stream(), entries.getRoleRulesList().stream())
                .anyMatch(rule -> rule.getResourceType() == ResourceType.RESOURCE_TYPE_CLUSTER
                        && rule.getPermission() == Permission.PERMISSION_ALLOW)) {
            notes.accept("in a target that was created with release 0.6.0 or later, the copied ACLs on the cluster can"
                    + " permit listing ACLs and quotas; to prevent that, set access.listing = superusers there");
        }
    }

    /** A copy keeps such entries, because they take effect if the target gets the settings of the source. */
    public static void reportIneffective(ThalwegClient target, ExportedAccess copied, Consumer<String> notes) {
        ExportAccessResponse entries = decode(copied);
        AccessAdmin access = target.access();
        new IneffectiveEntries(access)
                .report(
                        entries.getRulesCount() == 0 ? List.of() : Workers.await(access.listRules()),
                        entries.getQuotasCount() == 0 ? List.of() : Workers.await(access.listQuotas()),
                        note -> notes.accept("in the target, " + note));
    }

    public static void reportSkipped(ThalwegClient target, ExportedAccess access, Consumer<String> notes) {
        for (AccessRule rule : target.copying().skippedRules(access)) {
            notes.accept("not copied: " + RuleView.withoutEffect(rule));
        }
    }
}
