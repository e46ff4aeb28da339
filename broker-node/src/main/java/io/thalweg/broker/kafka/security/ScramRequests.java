package io.thalweg.broker.kafka.security;

import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.NativeCalls;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.security.authentication.scram.Passwords;
import io.thalweg.metadata.codec.access.AccessWriter;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.ScramMechanism;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.User;
import io.thalweg.proto.v1.AccessChangeResponse;
import io.thalweg.proto.v1.AccessServiceGrpc;
import io.thalweg.proto.v1.AlterUserRequest;
import io.thalweg.proto.v1.CreateUserRequest;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ListQuotasRequest;
import io.thalweg.proto.v1.ListUsersRequest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.errors.ApiException;
import thalweg.shaded.kafka.common.message.AlterUserScramCredentialsRequestData;
import thalweg.shaded.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import thalweg.shaded.kafka.common.message.AlterUserScramCredentialsResponseData;
import thalweg.shaded.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import thalweg.shaded.kafka.common.message.DescribeUserScramCredentialsRequestData;
import thalweg.shaded.kafka.common.message.DescribeUserScramCredentialsResponseData;
import thalweg.shaded.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import thalweg.shaded.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import thalweg.shaded.kafka.common.protocol.Errors;
import thalweg.shaded.kafka.common.requests.ApiError;

/**
 * DescribeUserScramCredentials and AlterUserScramCredentials. A credential of Kafka is a verifier here, and as in Kafka
 * that of each mechanism is added and deleted by itself. A new password replaces all of them. Thread-safe.
 */
final class ScramRequests {

    /** In the order of Kafka's codes, which begin at 1. */
    private static final List<ScramMechanism> MECHANISMS = List.of(ScramMechanism.SHA_256, ScramMechanism.SHA_512);

    private final NativeCalls calls;
    private final Supplier<AccessImage> access;

    ScramRequests(NativeCalls calls, Supplier<AccessImage> access) {
        this.calls = calls;
        this.access = access;
    }

    /** The service's list lacks the iterations. Asking for it checks the right and brings the image up to date. */
    CompletableFuture<DescribeUserScramCredentialsResponseData> describe(
            DescribeUserScramCredentialsRequestData request, KafkaCall call) {
        // kafka-configs sends this request whenever it describes the quotas of users.
        CompletableFuture<?> check = access.get().isUnsecured()
                ? calls.call(call, AccessServiceGrpc.getListQuotasMethod(), ListQuotasRequest.getDefaultInstance())
                : CompletableFuture.completedFuture(null);
        return check.thenCompose(fresh -> access.get().isUnsecured()
                        ? CompletableFuture.completedFuture(AccessImage.EMPTY)
                        : calls.call(
                                        call,
                                        AccessServiceGrpc.getListUsersMethod(),
                                        ListUsersRequest.getDefaultInstance())
                                .thenApply(allowed -> access.get()))
                .thenApply(now -> {
                    Stream<String> names = request.users() == null
                                    || request.users().isEmpty()
                            ? now.users().stream()
                                    .filter(user -> !user.verifiers().isEmpty())
                                    .map(User::name)
                            : request.users().stream().map(user -> user.name()).distinct();
                    return new DescribeUserScramCredentialsResponseData()
                            .setResults(names.map(name -> described(name, now.user(name)))
                                    .toList());
                });
    }

    private static DescribeUserScramCredentialsResult described(String name, @Nullable User user) {
        var result = new DescribeUserScramCredentialsResult().setUser(name);
        if (user == null || user.verifiers().isEmpty()) {
            return result.setErrorCode(Errors.RESOURCE_NOT_FOUND.code()).setErrorMessage("The user has no password.");
        }
        return result.setCredentialInfos(user.verifiers().stream()
                .map(verifier -> new CredentialInfo()
                        .setMechanism((byte) (MECHANISMS.indexOf(verifier.mechanism()) + 1))
                        .setIterations(verifier.iterations()))
                .toList());
    }

