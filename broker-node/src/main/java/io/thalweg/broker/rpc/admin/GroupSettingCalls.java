package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.GroupSetting;
import io.thalweg.proto.v1.AlterGroupSettingsRequest;
import io.thalweg.proto.v1.AlterGroupSettingsResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ListGroupSettingsResponse;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Changes and lists the settings of consumer groups. Thread-safe, never blocks.
 *
 * @param defaultTimeoutMillis this broker's session timeout for groups that set none
 */
record GroupSettingCalls(FreshImages images, MetadataChanges proposals, int defaultTimeoutMillis) {
    private static final int PAGE_GROUPS = 1_000;

    CompletableFuture<AlterGroupSettingsResponse> alter(AlterGroupSettingsRequest request) {
        GroupId group;
        try {
            group = new GroupId(request.getGroup());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(
                    new RejectedException(Failure.invalid(String.valueOf(e.getMessage()))));
        }
        var command = new Command.ConfigureGroup(
                group.value(),
                request.getSetMap(),
                request.getUnsetList().stream().distinct().toList());
        return images.next()
                .thenCompose(image -> propose(command, image, request.getValidateOnly()))
                .thenApply(index -> AlterGroupSettingsResponse.newBuilder()
                        .setMetadataIndex(index)
                        .build());
    }

    private CompletableFuture<Long> propose(Command.ConfigureGroup command, ClusterImage image, boolean validateOnly) {
        Applied trial = CommandApply.apply(image, command, image.index() + 1);
        Map<String, String> after = new TreeMap<>(trial.image().groupSettings(command.group()));
        boolean changes = !after.equals(image.groupSettings(command.group()));
        if (changes) {
            try {
                GroupSetting.checkInterval(after, defaultTimeoutMillis);
            } catch (IllegalArgumentException e) {
                return CompletableFuture.failedFuture(new RejectedException(
                        Failure.of(ErrorReason.ERROR_REASON_INVALID_CONFIG, String.valueOf(e.getMessage()))));
            }
        }
        if (validateOnly || !changes) {
            return Replies.accepted(trial.reply())
                    .thenCompose(accepted -> validateOnly
                            ? CompletableFuture.completedFuture(image.index())
                            : proposals.unchanged(image));
        }
        // Canonical values bound the size of the log entry.
        after.keySet().retainAll(command.set().keySet());
        return proposals.accepted(new Command.ConfigureGroup(command.group(), after, command.unset()), false);
    }

    CompletableFuture<ListGroupSettingsResponse> list(String page, Predicate<String> visible) {
        return images.next()
                .thenApplyAsync(
                        image -> {
                            var response = ListGroupSettingsResponse.newBuilder();
                            image.groupSettings().tailMap(page, false).entrySet().stream()
                                    .filter(group -> visible.test(group.getKey()))
                                    .limit(PAGE_GROUPS)
                                    .forEach(group -> response.addGroupsBuilder()
                                            .setGroup(group.getKey())
                                            .putAllSettings(group.getValue()));
                            if (response.getGroupsCount() == PAGE_GROUPS) {
                                response.setNextPage(
                                        response.getGroups(PAGE_GROUPS - 1).getGroup());
                            }
                            return response.build();
                        },
                        Thread::startVirtualThread);
    }
}
