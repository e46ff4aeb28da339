package io.thalweg.cli.profile;

import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.sso.InteractiveLogin;
import io.thalweg.cli.sso.NeededClaims;
import io.thalweg.cli.sso.SavedLogin;
import io.thalweg.cli.sso.SsoClient;
import io.thalweg.cli.sso.SsoFailures;
import io.thalweg.cli.sso.SsoTokens;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.internal.rpc.WireCalls;
import io.thalweg.proto.v1.DescribeLoginResponse;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options and the steps of {@code thalweg login --sso}. */
final class SsoOptions {
    @Option(names = "--sso", description = "log in at the cluster's identity provider, in a browser")
    private boolean sso;

    @Option(names = "--device", description = "like --sso, but print a code to confirm in a browser on any device")
    private boolean device;

    @Option(
            names = "--sso-ca",
            paramLabel = "FILE",
            description = "PEM file with the identity provider's CAs (default: that of the previous login, or the"
                    + " Java trust store)")
    private @Nullable String caFile;

    boolean requested() {
        if (caFile != null && !sso && !device) {
            throw new IllegalArgumentException("--sso-ca requires --sso");
        }
        return sso || device;
    }

    /** Saves the tokens only if the cluster accepts them. */
    Identity logIn(ClusterOptions cluster, SavedLogin saved) throws InterruptedException {
        var invocation = cluster.invocation();
        DescribeLoginResponse offer = describe(cluster);
        if (offer.getIssuer().isEmpty()) {
            throw notOffered("the cluster has no single sign-on", "sso.issuer");
        }
        if (offer.getClientId().isEmpty()) {
            throw notOffered("the cluster has single sign-on only for the console", "sso.cli.client.id");
        }
        SsoClient previous = saved.requireSameClient(offer.getIssuer(), offer.getClientId());
        Path ca = previous == null ? null : previous.caFile();
        if (caFile != null) {
            ca = Path.of(invocation.expandHome(caFile)).toAbsolutePath();
        }
        SsoClient client = SsoClient.offered(offer, ca);
        var login = new InteractiveLogin(invocation.terminal(), invocation.environment());
        if (previous == null) {
            login.confirm(client, cluster.connection().bootstrap());
        }
        SsoTokens tokens = login.run(client, device);
        long receivedMillis = System.currentTimeMillis();
        NeededClaims.require(offer.getNeededClaimsList(), tokens);
        Identity identity = identify(cluster, tokens);
        saved.save(client, tokens, receivedMillis);
        if (tokens.refreshToken() == null) {
            invocation
                    .terminal()
                    .note("the provider issued no refresh token, so the login ends when this token"
                            + " expires; allow refresh tokens for the client, or add offline_access to sso.scopes"
                            + " (for Google, access_type=offline,prompt=consent to sso.authorization.parameters)");
        }
        return identity;
    }

    private static DescribeLoginResponse describe(ClusterOptions cluster) {
        try (var client =
                cluster.withoutCredential("login").connectInBackground().connect()) {
            return DescribeLoginResponse.parseFrom(cluster.await(new WireCalls(client.admin())
                    .askWithoutCredential("thalweg.v1.AuthService/DescribeLogin", new byte[0])));
        } catch (InvalidProtocolBufferException e) {
            throw ThalwegException.from(e);
        }
    }

    private static Identity identify(ClusterOptions cluster, SsoTokens tokens) {
        String why = "it treats the caller as anonymous";
        try (var client = cluster.withoutCredential("login")
                .credentials(Credentials.token(tokens.idToken()))
                .connect()) {
            Identity identity = cluster.await(client.access().whoAmI());
            if (!identity.user().isEmpty()) {
                return identity;
            }
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.UNAUTHENTICATED) {
                throw e;
            }
            why = e.getMessage();
        }
        throw new CommandFailure(
                ExitCode.REFUSED,
                "UNAUTHENTICATED",
                "the cluster does not accept the identity provider's token: " + why,
                "ask an administrator to check the brokers' audit log and sso.* settings");
    }

    private static CommandFailure notOffered(String message, String setting) {
        return new CommandFailure(
                ExitCode.REFUSED,
                SsoFailures.MISCONFIGURED,
                message,
                "log in with --user NAME, or set " + setting + " on all brokers");
    }
}
