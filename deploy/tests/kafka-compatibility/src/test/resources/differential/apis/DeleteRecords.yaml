- given: [topic, compacted, records]
  inside a batch:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $t, partitions: [{offset: 1}]}]}
  before the beginning:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $t, partitions: [{offset: 0}]}]}
  beyond the end:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $t, partitions: [{offset: 6}]}]}
  negative offset:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $t, partitions: [{offset: -2}]}]}
  all records:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $t, partitions: [{offset: -1}]}]}
  empty partition:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $t, partitions: [{partitionIndex: 1, offset: -1}]}]}
  unknown partition:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $t, partitions: [{partitionIndex: 2}, {partitionIndex: -1}]}]}
  unknown topic:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $unknown, partitions: [{offset: 0}]}]}
  compacted topic:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $c, partitions: [{offset: 0}]}]}
  without permission:
    as: guest
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $t, partitions: [{offset: 0}]}]}
  write after the deletion:
    Produce:
      {acks: -1, timeoutMs: 30000, topicData: [{name: $t, topicId: $id, partitionData: [{records: [{values: [f]}]}]}]}
