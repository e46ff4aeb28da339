- given: [topic, producer, writable]
  empty:
    DescribeTransactions: {transactionalIds: [$x]}
  write:
    Produce:
      transactionalId: $x
      acks: -1
      timeoutMs: 30000
      topicData:
        - name: $t
          topicId: $id
          partitionData:
            - records: [{values: [a, b], producerId: $p, producerEpoch: 0, sequence: 0, transactional: true}]
  ongoing:
    DescribeTransactions: {transactionalIds: [$x]}
  unknown and empty IDs:
    DescribeTransactions: {transactionalIds: [$other, ""]}
  without permission on the topic or the ID:
    as: guest
    DescribeTransactions: {transactionalIds: [$x, $other]}
  commit:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
  wait for CompleteCommit:
    DescribeTransactions: {transactionalIds: [$x]}
    until: {"transactionStates[x <producer 1>].transactionState": CompleteCommit}
