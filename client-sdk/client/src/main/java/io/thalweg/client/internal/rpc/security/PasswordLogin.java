package io.thalweg.client.internal.rpc.security;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.thalweg.client.internal.credential.ScramClient;
import io.thalweg.proto.v1.AuthServiceGrpc;
import io.thalweg.proto.v1.LoginRequest;
import io.thalweg.proto.v1.LoginResponse;
import io.thalweg.proto.v1.ScramMechanism;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Logs in at brokers for session tokens. Thread-safe. */
final class PasswordLogin {

    private static final long LOGIN_SECONDS = 10;
    private static final int NONCE_BYTES = 24;

    private final ScramClient scram;
    private final Supplier<String> password;
    private final Authentication.Tools tools;

    PasswordLogin(String user, Supplier<String> password, Authentication.Tools tools) {
        this.scram = new ScramClient(user);
        this.password = password;
        this.tools = tools;
    }

    /** Returns at once. The session is due at four fifths of its life. */
    CompletableFuture<Bearer> at(Channel broker) {
        byte[] nonce = new byte[NONCE_BYTES];
        tools.random().get().nextBytes(nonce);
        ClientCall<LoginRequest, LoginResponse> call = broker.newCall(
                AuthServiceGrpc.getLoginMethod(),
                CallOptions.DEFAULT
                        .withDeadlineAfter(LOGIN_SECONDS, TimeUnit.SECONDS)
                        .withExecutor(tools.worker()));
        Steps steps = new Steps(call, scram.begin(Base64.getEncoder().encodeToString(nonce)));
        tools.worker().execute(steps::begin);
        return steps.session;
    }

    /** All on the one thread of the worker, since hashing must not hold up the network. */
    private final class Steps extends ClientCall.Listener<LoginResponse> {
        private final ClientCall<LoginRequest, LoginResponse> call;
        private final ScramClient.Exchange exchange;
        private final CompletableFuture<Bearer> session = new CompletableFuture<>();
        private final long startedNanos = tools.clocks().nowNanos();
        private boolean proved;

        Steps(ClientCall<LoginRequest, LoginResponse> call, ScramClient.Exchange exchange) {
            this.call = call;
            this.exchange = exchange;
        }

        void begin() {
            call.start(this, new Metadata());
            call.request(2);
            call.sendMessage(LoginRequest.newBuilder()
                    .setMechanism(ScramMechanism.SCRAM_MECHANISM_SHA_256)
                    .setMessage(exchange.first())
                    .build());
        }

        @Override
        public void onMessage(LoginResponse answer) {
            try {
                if (proved) {
                    finish(answer);
                } else {
                    proved = true;
                    call.sendMessage(LoginRequest.newBuilder()
                            .setMessage(exchange.prove(answer.getMessage(), password.get()))
                            .build());
                    call.halfClose();
                }
            } catch (RuntimeException e) {
                session.completeExceptionally(e);
                call.cancel("the login was aborted", null);
            }
        }

        private void finish(LoginResponse answer) {
            exchange.verify(answer.getMessage());
            long reuse = TimeUnit.MILLISECONDS.toNanos(answer.getLifetimeMillis()) / 5 * 4;
            session.complete(new Bearer(answer.getSessionToken(), 0, startedNanos, reuse));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!session.isDone()) {
                session.completeExceptionally(
                        tools.errors().apply(status.asException(trailers)).toException());
            }
        }
    }
}
