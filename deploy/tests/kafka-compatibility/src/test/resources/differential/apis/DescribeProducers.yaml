- given: [topic, records]
  obtain a producer ID:
    InitProducerId: {transactionalId: null}
    until: {errorCode: NONE}
    save: {p: producerId}
  write with the producer ID:
    Produce:
      acks: -1
      timeoutMs: 30000
      topicData:
        - {name: $t, topicId: $id, partitionData: [{records: [{values: [a, b], producerId: $p, producerEpoch: 2}]}]}
  with and without a producer:
    DescribeProducers: {topics: [{name: $t, partitionIndexes: [0, 1]}]}
  unknown topic and partition:
    DescribeProducers: {topics: [{name: $t, partitionIndexes: [2]}, {name: $unknown, partitionIndexes: [0]}]}
  invalid name:
    DescribeProducers: {topics: [{name: "a b", partitionIndexes: [0]}]}
  without permission:
    as: guest
    DescribeProducers: {topics: [{name: $t, partitionIndexes: [0]}]}
- given: [topic, producer, transaction]
  with an open transaction:
    DescribeProducers: {topics: [{name: $t, partitionIndexes: [0]}]}
