package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.copy.SourceVisibility;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.terminal.CommandFailure;
import java.util.List;
import java.util.Set;

/** Makes the checks of {@link SourceVisibility} with Kafka's requests. */
final class KafkaVisibility {
    private KafkaVisibility() {}

    /** @param copied the topics that the target has from earlier runs */
    static void require(KafkaCluster source, TopicChoice choice, Set<String> copied, boolean withGroups) {
        if (choice.onlyVisible()) {
            return;
        }
        SourceVisibility.requireTopics(choice, copied, source.topicNames(), name -> isHidden(source, name));
        if (withGroups && !mayListAcls(source)) {
            SourceVisibility.requireGroups(name -> !source.isDeleted(name));
        }
    }

    private static boolean isHidden(KafkaCluster source, String topic) {
        try {
            source.outlines(List.of(topic));
            return false;
        } catch (CommandFailure e) {
            if (!e.reason().equals("FORBIDDEN")) {
                throw e;
            }
            return true;
        }
    }

    /** Kafka lists all groups to a user who may describe the cluster, which is also the permission to list ACLs. */
    private static boolean mayListAcls(KafkaCluster source) {
        try {
            source.acls();
            return true;
        } catch (CommandFailure _) {
            // A Kafka-compatible service may also lack this request.
            return false;
        }
    }
}
