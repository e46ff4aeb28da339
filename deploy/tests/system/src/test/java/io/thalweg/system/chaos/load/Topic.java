package io.thalweg.system.chaos.load;

/** The topic that is written and read. */
public record Topic(String name, int partitions) {}
