package io.thalweg.cli.profile;

import io.thalweg.cli.connection.Connection;
import io.thalweg.cli.connection.ProfileFile;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.LifetimeConverter;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.secret.PrivateFiles;
import io.thalweg.cli.secret.SecretText;
import io.thalweg.cli.secret.TokenText;
import io.thalweg.cli.sso.SavedLogin;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.CreatedToken;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.access.NewToken;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Profile;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code thalweg login}. */
@Command(name = "login", description = "Log in with a password or single sign-on, and save a token.")
final class Login implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final SsoOptions sso = new SsoOptions();

    @Spec
    private @Nullable CommandSpec command;

    @Option(
            names = "--save-as",
            paramLabel = "PROFILE",
            description = "the profile to save the token in, created if necessary (default: the profile in use)")
    private @Nullable String saveAs;

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            converter = LifetimeConverter.class,
            description = "token lifetime (default: 12h)")
    private Duration lifetime = Duration.ofHours(12);

    Login(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        Connection connection = cluster.connection();
        String user = sso.requested() ? null : connection.values().get(Profile.USER);
        if (sso.requested()) {
            rejectOptions("--user", "--password-file", "--token-file", "--tls-certificate", "--expires");
        } else if (user == null) {
            throw new IllegalArgumentException("specify the user with --user NAME, or use --sso");
        }
        ProfileFile target = saveAs == null
                ? connection.source()
                : cluster.invocation().profiles().named(saveAs);
        if (target == null) {
            throw new IllegalArgumentException(
                    "no profile is in use: specify one for the token with --save-as PROFILE");
        }
        Profile saved = (target.exists() ? keeping(target, connection) : connection)
                .with(Map.of(Profile.TOKEN_FILE, target.loginToken().toString()))
                .profile();
        if (user == null) {
            withProvider(target, saved);
        } else {
            withPassword(user, target, saved);
        }
        if (!target.equals(connection.source())) {
            terminal.note(
                    "use it with --profile " + target.name() + ", or `thalweg profile use " + target.name() + "`");
        } else if (cluster.invocation().variable("THALWEG_TOKEN_FILE") != null) {
            terminal.note("THALWEG_TOKEN_FILE is set and overrides this token unless --profile is specified");
        }
        return 0;
    }

    private void rejectOptions(String... names) {
        for (String name : names) {
            if (Objects.requireNonNull(command).commandLine().getParseResult().hasMatchedOption(name)) {
                throw new IllegalArgumentException(name + " cannot be used with single sign-on");
            }
        }
    }

    private void withPassword(String user, ProfileFile target, Profile saved) {
        String earlier = TokenText.id(earlierToken(target));
        try (var client = cluster.connect("login")) {
            CreatedToken token = cluster.await(client.access()
                    .createToken(NewToken.of(user).lifetime(lifetime).description("login")));
            try {
                var replaced = new SavedLogin(target.loginToken());
                replaced.revoke(terminal::note);
                replaced.endRenewal();
                PrivateFiles.write(target.loginToken(), token.token() + "\n");
                target.write(saved);
            } catch (CommandFailure e) {
                cluster.await(client.access().revokeToken(token.id()));
                throw e;
            }
            if (earlier != null) {
                // A user has few tokens. Programs that run with the profile read the new one from its file.
                cluster.await(client.access().revokeToken(earlier));
            }
            output.print(
                    terminal,
                    () -> json(user, target, token.id(), Words.time(token.expires())),
                    () -> "logged in as " + user + " until " + Words.expiry(token.expires()) + ", in profile "
                            + target.name() + "\n");
        }
    }

    private void withProvider(ProfileFile target, Profile saved) throws InterruptedException {
        String earlier = earlierToken(target);
        Identity me = sso.logIn(cluster, new SavedLogin(target.loginToken()));
        target.write(saved);
        String earlierId = TokenText.id(earlier);
        if (earlierId != null) {
            // The token belongs to another user, so it must revoke itself.
            try (var client = cluster.withoutCredential("login")
                    .credentials(Credentials.token(earlier))
                    .connect()) {
                cluster.await(client.access().revokeToken(earlierId));
            } catch (ThalwegException e) {
                terminal.note("the previous token " + earlierId + " was not revoked: " + e.getMessage());
            }
        }
        output.print(
                terminal,
                () -> json(me.user(), target, null, Words.time(me.expires())),
                () -> "logged in as " + me.user() + ", in profile " + target.name() + "\n");
    }

    private static Object json(String user, ProfileFile target, @Nullable String tokenId, @Nullable String expires) {
        return Json.object("user", user, "profile", target.name(), "tokenId", tokenId, "expires", expires);
    }

    /** A profile that exists keeps its brokers, gets no token of others, and loses no credential that was put there. */
    private static Connection keeping(ProfileFile target, Connection used) {
        Connection existing = Connection.of(target);
        if (!existing.lists(used.bootstrap())) {
            throw taken(target, "does not list " + used.bootstrap());
        }
        if (existing.profile().credentials().isPresent() && !existing.usesLoginToken()) {
            throw taken(target, "has another credential");
        }
        return existing.with(used.withoutCredential().values()).with(Map.of(Profile.BOOTSTRAP, existing.bootstrap()));
    }

    private static CommandFailure taken(ProfileFile target, String why) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "PROFILE_IN_USE",
                "profile " + target.name() + " " + why,
                "create a new profile with --save-as PROFILE");
    }

    private static String earlierToken(ProfileFile target) {
        try {
            return SecretText.read(target.loginToken());
        } catch (CommandFailure e) {
            // There is none, or it is damaged, which this log-in mends.
            return "";
        }
    }
}
