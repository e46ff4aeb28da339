/**
 * Connects groups, transactions and queues to the coordinator runtime: a driver for each pure shard, and the requests
 * that services make through {@link io.thalweg.broker.runtime.group.GroupAccess}.
 */
@NullMarked
package io.thalweg.broker.runtime.group;

import org.jspecify.annotations.NullMarked;
