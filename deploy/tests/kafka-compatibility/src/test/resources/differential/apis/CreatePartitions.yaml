- given: [topic]
  add:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 3, assignments: null}]}
  with an assignment:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 4, assignments: [{brokerIds: [1]}]}]}
  validate only:
    CreatePartitions: {timeoutMs: 30000, validateOnly: true, topics: [{name: $t, count: 9, assignments: null}]}
  same count:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 4, assignments: null}]}
  lower count:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 1, assignments: null}]}
  negative count:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: -1, assignments: null}]}
  lower count with an assignment:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 1, assignments: [{brokerIds: [1]}]}]}
  too few assignments:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 6, assignments: [{brokerIds: [1]}]}]}
  unknown broker:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 5, assignments: [{brokerIds: [9]}]}]}
  unknown topic:
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $unknown, count: 5, assignments: null}]}
  topic twice:
    CreatePartitions:
      timeoutMs: 30000
      topics: [{name: $t, count: 5, assignments: null}, {name: $t, count: 6, assignments: null}]
  without permission:
    as: guest
    CreatePartitions: {timeoutMs: 30000, topics: [{name: $t, count: 5, assignments: null}]}
  look up the partitions:
    Metadata: {topics: [{name: $t}]}
