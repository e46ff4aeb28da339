package io.thalweg.broker.share.coordinator;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupText;
import io.thalweg.broker.group.StateBudget;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareGroupDescription.Member;
import io.thalweg.broker.share.ShareHeartbeat;
import io.thalweg.metadata.model.TopicId;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rules for Kafka's share consumers (KIP-932). Each member is assigned all partitions of its topics, so members do
 * not affect each other, and a member's epoch changes only with its own subscription or assignment.
 */
final class MemberProtocol {
    private static final int LEAVE = -1;
    private static final int MAX_TOPICS = 1_000;
    private static final int MAX_TEXT_BYTES = 249;

    private final ShareTable table;
    private final Map<String, TopicShape> topicsByName = new HashMap<>();

    MemberProtocol(ShareTable table) {
        this.table = table;
    }

    void onCatalog(List<TopicShape> topics) {
        topicsByName.clear();
        topics.forEach(topic -> topicsByName.put(topic.name(), topic));
    }

    ShareHeartbeat.Response heartbeat(ShareHeartbeat request, long nowMillis) {
        validate(request);
        if (request.memberEpoch() == ShareHeartbeat.JOIN) {
            return join(request, nowMillis);
        }
        ShareGroup group = table.find(request.group());
        ShareMember member = group == null ? null : group.members.get(request.memberId());
        if (group == null || member == null) {
            throw new ShareException(
                    ShareError.UNKNOWN_MEMBER,
                    "Share group " + request.group() + " has no member " + request.memberId() + "; join again.");
        }
        if (request.memberEpoch() == LEAVE) {
            dismiss(group, member, "left");
            return new ShareHeartbeat.Response(LEAVE, 0, List.of(), null);
        }
        if (request.memberEpoch() != member.epoch() && request.memberEpoch() != member.previousEpoch()) {
            throw new ShareException(
                    ShareError.FENCED_MEMBER,
                    "Epoch " + request.memberEpoch() + " is not the current epoch of member " + member.id()
                            + "; join again.");
        }
        return stay(group, member, request, nowMillis);
    }

    private ShareHeartbeat.Response join(ShareHeartbeat request, long nowMillis) {
        List<String> topics = subscription(request, List.of());
        if (topics.isEmpty()) {
            throw new ShareException(ShareError.INVALID_REQUEST, "A member that joins must subscribe to a topic.");
        }
        ShareGroup group = table.find(request.group());
        if (group == null) {
            table.requireRoomFor(request.group());
            group = new ShareGroup(request.group(), Map.of());
        }
        ShareMember former = group.members.get(request.memberId());
        if (former == null && group.members.size() >= table.limits.maxGroupMembers()) {
            throw new ShareException(
                    ShareError.LIMIT_REACHED,
                    "Share group " + group.id + " has reached the limit of " + table.limits.maxGroupMembers()
                            + " members.");
        }
        if (former == null) {
            ShareTable.requireMemory(table.memberBudget, group.id, StateBudget.Addition.NEW_MEMBER);
        }
        requireRoom(former, topics);
        ShareMember member = store(group, request, topics, shortened(request.rack()));
        table.note(group.id, describe(member) + " joined");
        return respond(group, member, true, nowMillis);
    }

    private ShareHeartbeat.Response stay(ShareGroup group, ShareMember known, ShareHeartbeat request, long nowMillis) {
        List<String> topics = subscription(request, known.topics());
        ShareMember member = known;
        if (!topics.equals(known.topics()) || !assignment(topics).equals(known.assignment())) {
            requireRoom(known, topics);
            member = store(group, request, topics, known.description().rack());
        }
        return respond(group, member, request.topics() != null || request.memberEpoch() != member.epoch(), nowMillis);
    }

