package io.thalweg.broker.kafka.classic;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.classic.ClassicAnswer;
import io.thalweg.broker.group.classic.ClassicJoin;
import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.group.ClassicRequests;
import io.thalweg.broker.runtime.group.GroupListener;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.model.access.Operation;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import thalweg.shaded.kafka.common.message.HeartbeatRequestData;
import thalweg.shaded.kafka.common.message.HeartbeatResponseData;
import thalweg.shaded.kafka.common.message.JoinGroupRequestData;
import thalweg.shaded.kafka.common.message.JoinGroupResponseData;
import thalweg.shaded.kafka.common.message.LeaveGroupRequestData;
import thalweg.shaded.kafka.common.message.LeaveGroupResponseData;
import thalweg.shaded.kafka.common.message.SyncGroupRequestData;
import thalweg.shaded.kafka.common.message.SyncGroupResponseData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/** JoinGroup, SyncGroup, Heartbeat and LeaveGroup. Each needs the right to read the group. Thread-safe. */
public final class ClassicApis {
    private final ClassicRequests groups;
    private final Supplier<UUID> ids;
    private final ImageView view;
    private final StreamsGate streams;

    private ClassicApis(KafkaParts parts) {
        this.groups = parts.groups().classic();
        this.ids = parts.ids();
        this.view = parts.view();
        this.streams = new StreamsGate(parts.groups());
    }

    public static void addTo(ApiTable table, KafkaParts parts) {
        var apis = new ClassicApis(parts);
        table.add(ApiKeys.JOIN_GROUP, 0, 9, JoinGroupRequestData.class, apis::join);
        table.add(ApiKeys.SYNC_GROUP, 0, 5, SyncGroupRequestData.class, apis::sync);
        table.add(ApiKeys.HEARTBEAT, 0, 4, HeartbeatRequestData.class, apis::heartbeat);
        table.add(ApiKeys.LEAVE_GROUP, 0, 5, LeaveGroupRequestData.class, apis::leave);
    }

    private CompletableFuture<JoinGroupResponseData> join(JoinGroupRequestData request, KafkaCall call) {
        var reply = new Reply<JoinGroupResponseData>(
                call,
                answer -> ClassicMessages.joined(request, call.version(), answer),
                error -> ClassicMessages.notJoined(request, call.version(), error));
        return reply.from(request.groupId(), (group, listener) -> {
            ClassicJoin join;
            try {
                join = ClassicMessages.join(group, request, call, ids.get());
            } catch (IllegalArgumentException e) {
                reply.refuse(Errors.INVALID_REQUEST);
                return;
            }
            var _ = streams.check(join, view.image())
                    .thenAccept(error -> {
                        if (error == Errors.NONE) {
                            groups.join(
                                    join, listener.attributed(call.caller()::record, call.caller()::recordRejected));
                        } else {
                            reply.refuse(error);
                        }
                    })
                    .exceptionally(problem -> {
                        reply.response.completeExceptionally(problem);
                        return null;
                    });
        });
    }

    private CompletableFuture<SyncGroupResponseData> sync(SyncGroupRequestData request, KafkaCall call) {
        var reply = new Reply<SyncGroupResponseData>(
                call, ClassicMessages::synced, error -> new SyncGroupResponseData().setErrorCode(error.code()));
        return reply.from(
                request.groupId(),
                (group, listener) -> groups.sync(ClassicMessages.sync(group, request, call), listener));
    }

    private CompletableFuture<HeartbeatResponseData> heartbeat(HeartbeatRequestData request, KafkaCall call) {
        Function<Errors, HeartbeatResponseData> response =
                error -> new HeartbeatResponseData().setErrorCode(error.code());
        var reply = new Reply<HeartbeatResponseData>(
                call, answer -> response.apply(ClassicMessages.error(answer.error())), response);
        var identity = ClassicMessages.identity(request.memberId(), request.groupInstanceId(), call);
        return reply.from(
                request.groupId(),
                (group, listener) -> groups.heartbeat(group, identity, request.generationId(), listener));
    }

    private CompletableFuture<LeaveGroupResponseData> leave(LeaveGroupRequestData request, KafkaCall call) {
        var reply = new Reply<LeaveGroupResponseData>(
                call,
                answer -> ClassicMessages.left(request, call.version(), answer),
                error -> new LeaveGroupResponseData().setErrorCode(error.code()));
        return reply.from(
                request.groupId(),
                (group, listener) -> groups.leave(group, ClassicMessages.leaving(request, call.version()), listener));
    }

    /** The response to one request. */
    private static final class Reply<R> implements GroupListener<ClassicAnswer> {
        private final KafkaCall call;
        private final Function<ClassicAnswer, R> answered;
        private final Function<Errors, R> refused;
        private final CompletableFuture<R> response = new CompletableFuture<>();

        Reply(KafkaCall call, Function<ClassicAnswer, R> answered, Function<Errors, R> refused) {
            this.call = call;
            this.answered = answered;
            this.refused = refused;
        }

        /** The right is checked before the name is. */
        CompletableFuture<R> from(String name, BiConsumer<GroupId, GroupListener<ClassicAnswer>> request) {
            if (!call.caller().admits(Right.group(Operation.READ, name))) {
                refuse(Errors.GROUP_AUTHORIZATION_FAILED);
                return response;
            }
            GroupId group;
            try {
                group = new GroupId(name);
            } catch (IllegalArgumentException e) {
                refuse(Errors.INVALID_GROUP_ID);
                return response;
            }
            request.accept(group, this);
            return response;
        }

        void refuse(Errors error) {
            response.complete(refused.apply(error));
        }

        @Override
        public void done(ClassicAnswer answer) {
            response.complete(answered.apply(answer));
        }

        @Override
        public void refused(GroupRefusal refusal) {
            refuse(CoordinatorErrors.of(refusal));
        }
    }
}
