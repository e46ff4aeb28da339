package io.thalweg.broker.group;

/** A member that a decision takes out of its group, for whatever reason. */
public record RemovedMember(GroupId group, MemberId member) {}