    /** Stores a member under the group's next epoch. */
    private ShareMember store(ShareGroup group, ShareHeartbeat request, List<String> topics, String rack) {
        advanceEpoch(group);
        var description = new Member(
                request.memberId(),
                group.epoch,
                shortened(request.clientId()),
                shortened(request.host()),
                rack,
                topics);
        var member = new ShareMember(description, request.memberEpoch(), assignment(topics));
        table.put(group, member);
        return member;
    }

    private static ShareHeartbeat.Response respond(
            ShareGroup group, ShareMember member, boolean withAssignment, long nowMillis) {
        group.heardMillis.put(member.id(), nowMillis);
        group.usedMillis = nowMillis;
        return new ShareHeartbeat.Response(
                member.epoch(),
                group.settings().heartbeatIntervalMillis(),
                member.topics(),
                withAssignment ? Collections.unmodifiableMap(member.assignment()) : null);
    }

    /** Removes the members whose sessions have timed out. */
    void expire(ShareGroup group, long nowMillis) {
        for (ShareMember member : List.copyOf(group.members.values())) {
            long silentMillis = nowMillis - group.heardMillis.getOrDefault(member.id(), 0L);
            if (silentMillis > group.settings().sessionTimeoutMillis()) {
                dismiss(group, member, "was removed: its session timed out");
            }
        }
    }

    private void dismiss(ShareGroup group, ShareMember member, String event) {
        table.remove(group, member);
        advanceEpoch(group);
        table.note(group.id, describe(member) + " " + event);
    }

    private void advanceEpoch(ShareGroup group) {
        group.epoch = group.epoch == Integer.MAX_VALUE ? 1 : group.epoch + 1;
        table.put(group);
    }

    private Map<TopicId, Integer> assignment(List<String> topics) {
        Map<TopicId, Integer> assignment = new LinkedHashMap<>();
        for (String name : topics) {
            TopicShape topic = topicsByName.get(name);
            if (topic != null) {
                assignment.put(topic.id(), topic.partitions());
            }
        }
        return assignment;
    }

    private void requireRoom(@Nullable ShareMember former, List<String> topics) {
        long growth = ShareMember.sizeBytes(topics) - (former == null ? 0 : ShareMember.sizeBytes(former.topics()));
        if (growth > 0 && table.memberBytes() + growth > table.limits.maxMemberBytes()) {
            throw new ShareException(
                    ShareError.LIMIT_REACHED,
                    "The members of the share groups in this coordinator partition would exceed the limit of "
                            + table.limits.maxMemberBytes() + " bytes. Use fewer members or smaller subscriptions.");
        }
    }

    private static List<String> subscription(ShareHeartbeat request, List<String> unchanged) {
        List<String> topics = request.topics();
        return topics == null ? unchanged : List.copyOf(new TreeSet<>(topics));
    }

    private static void validate(ShareHeartbeat request) {
        List<String> topics = subscription(request, List.of());
        if (request.memberEpoch() < LEAVE) {
            throw new ShareException(ShareError.INVALID_REQUEST, "A member epoch must be at least " + LEAVE + ".");
        }
        if (request.memberId().isEmpty()) {
            throw new ShareException(ShareError.INVALID_REQUEST, "A member id must not be empty.");
        }
        if (topics.size() > MAX_TOPICS) {
            throw new ShareException(
                    ShareError.INVALID_REQUEST, "A member may subscribe to at most " + MAX_TOPICS + " topics.");
        }
        try {
            GroupText.require("A member id", request.memberId());
            topics.forEach(topic -> GroupText.require("A topic name", topic));
        } catch (IllegalArgumentException e) {
            throw new ShareException(ShareError.INVALID_REQUEST, e.getMessage() + ".");
        }
    }

    private static String shortened(String text) {
        return GroupText.shortened(text, MAX_TEXT_BYTES);
    }

    private static String describe(ShareMember member) {
        return "member %s (client '%s' at %s)"
                .formatted(
                        member.id(),
                        member.description().clientId(),
                        member.description().host());
    }
}
