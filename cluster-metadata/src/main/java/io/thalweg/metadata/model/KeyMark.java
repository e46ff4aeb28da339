package io.thalweg.metadata.model;

/** Whether a topic has records with keys. From feature level 7, a leader accepts a key only in a KEYED topic. */
public enum KeyMark {
    /** Only a scan can tell: the topic is older than the level, has inherited records, or has lost its mark. */
    UNKNOWN,
    /** No record has ever had a key. */
    KEYLESS,
    KEYED
}
