package io.thalweg.cli.quota;

import io.thalweg.cli.option.UserConverter;
import io.thalweg.client.api.access.Quota;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select a quota: a user, a client id or both. */
public final class QuotaEntity {
    @Parameters(
            paramLabel = "USER",
            arity = "0..1",
            converter = UserConverter.class,
            description = "a user name, or '*' for the default quota")
    private String user = "";

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            description = "a client id, or '*' for each client id; without USER, all users share the quota")
    private @Nullable String clientId;

    QuotaEntity() {}

    Quota withoutLimits() {
        if (clientId == null ? user.isEmpty() : clientId.isEmpty()) {
            throw new IllegalArgumentException("specify USER, --client-id or both; neither may be empty");
        }
        return Quota.of(user).clientId(clientId == null ? "" : clientId);
    }

    /** For example {@code shop}, {@code client-id=web} or {@code shop client-id=web}. */
    public static String name(Quota quota) {
        return quota.clientId().isEmpty()
                ? quota.user()
                : (quota.user() + " client-id=" + quota.clientId()).stripLeading();
    }
}
