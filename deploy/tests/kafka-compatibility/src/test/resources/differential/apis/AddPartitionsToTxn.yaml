- given: [topic, producer, writable]
  add:
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $x
      v3AndBelowProducerId: $p
      v3AndBelowProducerEpoch: 0
      v3AndBelowTopics: [{name: $t, partitions: [0]}]
  add again and more:
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $x
      v3AndBelowProducerId: $p
      v3AndBelowProducerEpoch: 0
      v3AndBelowTopics: [{name: $t, partitions: [0, 1]}]
  wait for Ongoing:
    DescribeTransactions: {transactionalIds: [$x]}
    until: {"transactionStates[x <producer 1>].transactionState": Ongoing}
  unknown partition and topic:
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $x
      v3AndBelowProducerId: $p
      v3AndBelowProducerEpoch: 0
      v3AndBelowTopics: [{name: $t, partitions: [0, 2]}, {name: $unknown, partitions: [0]}]
  unknown transactional ID:
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $other
      v3AndBelowProducerId: $p
      v3AndBelowProducerEpoch: 0
      v3AndBelowTopics: [{name: $t, partitions: [0]}]
  wrong producer ID:
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $x
      v3AndBelowProducerId: $p+1
      v3AndBelowProducerEpoch: 0
      v3AndBelowTopics: [{name: $t, partitions: [0]}]
  future epoch:
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $x
      v3AndBelowProducerId: $p
      v3AndBelowProducerEpoch: 1
      v3AndBelowTopics: [{name: $t, partitions: [0]}]
  without permission on the topic:
    as: guest
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $x
      v3AndBelowProducerId: $p
      v3AndBelowProducerEpoch: 0
      v3AndBelowTopics: [{name: $t, partitions: [0]}]
  without permission on the ID:
    as: guest
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $other
      v3AndBelowProducerId: $p
      v3AndBelowProducerEpoch: 0
      v3AndBelowTopics: [{name: $t, partitions: [0]}]
  take the ID over:
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000}
    until: {errorCode: NONE}
  old epoch:
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $x
      v3AndBelowProducerId: $p
      v3AndBelowProducerEpoch: 0
      v3AndBelowTopics: [{name: $t, partitions: [0]}]
