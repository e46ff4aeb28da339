package io.thalweg.cli.console;

import com.google.protobuf.Message;
import io.thalweg.broker.net.http.Answer;
import io.thalweg.broker.net.http.WebConsole;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FailureReport;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.CallerDescription;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.proto.console.Nothing;
import io.thalweg.proto.console.SessionInfo;
import io.thalweg.proto.console.SessionKey;
import io.thalweg.proto.console.SignInCode;
import io.thalweg.proto.console.SignInRenewal;
import io.thalweg.proto.console.UserCredential;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers browsers: the files of the page, logging in and out, and the calls of the {@link CallTable}. */
final class ConsoleServer implements WebConsole {
    private static final String API = "/console/api/";
    private static final String JSON = "application/json";
    private static final long SWEEP_SECONDS = 30;
    private static final int MOST_LOGIN_BYTES = 16 << 10;
    private static final Map<String, String> HEADERS = Map.of(
            "content-security-policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types 'none'",
            "x-content-type-options",
            "nosniff",
            "cross-origin-resource-policy",
            "same-origin",
            "referrer-policy",
            "same-origin",
            "cache-control",
            "no-store");

    private final Site site;
    private final ClientPool clients;
    private final RequestGuard guard;
    private final Sessions sessions = new Sessions(System::nanoTime);
    private final TokenSessions tokens;
    private final @Nullable SignInWork signIn;
    private final CallTable calls = new CallTable();
    /** Anybody can try to log in, and a wrong try takes a second: it must not keep threads from those who have. */
    private final Bulkhead logins = new Bulkhead(2, Duration.ZERO);

    private final AtomicBoolean sweepPlanned = new AtomicBoolean();
    /** Held while a message is objects and text at once, which waits for nothing: that bounds heap and processors. */
    private final Object converting = new Object();

    ConsoleServer(Site site, ClientPool clients) {
        this.site = site;
        this.clients = clients;
        this.guard = new RequestGuard(site.settings(), site.enforcing());
        this.signIn = SignInWork.of(site.settings());
        this.tokens = new TokenSessions(
                new Sessions(System::nanoTime),
                InstantSource.system(),
                site.validJwts(),
                credentials -> identify(credentials).identity(),
                clients::drop);
    }

    @Override
    public Answer answer(Request request) {
        return (request.path().startsWith(API) ? call(request) : Assets.answer(request.path())).with(HEADERS);
    }

    private Answer call(Request request) {
        String idToken = "";
        try {
            guard.admit(request);
            CallBody body = CallBody.of(request.body());
            idToken = body.idToken();
            String name = request.path().substring(API.length());
            return switch (name) {
                case "ConsoleService/DescribeSession" -> json(describeSession(request, idToken));
                case "ConsoleService/LogIn" -> json(logIn(request));
                case "ConsoleService/LogOut" -> json(logOut(request, idToken));
                case "ConsoleService/BeginSignIn" -> json(requireSignIn(request).begin());
                case "ConsoleService/FinishSignIn" ->
                    json(requireSignIn(request)
                            .finish((SignInCode) readLogin(body.request(), SignInCode.getDefaultInstance())));
                case "ConsoleService/RenewSignIn" ->
                    json(requireSignIn(request)
                            .renew(renewal(body), site.validJwts().test(idToken)));
                case "ConsoleService/EndSignIn" -> json(requireSignIn(request).end(renewal(body)));
                default -> pass(request, name, body);
            };
        } catch (RuntimeException e) {
            FailureReport report = Failures.report(e);
            if (report.reason().equals(ErrorReason.UNAUTHENTICATED.name())) {
                logOut(request, idToken);
            }
            return Answer.of(Failures.status(report), JSON, report.json());
        } finally {
            planSweep();
        }
    }

    private Answer pass(Request request, String name, CallBody body) {
        Credentials credentials = credentials(request, body.idToken());
        if (credentials == null
                && (site.enforcing().getAsBoolean() || !key(request).isEmpty())) {
            throw ThalwegException.of(ErrorReason.UNAUTHENTICATED, "not logged in");
        }
        CallTable.Call call = calls.find(name);
        CommandFailure refusal = guard.refusalOfChanges(request);
        if (call.changes() && refusal != null) {
            throw refusal;
        }
        Message asked = read(body.request(), call.request());
        Supplier<Message> answer =
                clients.with(credentials, client -> call.work().apply(client, asked));
        synchronized (converting) {
            return json(answer.get());
        }
    }

