# Steps that scenarios include with `given`. They are always sent in the newest version.

# Topic $t with two partitions. Saves its ID as $id, and the leader epoch of partition 0 as $epoch.
topic:
  create the topic:
    CreateTopics: {topics: [{name: $t, numPartitions: 2, replicationFactor: 1}]}
  look up the topic:
    Metadata: {topics: [{name: $t}]}
    save: {id: "topics[t].topicId", epoch: "topics[t].partitions[0].leaderEpoch"}

# Topic $c with one partition. Saves its ID as $cid.
compacted:
  create the compacted topic:
    CreateTopics:
      topics:
        - name: $c
          numPartitions: 1
          replicationFactor: 1
          configs: [{name: cleanup.policy, value: compact}, {name: min.compaction.lag.ms, value: 3600000}]
    save: {cid: "topics[c].topicId"}

# Offsets 0 to 2 and 3 to 4 in partition 0 of $t. The timestamps of the second batch are the earlier ones.
records:
  write the first batch:
    Produce:
      acks: -1
      timeoutMs: 30000
      topicData:
        - name: $t
          topicId: $id
          partitionData:
            - records: [{values: [a, b, null], keys: [k, null, k], header: x, timestamp: 1700000001000}]
  write the second batch:
    Produce:
      acks: -1
      timeoutMs: 30000
      topicData: [{name: $t, topicId: $id, partitionData: [{records: [{values: [d, e], codec: gzip}]}]}]

# The coordinator of group $g is ready.
coordinator:
  find the coordinator:
    FindCoordinator: {coordinatorKeys: [$g]}
    until: {"coordinators[g].errorCode": NONE}
  wait for the coordinator:
    OffsetFetch: {groups: [{groupId: $g, topics: []}]}
    until: {"groups[g].errorCode": NONE}

# Group $g has committed offsets in both partitions of $t, without having had a member.
offsets:
  commit offsets:
    OffsetCommit:
      groupId: $g
      topics:
        - name: $t
          topicId: $id
          partitions:
            - {partitionIndex: 0, committedOffset: 3, committedLeaderEpoch: 0, committedMetadata: note}
            - {partitionIndex: 1, committedOffset: 0, committedMetadata: null}

# Classic group $g has the member $m in generation $gen, and awaits its assignment.
joined:
  obtain a member ID:
    JoinGroup:
      groupId: $g
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
    save: {m: memberId}
  join the group:
    JoinGroup:
      groupId: $g
      memberId: $m
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
    save: {gen: generationId}

# After `joined`: the group is stable.
synced:
  assign:
    SyncGroup:
      groupId: $g
      generationId: $gen
      memberId: $m
      protocolType: consumer
      protocolName: range
      assignments: [{memberId: $m, assignment: all}]

# Group $g has the member $m with `group.protocol=consumer`, which owns both partitions of $t in epoch $e.
consumer:
  join as a consumer:
    ConsumerGroupHeartbeat:
      {groupId: $g, memberId: $m, rebalanceTimeoutMs: 60000, subscribedTopicNames: [$t], topicPartitions: []}
    save: {e: memberEpoch}
  acknowledge the assignment:
    ConsumerGroupHeartbeat:
      {groupId: $g, memberId: $m, memberEpoch: $e, topicPartitions: [{topicId: $id, partitions: [0, 1]}]}

# User $u may read $t, and may not write to topics with the prefix $t.
acls:
  create ACLs:
    CreateAcls:
      creations:
        - {resourceType: 2, resourceName: $t, principal: "User:$u", host: "*", operation: 3, permissionType: 3}
        - resourceType: 2
          resourceName: $t
          resourcePatternType: 4
          principal: "User:$u"
          host: "*"
          operation: 4
          permissionType: 2

# The guest may describe $t and $g, and do nothing else.
describable:
  allow the guest to describe:
    CreateAcls:
      creations:
        - {resourceType: 2, resourceName: $t, principal: "User:guest", host: "*", operation: 8, permissionType: 3}
        - {resourceType: 3, resourceName: $g, principal: "User:guest", host: "*", operation: 8, permissionType: 3}

