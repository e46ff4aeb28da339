- given: [topic, coordinator, offsets, consumer]
  describe:
    ConsumerGroupDescribe: {groupIds: [$g], includeAuthorizedOperations: true}
  unknown group:
    ConsumerGroupDescribe: {groupIds: [$unknown]}
  empty group name:
    ConsumerGroupDescribe: {groupIds: [""]}
  without permission:
    as: guest
    ConsumerGroupDescribe: {groupIds: [$g]}
  leave:
    ConsumerGroupHeartbeat: {groupId: $g, memberId: $m, memberEpoch: -1}
  empty consumer group:
    ConsumerGroupDescribe: {groupIds: [$g]}

- given: [coordinator, joined, synced]
  classic group:
    ConsumerGroupDescribe: {groupIds: [$g]}
