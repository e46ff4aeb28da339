- given: [topic, coordinator, producer, writable]
  group not added:
    versions: 0-4
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
  add the group:
    versions: 0-4
    AddOffsetsToTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, groupId: $g}
  commit:
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
  unknown partition and topic:
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      topics: [{name: $t, partitions: [{partitionIndex: 2}]}, {name: $unknown, partitions: [{partitionIndex: 0}]}]
  wrong producer ID:
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p+1
      producerEpoch: 0
      groupId: $g
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
  without permission on the group:
    as: guest
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
  pending offsets:
    OffsetFetch:
      groupId: $g
      topics: [{name: $t, partitionIndexes: [0, 1]}]
      groups: [{groupId: $g, topics: [{name: $t, topicId: $id, partitionIndexes: [0, 1]}]}]
      requireStable: true
  end:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
  wait for CompleteCommit:
    DescribeTransactions: {transactionalIds: [$x]}
    until: {"transactionStates[x <producer 1>].transactionState": CompleteCommit}
  committed offsets:
    OffsetFetch:
      groupId: $g
      topics: [{name: $t, partitionIndexes: [0, 1]}]
      groups: [{groupId: $g, topics: [{name: $t, topicId: $id, partitionIndexes: [0, 1]}]}]
      requireStable: true
  old epoch:
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
- given: [topic, coordinator, joined, synced, producer]
  add the group:
    versions: 0-4
    AddOffsetsToTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, groupId: $g}
  without a member:
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
  as a member:
    versions: 3+
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      memberId: $m
      generationIdOrMemberEpoch: $gen
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
  other generation:
    versions: 3+
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      memberId: $m
      generationIdOrMemberEpoch: $gen+1
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
  unknown member:
    versions: 3+
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      memberId: $other
      generationIdOrMemberEpoch: $gen
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
  without permission on the ID:
    as: guest
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
- given: [topic, coordinator, consumer, producer]
  add the group:
    versions: 0-4
    AddOffsetsToTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, groupId: $g}
  as a consumer:
    versions: 3+
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      memberId: $m
      generationIdOrMemberEpoch: $e
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
  other member epoch:
    versions: 3+
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      memberId: $m
      generationIdOrMemberEpoch: $e+1
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
