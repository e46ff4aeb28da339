package io.thalweg.metadata.model.schema;

/**
 * A named history of schemas. It exists while it has a version or a setting.
 *
 * @param highestVersion includes permanently deleted versions, so that their numbers are not reused
 * @param revision the log index of the last change of its settings or versions; 0 if the subject does not exist
 */
public record Subject(String name, SchemaConfig config, int highestVersion, long revision) {
    /** The name under which the global settings are stored. */
    public static final String GLOBAL = "";
}
