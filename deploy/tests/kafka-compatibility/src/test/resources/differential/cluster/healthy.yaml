# Scenarios for three running brokers, by name.

metadata:
  given: [replicated]
  replicated topic:
    to: 3
    version: each
    Metadata: {topics: [{name: $t}]}
  brokers:
    to: 2
    version: each
    DescribeCluster: {includeFencedBrokers: true}
  quorum:
    to: 2
    DescribeQuorum: {topics: [{topicName: __cluster_metadata, partitions: [{}]}]}
    ignore: [leaderId]
  # Uses up Kafka's producer ID 0, which a later scenario could not tell from the default in an error response.
  producer ID:
    to: 2
    InitProducerId: {transactionalId: null}
    until: {errorCode: NONE}
  default replicas:
    to: 2
    CreateTopics: {topics: [{name: $d, numPartitions: 1, replicationFactor: -1}]}
  more replicas than brokers:
    CreateTopics: {topics: [{name: $e, numPartitions: 1, replicationFactor: 4}]}
  add a partition:
    to: 3
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 3, assignments: [{brokerIds: [3, 1, 2]}]}]}
  add a partition with fewer replicas:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 4, assignments: [{brokerIds: [3, 1]}]}]}
  settings of another broker:
    DescribeConfigs: {resources: [{resourceType: 4, resourceName: "2", configurationKeys: [broker.id]}]}
  logger resources:
    ListConfigResources: {resourceTypes: [8]}
  delete:
    to: 3
    DeleteTopics: {timeoutMs: 30000, topics: [{name: $d}]}

follower:
  given: [replicated, records]
  wait for the follower:
    to: 2
    Fetch: {rackId: a, topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 9999}]}]}
    until: {"responses[0].partitions[0].highWatermark": 5}
  write at a follower:
    to: 2
    version: each
    Produce: {acks: -1, timeoutMs: 30000, topicData: [{name: $t, partitionData: [{records: [{values: [f]}]}]}]}
  read at a follower:
    to: 2
    version: each
    Fetch: {rackId: a, topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 9999}]}]}
  read at a follower without a rack:
    to: 2
    Fetch: {topics: [{topicId: $id, partitions: [{partitionMaxBytes: 9999}]}]}
  list offsets at a follower:
    to: 2
    version: each
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
  end of the epoch at a follower:
    to: 2
    version: each
    OffsetForLeaderEpoch: {topics: [{topic: $t, partitions: [{leaderEpoch: $epoch}]}]}
  delete records at a follower:
    to: 2
    version: each
    DeleteRecords: {timeoutMs: 5000, topics: [{name: $t, partitions: [{offset: 1}]}]}
  producers at a follower:
    to: 2
    version: each
    DescribeProducers: {topics: [{name: $t, partitionIndexes: [0]}]}
  log size at a follower:
    to: 2
    version: each
    DescribeLogDirs: {topics: [{topic: $t, partitions: [0]}]}

no-replica:
  create the topic:
    CreateTopics: {topics: [{name: $t, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [1, 2]}]}]}
  look up the topic:
    Metadata: {topics: [{name: $t}]}
    save: {id: "topics[t].topicId", epoch: "topics[t].partitions[0].leaderEpoch"}
  write without a replica:
    to: 3
    version: each
    Produce: {acks: -1, timeoutMs: 30000, topicData: [{name: $t, partitionData: [{records: [{values: [f]}]}]}]}
  read without a replica:
    to: 3
    version: each
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 9999}]}]}
  list offsets without a replica:
    to: 3
    version: each
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
  end of the epoch without a replica:
    to: 3
    version: each
    OffsetForLeaderEpoch: {topics: [{topic: $t, partitions: [{leaderEpoch: $epoch}]}]}
  delete records without a replica:
    to: 3
    version: each
    DeleteRecords: {timeoutMs: 5000, topics: [{name: $t, partitions: [{offset: 1}]}]}
  producers without a replica:
    to: 3
    version: each
    DescribeProducers: {topics: [{name: $t, partitionIndexes: [0]}]}
  log size without a replica:
    to: 3
    version: each
    DescribeLogDirs: {topics: [{topic: $t, partitions: [0]}]}

