package io.thalweg.compatibility.rig;

import java.util.List;

/** Kafka's command-line tools: the classes that its scripts {@code bin/kafka-*.sh} start. */
public enum Tool {
    ACLS("AclCommand"),
    BROKER_API_VERSIONS("BrokerApiVersionsCommand"),
    CONFIGS("ConfigCommand"),
    CONSOLE_CONSUMER("consumer.ConsoleConsumer"),
    CONSOLE_PRODUCER("ConsoleProducer"),
    CONSOLE_SHARE_CONSUMER("consumer.ConsoleShareConsumer"),
    CONSUMER_GROUPS("consumer.group.ConsumerGroupCommand"),
    DELETE_RECORDS("DeleteRecordsCommand"),
    FEATURES("FeatureCommand"),
    GET_OFFSETS("GetOffsetShell"),
    METADATA_QUORUM("MetadataQuorumCommand"),
    REASSIGN_PARTITIONS("reassign.ReassignPartitionsCommand"),
    SHARE_GROUPS("consumer.group.ShareGroupCommand"),
    TOPICS("TopicCommand"),
    TRANSACTIONS("TransactionsCommand"),
    VERIFIABLE_CONSUMER("VerifiableConsumer"),
    VERIFIABLE_PRODUCER("VerifiableProducer"),
    VERIFIABLE_SHARE_CONSUMER("VerifiableShareConsumer");

    private final String mainClass;

    Tool(String mainClass) {
        this.mainClass = "org.apache.kafka.tools." + mainClass;
    }

    /** @param arguments as they are typed */
    public Program on(Cluster cluster, String arguments) {
        return on(cluster.bootstrap(), arguments);
    }

    public Program on(String bootstrap, String arguments) {
        return Program.java(Jars.classPath("tools", Jars.version("kafka.version")), mainClass)
                .with("--bootstrap-server", bootstrap)
                .line(arguments);
    }

    /** The rows of a table that a tool printed, with one space between the columns. */
    public static List<String> rows(String table) {
        return table.lines()
                .map(row -> row.strip().replaceAll("\\s+", " "))
                .filter(row -> !row.isEmpty())
                .toList();
    }
}
