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
- given: [topic, records]
  open a session:
    versions: 7+
    Fetch:
      sessionEpoch: 0
      topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 3, partitionMaxBytes: 9999}]}]
    save: {session: sessionId}
  session with the same offset:
    versions: 7+
    Fetch: {sessionId: $session, sessionEpoch: 1}
  session at the end:
    versions: 7+
    Fetch:
      sessionId: $session
      sessionEpoch: 2
      topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 5, partitionMaxBytes: 9999}]}]
  session with a repeated epoch:
    versions: 7+
    Fetch: {sessionId: $session, sessionEpoch: 2}
  session with an added partition:
    versions: 7+
    Fetch:
      sessionId: $session
      sessionEpoch: 3
      topics: [{topic: $t, topicId: $id, partitions: [{partition: 1, partitionMaxBytes: 9999}]}]
  write during the session:
    Produce:
      acks: -1
      timeoutMs: 30000
      topicData: [{name: $t, topicId: $id, partitionData: [{index: 1, records: [{values: [f]}]}]}]
  session with a new record:
    versions: 7+
    Fetch: {sessionId: $session, sessionEpoch: 4}
  session with a forgotten partition:
    versions: 7+
    Fetch: {sessionId: $session, sessionEpoch: 5, forgottenTopicsData: [{topic: $t, topicId: $id, partitions: [1]}]}
  session with an offset out of range:
    versions: 7+
    Fetch:
      sessionId: $session
      sessionEpoch: 6
      topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 6, partitionMaxBytes: 9999}]}]
  session with a lasting error:
    versions: 7+
    Fetch: {sessionId: $session, sessionEpoch: 7}
  session without partitions:
    versions: 7+
    Fetch: {sessionId: $session, sessionEpoch: 8, forgottenTopicsData: [{topic: $t, topicId: $id, partitions: [0]}]}
  session after its last partition:
    versions: 7+
    Fetch: {sessionId: $session, sessionEpoch: 9}
  open another session:
    versions: 7+
    Fetch: {sessionEpoch: 0, topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 5}]}]}
    save: {session: sessionId}
  session on another connection:
    versions: 7+
    on: second
    Fetch: {sessionId: $session, sessionEpoch: 1}
  close the session:
    versions: 7+
    Fetch: {sessionId: $session, sessionEpoch: -1}
  closed session:
    versions: 7+
    Fetch: {sessionId: $session, sessionEpoch: 1}
  rack without a replica:
    versions: 11+
    Fetch: {rackId: far, topics: [{topic: $t, topicId: $id, partitions: [{partitionMaxBytes: 9999}]}]}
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