    private @Nullable Credentials credentials(Request request, String idToken) {
        if (idToken.isEmpty()) {
            return sessions.use(key(request));
        }
        guard.requireConfidential(request);
        return tokens.use(idToken);
    }

    private SignInWork requireSignIn(Request request) {
        guard.requireConfidential(request);
        if (signIn == null) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "SSO_DISABLED",
                    "the console of broker " + site.brokerId() + " has no single sign-on",
                    "set `sso.issuer` and `console.url` on every broker");
        }
        return signIn;
    }

    private SessionInfo describeSession(Request request, String idToken) {
        CommandFailure refusal = guard.refusalOfChanges(request);
        SessionInfo.Builder info = SessionInfo.newBuilder()
                .setBrokerId(site.brokerId())
                .setLoginRequired(site.enforcing().getAsBoolean())
                .setLoginPossible(site.settings().security().adminSecretFile() != null && guard.isConfidential(request))
                .setReadOnly(refusal == null ? "" : refusal.getMessage() + ": " + refusal.remedy())
                .setSignInUrl(signIn == null ? "" : signIn.redirect().toString())
                .putAllTopicDefaults(site.topicDefaults());
        Credentials credentials = credentials(request, idToken);
        if (credentials != null) {
            CallerDescription caller = identify(credentials);
            info.setUser(caller.identity().user())
                    .setSuperUser(caller.identity().superUser());
            if (caller.identity().credential() == Identity.CredentialKind.JWT) {
                info.getRolesBuilder().addAllNames(caller.roles()).setNote(caller.rolesNote());
            }
        }
        return info.build();
    }

    private SessionKey logIn(Request request) {
        guard.requireConfidential(request);
        var given = (UserCredential) readLogin(request.body(), UserCredential.getDefaultInstance());
        Credentials credentials = given.getUser().isEmpty()
                ? Credentials.token(given.getSecret().strip())
                : Credentials.password(given.getUser(), given.getSecret());
        try {
            Identity identity = logins.run(() -> identify(credentials).identity());
            return SessionKey.newBuilder()
                    .setKey(sessions.begin(identity.user(), credentials))
                    .build();
        } catch (RuntimeException e) {
            // Else the clients of wrong tries would displace those of users.
            clients.drop(credentials);
            throw e;
        }
    }

    /** A cluster that enforces no rules takes a wrong credential for none. */
    private CallerDescription identify(Credentials credentials) {
        CallerDescription caller = clients.with(
                credentials, client -> client.access().describeCaller().join());
        if (caller.identity().user().isEmpty()) {
            throw ThalwegException.of(ErrorReason.UNAUTHENTICATED, "the credential is not valid");
        }
        return caller;
    }

    private Nothing logOut(Request request, String idToken) {
        sessions.end(key(request), clients::drop);
        tokens.end(idToken);
        return Nothing.getDefaultInstance();
    }

    private static String key(Request request) {
        return request.header("authorization").replaceFirst("^Bearer ", "");
    }

    private SignInRenewal renewal(CallBody body) {
        return (SignInRenewal) readLogin(body.request(), SignInRenewal.getDefaultInstance());
    }

    private Message readLogin(ByteBuffer body, Message prototype) {
        if (body.remaining() > MOST_LOGIN_BYTES) {
            throw new IllegalArgumentException("the password or token is too long");
        }
        return read(body, prototype);
    }

    private Message read(ByteBuffer body, Message prototype) {
        synchronized (converting) {
            return MessageJson.read(body, prototype);
        }
    }

    private static Answer json(Message message) {
        return Answer.of(200, JSON, MessageJson.write(message));
    }

    /** No timer runs once the last client and the last session are gone. */
    private void planSweep() {
        if (!sweepPlanned.getAndSet(true)) {
            CompletableFuture.delayedExecutor(SWEEP_SECONDS, TimeUnit.SECONDS, Thread::startVirtualThread)
                    .execute(() -> {
                        sweepPlanned.set(false);
                        boolean clientsLeft = clients.sweep();
                        boolean tokensLeft = tokens.sweep();
                        if (sessions.sweep() || tokensLeft || clientsLeft) {
                            planSweep();
                        }
                    });
        }
    }

    @Override
    public void close() {
        clients.close();
    }
}
