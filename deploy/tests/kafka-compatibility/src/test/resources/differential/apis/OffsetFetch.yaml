- given: [topic, coordinator, offsets]
  named partitions:
    OffsetFetch:
      groupId: $g
      topics: [{name: $t, partitionIndexes: [0, 1, 2]}]
      groups: [{groupId: $g, topics: [{name: $t, topicId: $id, partitionIndexes: [0, 1, 2]}]}]
  all partitions:
    versions: 2+
    OffsetFetch: {groupId: $g, topics: null, groups: [{groupId: $g, topics: null}], requireStable: true}
  unknown topic:
    OffsetFetch:
      groupId: $g
      topics: [{name: $unknown, partitionIndexes: [0]}]
      groups: [{groupId: $g, topics: [{name: $unknown, topicId: AQEBAQEBAQEBAQEBAQEBAQ, partitionIndexes: [0]}]}]
  unknown group:
    OffsetFetch:
      groupId: $unknown
      topics: [{name: $t, partitionIndexes: [0]}]
      groups: [{groupId: $unknown, topics: [{name: $t, topicId: $id, partitionIndexes: [0]}]}]
  empty group name:
    OffsetFetch:
      groupId: ""
      topics: [{name: $t, partitionIndexes: [0]}]
      groups: [{groupId: "", topics: [{name: $t, topicId: $id, partitionIndexes: [0]}]}]
  several groups:
    versions: 8+
    OffsetFetch: {groups: [{groupId: $g, topics: null}, {groupId: $unknown, topics: null}]}
  without permission:
    as: guest
    OffsetFetch:
      groupId: $g
      topics: [{name: $t, partitionIndexes: [0]}]
      groups: [{groupId: $g, topics: [{name: $t, topicId: $id, partitionIndexes: [0]}]}]
  allow the guest to describe the group:
    CreateAcls:
      creations:
        - {resourceType: 3, resourceName: $g, principal: "User:guest", host: "*", operation: 8, permissionType: 3}
  without permission on the topic:
    as: guest
    OffsetFetch:
      groupId: $g
      topics: [{name: $t, partitionIndexes: [0]}]
      groups: [{groupId: $g, topics: [{name: $t, topicId: $id, partitionIndexes: [0]}]}]

- given: [topic, coordinator, offsets, consumer]
  consumer:
    versions: 9+
    OffsetFetch: {groups: [{groupId: $g, memberId: $m, memberEpoch: $e, topics: null}]}
  consumer with a future epoch:
    versions: 9+
    OffsetFetch: {groups: [{groupId: $g, memberId: $m, memberEpoch: $e+1, topics: null}]}
  unknown consumer:
    versions: 9+
    OffsetFetch: {groups: [{groupId: $g, memberId: stranger, memberEpoch: $e, topics: null}]}
- given: [topic, coordinator, offsets, producer]
  commit in a transaction:
    TxnOffsetCommit:
      transactionalId: $x
      producerId: $p
      producerEpoch: 0
      groupId: $g
      topics: [{name: $t, partitions: [{committedOffset: 7, committedMetadata: pending}]}]
  pending offset:
    OffsetFetch:
      groupId: $g
      topics: [{name: $t, partitionIndexes: [0, 1]}]
      groups: [{groupId: $g, topics: [{name: $t, topicId: $id, partitionIndexes: [0, 1]}]}]
      requireStable: false
  pending offset with require_stable:
    versions: 7+
    OffsetFetch:
      groupId: $g
      topics: [{name: $t, partitionIndexes: [0, 1]}]
      groups: [{groupId: $g, topics: [{name: $t, topicId: $id, partitionIndexes: [0, 1]}]}]
      requireStable: true
