package io.thalweg.example.tutorial;

/** Topic, partition and offset together identify a record. */
record RecordId(String topic, int partition, long offset) {}