groups:
  given: [replicated, located]
  commit:
    to: $gc
    OffsetCommit: {groupId: $g, topics: [{name: $t, partitions: [{committedOffset: 1}]}]}
  commit at another broker:
    to: $gc+1
    version: each
    OffsetCommit: {groupId: $g, topics: [{name: $t, partitions: [{committedOffset: 1}]}]}
  fetch offsets at another broker:
    to: $gc+1
    version: each
    OffsetFetch:
      groupId: $g
      topics: [{name: $t, partitionIndexes: [0]}]
      groups: [{groupId: $g, topics: [{name: $t, partitionIndexes: [0]}]}]
  delete offsets at another broker:
    to: $gc+1
    version: each
    OffsetDelete: {groupId: $g, topics: [{name: $t, partitions: [{}]}]}
  join at another broker:
    to: $gc+1
    version: each
    JoinGroup:
      groupId: $g
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
  sync at another broker:
    to: $gc+1
    version: each
    SyncGroup: {groupId: $g, memberId: $m, protocolType: consumer, protocolName: range}
  heartbeat at another broker:
    to: $gc+1
    version: each
    Heartbeat: {groupId: $g, memberId: $m}
  leave at another broker:
    to: $gc+1
    version: each
    LeaveGroup: {groupId: $g, memberId: $m, members: [{memberId: $m}]}
  describe at another broker:
    to: $gc+1
    version: each
    DescribeGroups: {groups: [$g]}
  list at another broker:
    to: $gc+1
    version: each
    ListGroups: {}
  join as a consumer at another broker:
    to: $gc+1
    version: each
    ConsumerGroupHeartbeat:
      groupId: $g
      memberId: $m
      rebalanceTimeoutMs: 60000
      subscribedTopicNames: [$t]
      topicPartitions: []
  describe consumers at another broker:
    to: $gc+1
    version: each
    ConsumerGroupDescribe: {groupIds: [$g]}
  delete at another broker:
    to: $gc+1
    version: each
    DeleteGroups: {groupsNames: [$g]}
  list at the coordinator:
    to: $gc
    ListGroups: {}

share-groups:
  given: [replicated, records, located]
  start at the earliest offset:
    IncrementalAlterConfigs:
      resources: [{resourceType: 32, resourceName: $g, configs: [{name: share.auto.offset.reset, value: earliest}]}]
  join:
    to: $gc
    ShareGroupHeartbeat: {groupId: $g, memberId: $m, subscribedTopicNames: [$t]}
    until: {"assignment.topicPartitions[0].partitions": "[0, 1]"}
  acquire at a follower:
    to: 2
    ShareFetch:
      groupId: $g
      memberId: $m
      maxWaitMs: 20000
      maxRecords: 10
      batchSize: 10
      topics: [{topicId: $id, partitions: [{}]}]
  acknowledge at a follower:
    to: 2
    ShareAcknowledge:
      groupId: $g
      memberId: $m
      shareSessionEpoch: 1
      topics: [{topicId: $id, partitions: [{acknowledgementBatches: [{lastOffset: 4, acknowledgeTypes: [1]}]}]}]
  acquire:
    ShareFetch:
      groupId: $g
      memberId: $m
      maxWaitMs: 20000
      maxRecords: 10
      batchSize: 10
      topics: [{topicId: $id, partitions: [{}]}]
  acknowledge on another connection:
    on: second
    ShareAcknowledge:
      groupId: $g
      memberId: $m
      shareSessionEpoch: 1
      topics: [{topicId: $id, partitions: [{acknowledgementBatches: [{lastOffset: 4, acknowledgeTypes: [1]}]}]}]
  join at another broker:
    to: $gc+1
    version: each
    ShareGroupHeartbeat: {groupId: $g, memberId: $m, subscribedTopicNames: [$t]}
  describe at another broker:
    to: $gc+1
    version: each
    ShareGroupDescribe: {groupIds: [$g]}
  list offsets at another broker:
    to: $gc+1
    version: each
    DescribeShareGroupOffsets: {groups: [{groupId: $g, topics: null}]}
  reset at another broker:
    to: $gc+1
    version: each
    AlterShareGroupOffsets: {groupId: $g, topics: [{topicName: $t, partitions: [{}]}]}
  delete offsets at another broker:
    to: $gc+1
    version: each
    DeleteShareGroupOffsets: {groupId: $g, topics: [{topicName: $t}]}

