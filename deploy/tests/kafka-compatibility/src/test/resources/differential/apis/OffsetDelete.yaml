- given: [topic, coordinator, offsets]
  delete:
    OffsetDelete: {groupId: $g, topics: [{name: $t, partitions: [{partitionIndex: 0}]}]}
  again:
    OffsetDelete: {groupId: $g, topics: [{name: $t, partitions: [{partitionIndex: 0}]}]}
  unknown topic and partition:
    OffsetDelete: {groupId: $g, topics: [{name: $t, partitions: [{partitionIndex: 2}]}, {name: $x, partitions: [{}]}]}
  unknown group:
    OffsetDelete: {groupId: $unknown, topics: [{name: $t, partitions: [{}]}]}
  empty group name:
    OffsetDelete: {groupId: "", topics: [{name: $t, partitions: [{}]}]}
  without permission:
    as: guest
    OffsetDelete: {groupId: $g, topics: [{name: $t, partitions: [{partitionIndex: 1}]}]}
  read back:
    OffsetFetch: {groups: [{groupId: $g, topics: null}]}

- given: [topic, coordinator, offsets, joined, synced]
  topic of a classic member:
    OffsetDelete: {groupId: $g, topics: [{name: $t, partitions: [{}]}]}

- given: [topic, coordinator, offsets, consumer]
  topic of a consumer:
    OffsetDelete: {groupId: $g, topics: [{name: $t, partitions: [{}]}]}
