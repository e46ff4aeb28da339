- given: [topic, producer]
  commit without a transaction:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
  begin:
    versions: 0-4
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $x
      v3AndBelowProducerId: $p
      v3AndBelowProducerEpoch: 0
      v3AndBelowTopics: [{name: $t, partitions: [0]}]
  write:
    versions: 5+
    Produce:
      transactionalId: $x
      acks: -1
      timeoutMs: 30000
      topicData:
        - name: $t
          topicId: $id
          partitionData:
            - records: [{values: [a, b], producerId: $p, producerEpoch: 0, sequence: 0, transactional: true}]
  commit:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
  wait for CompleteCommit:
    DescribeTransactions: {transactionalIds: [$x]}
    until: {"transactionStates[x <producer 1>].transactionState": CompleteCommit}
  commit again:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
  abort after the commit:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: false}
  unknown transactional ID:
    EndTxn: {transactionalId: $other, producerId: $p, producerEpoch: 0, committed: true}
  wrong producer ID:
    EndTxn: {transactionalId: $x, producerId: $p+1, producerEpoch: 0, committed: true}
  without permission:
    as: guest
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
- given: [topic, producer]
  begin:
    versions: 0-4
    AddPartitionsToTxn:
      v3AndBelowTransactionalId: $x
      v3AndBelowProducerId: $p
      v3AndBelowProducerEpoch: 0
      v3AndBelowTopics: [{name: $t, partitions: [0]}]
  write:
    versions: 5+
    Produce:
      transactionalId: $x
      acks: -1
      timeoutMs: 30000
      topicData:
        - name: $t
          topicId: $id
          partitionData:
            - records: [{values: [a, b], producerId: $p, producerEpoch: 0, sequence: 0, transactional: true}]
  abort:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: false}
  wait for CompleteAbort:
    DescribeTransactions: {transactionalIds: [$x]}
    until: {"transactionStates[x <producer 1>].transactionState": CompleteAbort}
  abort again:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: false}
  commit after the abort:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
- given: [producer]
  abort without a transaction:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: false}
- given: [topic, producer, transaction]
  take the ID over:
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000}
    until: {errorCode: NONE}
  commit of a fenced producer:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
  abort of a fenced producer:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: false}
