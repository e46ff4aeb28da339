package io.thalweg.client.api.access.rule;

/** The type of resource to which an ACL applies. */
public enum ResourceType {
    TOPIC,
    GROUP,
    TRANSACTIONAL_ID,
    CLUSTER
}
