package io.thalweg.client.api.access.rule;

/** The operation that an ACL allows or denies. Allowing READ, WRITE, DELETE or ALTER also allows DESCRIBE. */
public enum Operation {
    ALL,
    READ,
    WRITE,
    CREATE,
    DELETE,
    ALTER,
    DESCRIBE,
    DESCRIBE_CONFIGS,
    ALTER_CONFIGS,
    IDEMPOTENT_WRITE
}
