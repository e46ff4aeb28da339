- given: [topic, records]
  latest:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: -1}, {partitionIndex: 1, timestamp: -1}]}]
  earliest:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: -2}, {partitionIndex: 1, timestamp: -2}]}]
  before all timestamps:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: 0}, {partitionIndex: 1, timestamp: 0}]}]
  exact timestamp:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics:
        - name: $t
          partitions: [{partitionIndex: 0, timestamp: 1700000001010}, {partitionIndex: 1, timestamp: 1700000001010}]
  between timestamps:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics:
        - name: $t
          partitions: [{partitionIndex: 0, timestamp: 1700000001011}, {partitionIndex: 1, timestamp: 1700000001011}]
  after all timestamps:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics:
        - name: $t
          partitions: [{partitionIndex: 0, timestamp: 1700000002000}, {partitionIndex: 1, timestamp: 1700000002000}]
  maximum timestamp:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: -3}, {partitionIndex: 1, timestamp: -3}]}]
  earliest local:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: -4}, {partitionIndex: 1, timestamp: -4}]}]
  latest tiered:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: -5}, {partitionIndex: 1, timestamp: -5}]}]
  earliest pending upload:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: -6}, {partitionIndex: 1, timestamp: -6}]}]
  unknown special timestamp:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: -100}, {partitionIndex: 1, timestamp: -100}]}]
  read committed:
    ListOffsets: {replicaId: -1, isolationLevel: 1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
  future leader epoch:
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1, currentLeaderEpoch: $epoch+1}]}]}
  unknown partition:
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{partitionIndex: 2, timestamp: -1}]}]}
  unknown topic:
    ListOffsets: {replicaId: -1, topics: [{name: $unknown, partitions: [{timestamp: -1}]}]}
  partition twice:
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1}, {timestamp: -2}]}]}
  without permission:
    as: guest
    ListOffsets: {replicaId: -1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
  delete records:
    DeleteRecords: {timeoutMs: 30000, topics: [{name: $t, partitions: [{offset: 1}]}]}
  earliest after deletion:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: -2}, {partitionIndex: 1, timestamp: -2}]}]
  latest after deletion:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: -1}, {partitionIndex: 1, timestamp: -1}]}]
  timestamp of a deleted record:
    ListOffsets:
      replicaId: -1
      timeoutMs: 30000
      topics: [{name: $t, partitions: [{partitionIndex: 0, timestamp: 0}, {partitionIndex: 1, timestamp: 0}]}]
- given: [topic, producer, transaction]
  stable end:
    versions: 2+
    ListOffsets: {replicaId: -1, isolationLevel: 1, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
  end with an open transaction:
    versions: 2+
    ListOffsets: {replicaId: -1, isolationLevel: 0, topics: [{name: $t, partitions: [{timestamp: -1}]}]}
  committed by time:
    versions: 2+
    ListOffsets: {replicaId: -1, isolationLevel: 1, topics: [{name: $t, partitions: [{timestamp: 0}]}]}
  uncommitted by time:
    versions: 2+
    ListOffsets: {replicaId: -1, isolationLevel: 0, topics: [{name: $t, partitions: [{timestamp: 0}]}]}
