package io.thalweg.broker.rpc.queue.coordinator;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.PeerSharePartition;
import io.thalweg.proto.v1.PeerShareRequest;
import io.thalweg.proto.v1.PeerShareResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** Converts the messages of peer_share.proto about states. A malformed one is an {@link IllegalArgumentException}. */
final class StateMessages {
    /** A response ends with the page that reaches this size, far below the largest message between brokers. */
    static final int PART_BYTES = 1 << 20;

    /** More than a page takes in a message beside its content. */
    private static final int PAGE_OVERHEAD_BYTES = 24;

    private StateMessages() {}

    static PeerSharePartition.Builder encode(PartitionId partition) {
        return PeerSharePartition.newBuilder()
                .setTopicId(ByteString.copyFrom(partition.topic().toBytes()))
                .setIndex(partition.index());
    }

    static PartitionId decode(PeerSharePartition message) {
        return new PartitionId(TopicId.fromBytes(message.getTopicId().toByteArray()), message.getIndex());
    }

    static PeerShareRequest.TakeOver takeOver(ShareKey key, long leaderEpoch) {
        return PeerShareRequest.TakeOver.newBuilder()
                .setGroup(key.group().value())
                .setPartition(encode(key.partition()))
                .setLeaderEpoch(leaderEpoch)
                .build();
    }

    static ShareKey key(String group, PeerSharePartition partition) {
        return new ShareKey(new GroupId(group), decode(partition));
    }

    /** The responses to a take-over; all but the last are partial. */
    static List<PeerShareResponse.Builder> encodeState(ShareState state) {
        List<PeerShareResponse.Builder> responses = new ArrayList<>();
        var part = PeerShareResponse.State.newBuilder();
        long bytes = 0;
        for (Map.Entry<Long, byte[]> page : state.pages().entrySet()) {
            part.putPages(page.getKey(), UnsafeByteOperations.unsafeWrap(page.getValue()));
            bytes += PAGE_OVERHEAD_BYTES + page.getValue().length;
            if (bytes >= PART_BYTES) {
                responses.add(PeerShareResponse.newBuilder().setPartial(true).setState(part));
                part = PeerShareResponse.State.newBuilder();
                bytes = 0;
            }
        }
        part.setStateEpoch(state.stateEpoch())
                .setOwnerEpoch(state.ownerEpoch())
                .setSettings(encodeSettings(state.settings()))
                .setShardFull(state.shardFull())
                .setHeld(state.held());
        state.readPosition().ifPresent(part::setReadPosition);
        responses.add(PeerShareResponse.newBuilder().setState(part));
        return responses;
    }

    static ShareState decodeState(PeerShareResponse response) {
        PeerShareResponse.State state = response.getState();
        return new ShareState(
                state.getStateEpoch(),
                state.getOwnerEpoch(),
                state.hasReadPosition() ? OptionalLong.of(state.getReadPosition()) : OptionalLong.empty(),
                decodePages(state.getPagesMap()),
                decodeSettings(state.getSettings()),
                state.getShardFull(),
                state.getHeld());
    }

    static PeerShareRequest.Writes encodeWrites(List<ShareWrite> writes) {
        var message = PeerShareRequest.Writes.newBuilder();
        for (ShareWrite write : writes) {
            var encoded = PeerShareRequest.Write.newBuilder()
                    .setGroup(write.key().group().value())
                    .setPartition(encode(write.key().partition()))
                    .setStateEpoch(write.stateEpoch())
                    .setOwnerEpoch(write.ownerEpoch())
                    .setSequence(write.sequence())
                    .setReadPosition(write.readPosition())
                    .setStartOffset(write.startOffset())
                    .setUnfinished(write.unfinished());
            write.pages().forEach((number, page) -> encoded.putPages(number, UnsafeByteOperations.unsafeWrap(page)));
            message.addWrites(encoded);
        }
        return message.build();
    }

    static List<ShareWrite> decodeWrites(PeerShareRequest.Writes message) {
        List<ShareWrite> writes = new ArrayList<>(message.getWritesCount());
        for (PeerShareRequest.Write write : message.getWritesList()) {
            writes.add(new ShareWrite(
                    key(write.getGroup(), write.getPartition()),
                    write.getStateEpoch(),
                    write.getOwnerEpoch(),
                    write.getSequence(),
                    write.getReadPosition(),
                    write.getStartOffset(),
                    write.getUnfinished(),
                    decodePages(write.getPagesMap())));
        }
        return writes;
    }

