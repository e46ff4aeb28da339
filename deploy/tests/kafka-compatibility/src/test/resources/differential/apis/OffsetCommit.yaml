- given: [topic, coordinator]
  without a member:
    OffsetCommit:
      groupId: $g
      topics:
        - {name: $t, topicId: $id, partitions: [{committedOffset: 7, committedLeaderEpoch: 0, committedMetadata: note}]}
  negative offset:
    OffsetCommit:
      {groupId: $g, topics: [{name: $t, topicId: $id, partitions: [{partitionIndex: 1, committedOffset: -2}]}]}
  metadata too large:
    OffsetCommit:
      {groupId: $g, topics: [{name: $t, topicId: $id, partitions: [{committedMetadata: {repeat: x, times: 4097}}]}]}
  unknown partition:
    OffsetCommit: {groupId: $g, topics: [{name: $t, topicId: $id, partitions: [{partitionIndex: 2}]}]}
  unknown topic:
    OffsetCommit: {groupId: $g, topics: [{name: $unknown, topicId: AQEBAQEBAQEBAQEBAQEBAQ, partitions: [{}]}]}
  no topics:
    OffsetCommit: {groupId: $g}
  member of an empty group:
    OffsetCommit:
      groupId: $g
      memberId: stranger
      generationIdOrMemberEpoch: 1
      topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 8}]}]
  member of an unknown group:
    OffsetCommit:
      groupId: $x
      memberId: stranger
      generationIdOrMemberEpoch: 1
      topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 8}]}]
  empty group name:
    OffsetCommit: {groupId: "", topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 8}]}]}
  remove the group with the empty name:
    DeleteGroups: {groupsNames: [""]}
  without permission:
    as: guest
    OffsetCommit: {groupId: $g, topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 8}]}]}
  read back:
    OffsetFetch: {groups: [{groupId: $g, topics: null}]}

- given: [topic, coordinator, joined]
  before the assignment:
    OffsetCommit:
      groupId: $g
      memberId: $m
      generationIdOrMemberEpoch: $gen
      topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 1}]}]
  assign nothing:
    SyncGroup: {groupId: $g, generationId: $gen, memberId: $m, protocolType: consumer, protocolName: range}
  classic member:
    OffsetCommit:
      groupId: $g
      memberId: $m
      generationIdOrMemberEpoch: $gen
      topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 2}]}]
  wrong generation:
    OffsetCommit:
      groupId: $g
      memberId: $m
      generationIdOrMemberEpoch: $gen+1
      topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 3}]}]
  unknown member:
    OffsetCommit:
      groupId: $g
      memberId: stranger
      generationIdOrMemberEpoch: $gen
      topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 4}]}]
  outsider of a classic group:
    OffsetCommit: {groupId: $g, topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 5}]}]}

- given: [topic, coordinator, consumer]
  consumer:
    OffsetCommit:
      groupId: $g
      memberId: $m
      generationIdOrMemberEpoch: $e
      topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 1}]}]
  consumer with a future epoch:
    OffsetCommit:
      groupId: $g
      memberId: $m
      generationIdOrMemberEpoch: $e+1
      topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 2}]}]
  unknown consumer:
    OffsetCommit:
      groupId: $g
      memberId: stranger
      generationIdOrMemberEpoch: $e
      topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 3}]}]
  outsider of a consumer group:
    OffsetCommit: {groupId: $g, topics: [{name: $t, topicId: $id, partitions: [{committedOffset: 4}]}]}
