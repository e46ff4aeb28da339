package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.GroupSetting;
import java.util.Map;

/** Changes the settings of a group. */
final class ConfigureGroupHandler {
    private ConfigureGroupHandler() {}

    static CommandReply handle(ImageEdit edit, Command.ConfigureGroup command) {
        if (edit.counters().featureLevel() < FeatureLevel.GROUP_SETTINGS) {
            return FinaliseFeaturesHandler.notFinalised("a setting of a consumer group", FeatureLevel.GROUP_SETTINGS);
        }
        Map<String, String> before = edit.base().groupSettings(command.group());
        Map<String, String> after;
        try {
            after = GroupSetting.changed(before, command.set(), command.unset());
        } catch (IllegalArgumentException e) {
            return CommandReply.rejected(RejectionReason.INVALID_CONFIG, String.valueOf(e.getMessage()));
        }
        if (before.isEmpty() && !after.isEmpty() && edit.base().groupSettings().size() >= GroupSetting.MAX_GROUPS) {
            return CommandReply.rejected(
                    RejectionReason.INVALID_CONFIG,
                    "at most " + GroupSetting.MAX_GROUPS + " groups may have settings; delete those of unused groups");
        }
        edit.putGroupSettings(command.group(), after);
        return CommandReply.done();
    }
}