    static PeerShareResponse.Builder encodeResults(List<ShareWriteResult> results) {
        var response = PeerShareResponse.newBuilder();
        for (ShareWriteResult result : results) {
            var encoded = PeerShareResponse.WriteResult.newBuilder();
            if (result instanceof ShareWriteResult.Stored stored) {
                encoded.setSettings(encodeSettings(stored.settings()))
                        .setShardFull(stored.shardFull())
                        .setHeld(stored.held());
            }
            response.addWriteResults(encoded);
        }
        return response;
    }

    /** Splits the response to a write. Each result repeats its group's settings, which roles can make large. */
    static List<PeerShareResponse.Builder> splitResults(PeerShareResponse.Builder whole) {
        List<PeerShareResponse.Builder> responses = new ArrayList<>();
        var part = PeerShareResponse.newBuilder();
        long bytes = 0;
        for (PeerShareResponse.WriteResult result : whole.getWriteResultsList()) {
            if (bytes >= PART_BYTES) {
                responses.add(part.setPartial(true));
                part = PeerShareResponse.newBuilder();
                bytes = 0;
            }
            part.addWriteResults(result);
            bytes += result.getSerializedSize();
        }
        responses.add(part);
        return responses;
    }

    static List<ShareWriteResult> decodeResults(PeerShareResponse response) {
        List<ShareWriteResult> results = new ArrayList<>(response.getWriteResultsCount());
        for (PeerShareResponse.WriteResult result : response.getWriteResultsList()) {
            results.add(
                    result.hasSettings()
                            ? new ShareWriteResult.Stored(
                                    decodeSettings(result.getSettings()), result.getShardFull(), result.getHeld())
                            : new ShareWriteResult.Fenced());
        }
        return results;
    }

    private static Map<Long, byte[]> decodePages(Map<Long, ByteString> message) {
        Map<Long, byte[]> pages = new TreeMap<>();
        message.forEach((number, content) -> pages.put(number, content.toByteArray()));
        return pages;
    }

    private static PeerShareResponse.Settings encodeSettings(ShareSettings settings) {
        var message = PeerShareResponse.Settings.newBuilder()
                .setStartAgeMillis(settings.startAgeMillis())
                .setReadCommitted(settings.readCommitted())
                .setLockMillis(settings.lockMillis())
                .setDeliveryLimit(settings.deliveryLimit())
                .setCopyRecord(settings.copyRecord())
                .setOrderedByKey(settings.orderedByKey())
                .setBackoffMillis(settings.backoffMillis())
                .setMaxBackoffMillis(settings.maxBackoffMillis())
                .setScheduled(settings.scheduled())
                .setMaxLocks(settings.maxLocks())
                .setRenewable(settings.renewable())
                .setHeartbeatIntervalMillis(settings.heartbeatIntervalMillis())
                .setSessionTimeoutMillis(settings.sessionTimeoutMillis());
        settings.deadLetterUsers().forEach((setting, author) -> {
            message.putDeadLetterUsers(setting, author.user());
            if (!author.roles().isEmpty()) {
                message.putDeadLetterRoles(
                        setting,
                        PeerShareResponse.Settings.Roles.newBuilder()
                                .addAllNames(author.roles())
                                .build());
            }
        });
        String deadLetterTopic = settings.deadLetterTopic();
        if (deadLetterTopic != null) {
            message.setDeadLetterTopic(deadLetterTopic);
        }
        return message.build();
    }

    private static ShareSettings decodeSettings(PeerShareResponse.Settings message) {
        Map<String, ShareSettings.Author> authors = new HashMap<>();
        message.getDeadLetterUsersMap().forEach((setting, user) -> {
            var roles = message.getDeadLetterRolesMap().get(setting);
            authors.put(
                    setting,
                    new ShareSettings.Author(user, roles == null ? Set.of() : Set.copyOf(roles.getNamesList())));
        });
        return new ShareSettings(
                message.getStartAgeMillis(),
                message.getReadCommitted(),
                message.getLockMillis(),
                message.getDeliveryLimit(),
                message.hasDeadLetterTopic() ? message.getDeadLetterTopic() : null,
                message.getCopyRecord(),
                message.getOrderedByKey(),
                message.getBackoffMillis(),
                message.getMaxBackoffMillis(),
                message.getScheduled(),
                message.getMaxLocks(),
                message.getRenewable(),
                message.getHeartbeatIntervalMillis(),
                message.getSessionTimeoutMillis(),
                Map.copyOf(authors));
    }
}
