package io.thalweg.client.api.access.rule;

/** Whether an ACL allows or denies. A deny ACL takes precedence, and a request that no ACL allows is denied. */
public enum Permission {
    ALLOW,
    DENY
}
