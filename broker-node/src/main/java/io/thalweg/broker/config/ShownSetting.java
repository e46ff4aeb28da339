package io.thalweg.broker.config;

/**
 * A setting as the broker was started with it. None is a secret: those are in files that settings name.
 *
 * @param value as written; empty if there is none
 * @param origin where it was written, or {@code default}
 */
public record ShownSetting(Setting setting, String value, String origin) {}
