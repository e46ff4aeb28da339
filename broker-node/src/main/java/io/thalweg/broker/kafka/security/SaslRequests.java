package io.thalweg.broker.kafka.security;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaAdmission;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.authentication.LoginStep;
import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.broker.security.authentication.sasl.SaslMechanism;
import io.thalweg.proto.v1.ErrorReason;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import thalweg.shaded.kafka.common.message.SaslAuthenticateRequestData;
import thalweg.shaded.kafka.common.message.SaslAuthenticateResponseData;
import thalweg.shaded.kafka.common.message.SaslHandshakeRequestData;
import thalweg.shaded.kafka.common.message.SaslHandshakeResponseData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/** SaslHandshake and SaslAuthenticate. Every error ends the connection. For the connection's event loop. */
final class SaslRequests {

    /** Clients are asked to log in again at least so often if their credential expires; timers of some overflow. */
    private static final long MOST_TOLD_MILLIS = TimeUnit.DAYS.toMillis(1);

    private SaslRequests() {}

    static void addTo(ApiTable table) {
        table.add(ApiKeys.SASL_HANDSHAKE, 0, 1, SaslHandshakeRequestData.class, SaslRequests::handshake);
        table.add(ApiKeys.SASL_AUTHENTICATE, 0, 2, SaslAuthenticateRequestData.class, SaslRequests::authenticate);
    }

    private static CompletableFuture<SaslHandshakeResponseData> handshake(
            SaslHandshakeRequestData request, KafkaCall call) {
        List<String> offered = call.connection().admission().listener().mechanisms().stream()
                .map(SaslMechanism::label)
                .toList();
        SaslMechanism mechanism =
                offered.contains(request.mechanism()) ? SaslMechanism.named(request.mechanism()) : null;
        var answer = new SaslHandshakeResponseData().setMechanisms(offered);
        if (mechanism == null || !call.connection().admission().beginLogin(mechanism, call.version() == 0)) {
            boolean unsupported = mechanism == null && !offered.isEmpty();
            answer.setErrorCode((unsupported ? Errors.UNSUPPORTED_SASL_MECHANISM : Errors.ILLEGAL_SASL_STATE).code());
            call.closeAfterAnswer();
        }
        return CompletableFuture.completedFuture(answer);
    }

    private static CompletableFuture<SaslAuthenticateResponseData> authenticate(
            SaslAuthenticateRequestData request, KafkaCall call) {
        KafkaAdmission admission = call.connection().admission();
        CompletableFuture<LoginStep> next = admission.continueLogin(request.authBytes());
        if (next == null) {
            return CompletableFuture.completedFuture(
                    failed(call, Errors.ILLEGAL_SASL_STATE, "Send SaslHandshake before SaslAuthenticate."));
        }
        return next.whenComplete((step, problem) -> {
                    if (problem != null) {
                        call.closeAfterAnswer();
                    }
                })
                .thenApply(step -> answer(step, call));
    }

    private static SaslAuthenticateResponseData answer(LoginStep step, KafkaCall call) {
        return switch (step) {
            case LoginStep.Challenge challenge -> with(challenge.message());
            case LoginStep.Admitted admitted -> {
                long remaining = call.connection().admission().remainingMillis();
                yield with(admitted.message())
                        .setSessionLifetimeMs(remaining == Principal.NEVER ? 0 : Math.min(remaining, MOST_TOLD_MILLIS));
            }
            case LoginStep.Refused refused -> refuse(refused.failure(), call);
        };
    }

    private static SaslAuthenticateResponseData refuse(Failure failure, KafkaCall call) {
        if (failure.reason() != ErrorReason.ERROR_REASON_UNAUTHENTICATED
                && failure.reason() != ErrorReason.ERROR_REASON_INVALID_REQUEST) {
            // Clients give up after any error here, but try again if the connection just ends.
            call.connection().refuse(failure);
            return new SaslAuthenticateResponseData();
        }
        return failed(call, Errors.SASL_AUTHENTICATION_FAILED, failure.message());
    }

    private static SaslAuthenticateResponseData with(String message) {
        return new SaslAuthenticateResponseData().setAuthBytes(message.getBytes(StandardCharsets.UTF_8));
    }

    private static SaslAuthenticateResponseData failed(KafkaCall call, Errors error, String message) {
        call.closeAfterAnswer();
        return new SaslAuthenticateResponseData().setErrorCode(error.code()).setErrorMessage(message);
    }
}