    CompletableFuture<AlterUserScramCredentialsResponseData> alter(
            AlterUserScramCredentialsRequestData request, KafkaCall call) throws RejectedException {
        AccessCalls.requireFew(request.deletions().size() + request.upsertions().size(), AccessCalls.MOST_ENTRIES);
        Map<String, Change> changes = new LinkedHashMap<>();
        request.deletions()
                .forEach(each ->
                        changes.computeIfAbsent(each.name(), Change::new).take(each.mechanism(), null));
        request.upsertions()
                .forEach(each ->
                        changes.computeIfAbsent(each.name(), Change::new).take(each.mechanism(), each));
        return AccessCalls.oneByOne(
                        changes.values(),
                        change -> make(change, call).handle((made, problem) -> {
                            ApiError outcome = AccessCalls.error(problem);
                            return new AlterUserScramCredentialsResult()
                                    .setUser(change.name)
                                    .setErrorCode(outcome.error().code())
                                    .setErrorMessage(outcome.message());
                        }))
                .thenApply(results -> new AlterUserScramCredentialsResponseData().setResults(results));
    }

    private CompletableFuture<?> make(Change change, KafkaCall call) {
        if (change.problem != null) {
            return CompletableFuture.failedFuture(change.problem);
        }
        if (change.verifiers.isEmpty()) {
            return alterUser(change, call).thenAccept(answer -> {
                if (!answer.getChanged()) {
                    throw Errors.RESOURCE_NOT_FOUND.exception("The user has no password for this mechanism.");
                }
            });
        }
        // Only for a super user does the choice of the method, and so the refusal, depend on who exists.
        boolean seemsNew = call.connection().admission().principal().superUser()
                && access.get().user(change.name) == null;
        Supplier<CompletableFuture<AccessChangeResponse>> alter = () -> alterUser(change, call);
        Supplier<CompletableFuture<AccessChangeResponse>> create = () -> createUser(change, call);
        return (seemsNew ? create : alter).get().exceptionallyCompose(problem -> {
            ErrorReason reason = Replies.failure(problem).reason();
            return reason == ErrorReason.ERROR_REASON_USER_EXISTS || reason == ErrorReason.ERROR_REASON_USER_NOT_FOUND
                    ? (seemsNew ? alter : create).get()
                    : CompletableFuture.failedFuture(problem);
        });
    }

    private CompletableFuture<AccessChangeResponse> createUser(Change change, KafkaCall call) {
        return calls.call(
                call,
                AccessServiceGrpc.getCreateUserMethod(),
                CreateUserRequest.newBuilder()
                        .setName(change.name)
                        .addAllVerifiers(AccessWriter.verifiers(change.verifiers))
                        .build());
    }

    private CompletableFuture<AccessChangeResponse> alterUser(Change change, KafkaCall call) {
        return calls.call(
                call,
                AccessServiceGrpc.getAlterUserMethod(),
                AlterUserRequest.newBuilder()
                        .setName(change.name)
                        .addAllVerifiers(AccessWriter.verifiers(change.verifiers))
                        .setRemovePassword(change.verifiers.isEmpty())
                        .addAllKeepMechanisms(change.untouched.stream()
                                .map(AccessWriter::mechanism)
                                .toList())
                        .build());
    }

    /** All that one request asks for one user. It is made as a whole, or not at all. */
    private static final class Change {
        private final String name;
        private final Set<ScramMechanism> untouched = EnumSet.allOf(ScramMechanism.class);
        private final List<ScramVerifier> verifiers = new ArrayList<>();
        private @Nullable ApiException problem;

        Change(String name) {
            this.name = name;
        }

        /** @param upsertion null for a deletion */
        void take(byte code, @Nullable ScramCredentialUpsertion upsertion) {
            if (name.isEmpty()) {
                problem = Errors.UNACCEPTABLE_CREDENTIAL.exception("The user name must not be empty.");
            } else if (code < 1 || code > MECHANISMS.size()) {
                problem = Errors.UNSUPPORTED_SASL_MECHANISM.exception("Use SCRAM-SHA-256 or SCRAM-SHA-512.");
            } else if (!untouched.remove(MECHANISMS.get(code - 1))) {
                problem = Errors.DUPLICATE_RESOURCE.exception("A request can alter a credential only once.");
            } else if (upsertion != null) {
                add(MECHANISMS.get(code - 1), upsertion);
            }
        }

        private void add(ScramMechanism mechanism, ScramCredentialUpsertion upsertion) {
            try {
                verifiers.add(Passwords.verifier(
                        mechanism,
                        SecretBytes.of(upsertion.salt()),
                        upsertion.iterations(),
                        SecretBytes.of(upsertion.saltedPassword())));
            } catch (IllegalArgumentException e) {
                problem = Errors.UNACCEPTABLE_CREDENTIAL.exception(e.getMessage());
            }
        }
    }
}
