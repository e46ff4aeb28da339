- given: [topic, records]
  from the beginning:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 0, partitionMaxBytes: 9999}]}]}
  from inside a batch:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 1, partitionMaxBytes: 9999}]}]}
  from the second batch:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 3, partitionMaxBytes: 9999}]}]}
  at the end:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 5, partitionMaxBytes: 9999}]}]}
  beyond the end:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 6, partitionMaxBytes: 9999}]}]}
  negative offset:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: -1, partitionMaxBytes: 9999}]}]}
  empty partition:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{partition: 1, partitionMaxBytes: 9999}]}]}
  unknown partition:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{partition: 2, partitionMaxBytes: 9999}]}]}
  current leader epoch:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{currentLeaderEpoch: $epoch, partitionMaxBytes: 9999}]}]}
  future leader epoch:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{currentLeaderEpoch: $epoch+1, partitionMaxBytes: 9999}]}]}
  partition limit below the first batch:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 1}]}]}
  response limit below the first batch:
    Fetch: {maxBytes: 1, topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 100000}]}]}
  wait in vain:
    Fetch:
      maxWaitMs: 20
      minBytes: 10000
      topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 100000}]}]
  read committed:
    Fetch: {isolationLevel: 1, topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 100000}]}]}
  unknown topic:
    Fetch: {topics: [{topic: $unknown, topicId: AQEBAQEBAQEBAQEBAQEBAQ, partitions: [{partitionMaxBytes: 100}]}]}
  no topics:
    Fetch: {}
  new session:
    versions: 7+
    Fetch: {sessionEpoch: 0, topics: [{topic: $t, topicId: $id, partitions: [{partition: 1}]}]}
  unknown session:
    versions: 7+
    Fetch: {sessionId: 12345, sessionEpoch: 1}
  without permission:
    as: guest
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 100000}]}]}
  # If the write overlaps the first read, Kafka may return the record with the earlier high watermark.
  wait for a record by name:
    versions: 0-12
    on: second
    response: later
    Fetch:
      maxWaitMs: 30000
      minBytes: 1
      topics: [{topic: $t, topicId: $id, partitions: [{partition: 1, partitionMaxBytes: 100000}]}]
    until: {"responses[t].partitions[1].highWatermark": 1}
  wait for a record by ID:
    versions: 13+
    on: second
    response: later
    Fetch:
      maxWaitMs: 30000
      minBytes: 1
      topics: [{topic: $t, topicId: $id, partitions: [{partition: 1, partitionMaxBytes: 100000}]}]
    until: {"responses[0].partitions[1].highWatermark": 1}
  write the awaited record:
    Produce:
      acks: -1
      timeoutMs: 30000
      topicData: [{name: $t, topicId: $id, partitionData: [{index: 1, records: [{values: [f]}]}]}]
  write with zstd:
    Produce:
      acks: -1
      timeoutMs: 30000
      topicData: [{name: $t, topicId: $id, partitionData: [{records: [{values: [g], codec: zstd}]}]}]
  zstd:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 5, partitionMaxBytes: 9999}]}]}
  delete records:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $t, partitions: [{offset: 6}]}]}
  before the beginning:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 2, partitionMaxBytes: 9999}]}]}
  after deleting all records:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 6, partitionMaxBytes: 9999}]}]}
- given: [topic, producer, transaction]
  committed with an open transaction:
    Fetch: {isolationLevel: 1, topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 100000}]}]}
  uncommitted with an open transaction:
    Fetch: {isolationLevel: 0, topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 100000}]}]}
  abort:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: false}
  wait for CompleteAbort:
    DescribeTransactions: {transactionalIds: [$x]}
    until: {"transactionStates[x <producer 1>].transactionState": CompleteAbort}
  committed after an abort:
    Fetch: {isolationLevel: 1, topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 100000}]}]}