transactions:
  given: [replicated, located, initialized, transaction]
  open transaction at the leader:
    DescribeProducers: {topics: [{name: $t, partitionIndexes: [0]}]}
  wait for the follower:
    to: 2
    Fetch: {rackId: a, topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 9999}]}]}
    until: {"responses[0].partitions[0].highWatermark": 2}
  open transaction at a follower:
    to: 2
    DescribeProducers: {topics: [{name: $t, partitionIndexes: [0]}]}
  read committed at a follower:
    to: 2
    Fetch: {rackId: a, isolationLevel: 1, topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 9999}]}]}
  initialize at another broker:
    to: $xc+1
    version: each
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000}
  add a partition at another broker:
    to: $xc+1
    version: each
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $x
      v3AndBelowProducerId: $p
      v3AndBelowTopics: [{name: $t, partitions: [1]}]
  add a group at another broker:
    to: $xc+1
    version: each
    AddOffsetsToTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, groupId: $g}
  commit at another broker:
    to: $xc+1
    version: each
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
  describe at another broker:
    to: $xc+1
    version: each
    DescribeTransactions: {transactionalIds: [$x]}
  list at another broker:
    to: $xc+1
    version: each
    ListTransactions: {}
  commit offsets at another broker:
    to: $gc+1
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      topics: [{name: $t, partitions: [{committedOffset: 1}]}]
  abort at a follower:
    to: 2
    WriteTxnMarkers: {markers: [{producerId: $p, topics: [{name: $t, partitionIndexes: [0]}]}]}
  commit:
    to: $xc
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}

reassignment:
  create the topic:
    CreateTopics: {topics: [{name: $t, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [1, 2]}]}]}
  look up the topic:
    Metadata: {topics: [{name: $t}]}
    save: {id: "topics[t].topicId", epoch: "topics[t].partitions[0].leaderEpoch"}
  wait for the leader:
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
    until: {"topics[t].partitions[0].errorCode": NONE}
  given: [records]
  forbidden change of the replication factor:
    AlterPartitionReassignments:
      allowReplicationFactorChange: false
      topics: [{name: $t, partitions: [{replicas: [1, 2, 3]}]}]
  throttle:
    to: 3
    IncrementalAlterConfigs:
      resources:
        - resourceType: 4
          resourceName: "3"
          configs: [{name: follower.replication.throttled.rate, value: 1000000}]
  throttle the new replica:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 2
          resourceName: $t
          configs: [{name: follower.replication.throttled.replicas, value: "0:3"}]
  move:
    to: 2
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{replicas: [1, 3]}]}]}
  wait for the move:
    Metadata: {topics: [{name: $t}]}
    until: {"topics[t].partitions[0].replicaNodes": "[1, 3]"}
  list after the move:
    ListPartitionReassignments: {topics: [{name: $t, partitionIndexes: [0]}]}
  remove the throttle:
    to: 3
    IncrementalAlterConfigs:
      resources:
        - resourceType: 4
          resourceName: "3"
          configs: [{name: follower.replication.throttled.rate, configOperation: 1, value: null}]
  prefer the new replica:
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{replicas: [3, 1]}]}]}
  elect:
    ElectLeaders: {topicPartitions: [{topic: $t, partitions: [0]}]}
  wait for the election:
    Metadata: {topics: [{name: $t}]}
    until: {"topics[t].partitions[0].leaderId": 3}
  wait for the new leader:
    to: 3
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
    until: {"topics[t].partitions[0].errorCode": NONE}
  read at the new leader:
    to: 3
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 9999}]}]}
  read with the old epoch:
    to: 3
    version: each
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{currentLeaderEpoch: $epoch, partitionMaxBytes: 9999}]}]}
  list offsets with the old epoch:
    to: 3
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{currentLeaderEpoch: $epoch, timestamp: -1}]}]}
  end of the old epoch:
    to: 3
    OffsetForLeaderEpoch: {topics: [{topic: $t, partitions: [{leaderEpoch: $epoch}]}]}
  write at the old leader:
    Produce: {acks: -1, timeoutMs: 30000, topicData: [{name: $t, partitionData: [{records: [{values: [f]}]}]}]}