# The transactional ID $x has the producer ID $p in epoch 0.
producer:
  find the transaction coordinator:
    FindCoordinator: {keyType: 1, coordinatorKeys: [$x]}
    until: {"coordinators[x].errorCode": NONE}
  initialize the transactional ID:
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000}
    until: {errorCode: NONE}
    save: {p: producerId}

# After `producer`: an open transaction of version 2 has two records in partition 0 of $t.
transaction:
  write in a transaction:
    Produce:
      transactionalId: $x
      acks: -1
      timeoutMs: 30000
      topicData:
        - name: $t
          topicId: $id
          partitionData:
            - records: [{values: [a, b], producerId: $p, producerEpoch: 0, sequence: 0, transactional: true}]

# The guest may write with $x, and do nothing else.
writable:
  allow the guest to use the ID:
    CreateAcls:
      creations:
        - {resourceType: 5, resourceName: $x, principal: "User:guest", host: "*", operation: 4, permissionType: 3}

# Share group $g starts at the earliest offset, and has the member $m in epoch $e, with both partitions of $t.
sharing:
  start at the earliest offset:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 32
          resourceName: $g
          configs:
            - {name: share.auto.offset.reset, value: earliest}
            # Kafka's defaults, which Thalweg does not share.
            - {name: share.delivery.count.limit, value: 5}
            - {name: share.isolation.level, value: read_uncommitted}
  join as a share consumer:
    ShareGroupHeartbeat: {groupId: $g, memberId: $m, subscribedTopicNames: [$t]}
    until: {"assignment.topicPartitions[0].partitions": "[0, 1]"}
    save: {e: memberEpoch}

# After `records` and `sharing`: $m has a share session in epoch 1, and holds offsets 0 to 4 of partition 0.
acquired:
  acquire the records:
    ShareFetch:
      groupId: $g
      memberId: $m
      maxWaitMs: 20000
      maxRecords: 10
      batchSize: 10
      topics: [{topicId: $id, partitions: [{partitionIndex: 0}]}]

# Share group $g has no members, and starts at offset 3 in partition 0 of $t.
reset:
  set the start offset:
    AlterShareGroupOffsets: {groupId: $g, topics: [{topicName: $t, partitions: [{startOffset: 3}]}]}

# For three brokers: like `topic`, but partition 0 is on the brokers 1, 2 and 3, and partition 1 on 2, 3 and 1.
replicated:
  create the topic:
    CreateTopics:
      topics:
        - name: $t
          numPartitions: -1
          replicationFactor: -1
          assignments: [{brokerIds: [1, 2, 3]}, {partitionIndex: 1, brokerIds: [2, 3, 1]}]
  look up the topic:
    Metadata: {topics: [{name: $t}]}
    until: {"topics[t].partitions[0].isrNodes": "[1, 2, 3]", "topics[t].partitions[1].isrNodes": "[1, 2, 3]"}
    save: {id: "topics[t].topicId", epoch: "topics[t].partitions[0].leaderEpoch"}
  wait for the leader:
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
    until: {"topics[t].partitions[0].errorCode": NONE}

# For three brokers: broker $gc coordinates the group $g, and is ready.
located:
  find the coordinator:
    FindCoordinator: {coordinatorKeys: [$g]}
    until: {"coordinators[g].errorCode": NONE}
    save: {gc: "coordinators[g].nodeId"}
    ignore: [nodeId]
  wait for the coordinator:
    to: $gc
    OffsetFetch: {groups: [{groupId: $g, topics: []}]}
    until: {"groups[g].errorCode": NONE}

# For three brokers: like `producer`, with the coordinator $xc.
initialized:
  find the transaction coordinator:
    FindCoordinator: {keyType: 1, coordinatorKeys: [$x]}
    until: {"coordinators[x].errorCode": NONE}
    save: {xc: "coordinators[x].nodeId"}
    ignore: [nodeId]
  initialize the transactional ID:
    to: $xc
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 600000}
    until: {errorCode: NONE}
    save: {p: producerId}
