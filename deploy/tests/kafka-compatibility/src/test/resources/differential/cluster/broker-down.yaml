# Scenarios that run in this order. The first kills broker 3.

failover:
  create the topic:
    CreateTopics:
      topics: [{name: $t, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [3, 1, 2]}]}]
  create a topic with one replica:
    CreateTopics: {topics: [{name: $one, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [3]}]}]}
    save: {oneId: "topics[one].topicId"}
  create a topic with two replicas:
    CreateTopics: {topics: [{name: $two, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [1, 3]}]}]}
  look up the topic:
    Metadata: {topics: [{name: $t}]}
    save: {id: "topics[t].topicId", epoch: "topics[t].partitions[0].leaderEpoch"}
  wait for the leader:
    to: 3
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
    until: {"topics[t].partitions[0].errorCode": NONE}
  obtain a producer ID:
    InitProducerId: {transactionalId: null}
    until: {errorCode: NONE}
    save: {p: producerId}
  write:
    to: 3
    Produce:
      acks: -1
      timeoutMs: 30000
      topicData: [{name: $t, partitionData: [{records: [{values: [a, b], producerId: $p}]}]}]
  wait for the election:
    kill: 3
    Metadata: {topics: [{name: $t}]}
    until: {"topics[t].partitions[0].isrNodes": "[1, 2]"}
    save: {leader: "topics[t].partitions[0].leaderId"}
    ignore: [leaderId]
  wait for the new leader:
    to: $leader
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
    until: {"topics[t].partitions[0].offset": 2}
  duplicate:
    to: $leader
    Produce:
      acks: -1
      timeoutMs: 30000
      topicData: [{name: $t, partitionData: [{records: [{values: [a, b], producerId: $p}]}]}]
  write after the failover:
    to: $leader
    Produce: {acks: -1, timeoutMs: 30000, topicData: [{name: $t, partitionData: [{records: [{values: [f]}]}]}]}
  read after the failover:
    to: $leader
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 9999}]}]}
  end of the old epoch:
    to: $leader
    OffsetForLeaderEpoch: {topics: [{topic: $t, partitions: [{leaderEpoch: $epoch}]}]}
  elect the dead broker:
    version: each
    ElectLeaders: {topicPartitions: [{topic: $t, partitions: [0]}]}
  brokers:
    DescribeCluster: {}
  with fenced brokers:
    DescribeCluster: {includeFencedBrokers: true}
  quorum:
    to: 2
    DescribeQuorum: {topics: [{topicName: __cluster_metadata, partitions: [{}]}]}
    # A new leader of the quorum knows nothing about the dead voter.
    ignore: [leaderId, logEndOffset, lastFetchTimestamp, lastCaughtUpTimestamp]
  offline partition:
    version: each
    Metadata: {topics: [{name: $one}]}
  write to an offline partition:
    Produce: {acks: -1, timeoutMs: 30000, topicData: [{name: $one, partitionData: [{records: [{values: [f]}]}]}]}
  read an offline partition:
    Fetch: {topics: [{topic: $one, topicId: $oneId, partitions: [{partitionMaxBytes: 9999}]}]}
  list offsets of an offline partition:
    ListOffsets: {replicaId: -1, topics: [{name: $one, partitions: [{timestamp: -1}]}]}
  unclean election without a replica:
    ElectLeaders: {electionType: 1, topicPartitions: [{topic: $one, partitions: [0]}]}
  too few replicas:
    Metadata: {topics: [{name: $two}]}
  write with too few replicas:
    Produce: {acks: -1, timeoutMs: 30000, topicData: [{name: $two, partitionData: [{records: [{values: [f]}]}]}]}
  delete records:
    to: $leader
    DeleteRecords: {timeoutMs: 5000, topics: [{name: $t, partitions: [{offset: 1}]}]}
  delete an offline topic:
    DeleteTopics: {timeoutMs: 30000, topics: [{name: $one}]}

creation-with-broker-down:
  default replicas:
    CreateTopics: {topics: [{name: $d, numPartitions: 1, replicationFactor: -1}]}
  three replicas:
    CreateTopics: {topics: [{name: $t, numPartitions: 1, replicationFactor: 3}]}
  more replicas than brokers:
    CreateTopics: {topics: [{name: $e, numPartitions: 1, replicationFactor: 4}]}
  add a partition:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 2, assignments: null}]}
  placement:
    Metadata: {topics: [{name: $t}]}
    ignore: [leaderId]
  dead broker first:
    CreateTopics:
      topics: [{name: $f, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [3, 1, 2]}]}]
  leader instead of the dead broker:
    Metadata: {topics: [{name: $f}]}
  only the dead broker:
    CreateTopics: {topics: [{name: $o, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [3]}]}]}

reassignment-with-broker-down:
  create the topic:
    CreateTopics: {topics: [{name: $t, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [1, 2]}]}]}
  move to the dead broker:
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{replicas: [1, 3]}]}]}
  create a topic on the dead broker:
    CreateTopics:
      topics: [{name: $u, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [1, 2, 3]}]}]
  move from the dead broker:
    AlterPartitionReassignments: {topics: [{name: $u, partitions: [{replicas: [1, 2]}]}]}
  wait for the move:
    Metadata: {topics: [{name: $u}]}
    until: {"topics[u].partitions[0].replicaNodes": "[1, 2]"}

coordinators-with-broker-down:
  create the topic:
    CreateTopics:
      topics: [{name: $t, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [1, 2, 3]}]}]
    save: {id: "topics[t].topicId"}
  wait for the leader:
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
    until: {"topics[t].partitions[0].errorCode": NONE}
  given: [located, initialized, transaction]
  commit the transaction:
    to: $xc
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
  commit an offset:
    to: $gc
    OffsetCommit: {groupId: $g, topics: [{name: $t, partitions: [{committedOffset: 1}]}]}
  fetch the offset:
    to: $gc
    OffsetFetch:
      groupId: $g
      topics: [{name: $t, partitionIndexes: [0]}]
      groups: [{groupId: $g, topics: [{name: $t, partitionIndexes: [0]}]}]
  list groups:
    to: $gc
    ListGroups: {}
