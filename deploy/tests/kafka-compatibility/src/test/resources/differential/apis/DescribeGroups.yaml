- given: [topic, coordinator, offsets]
  group that never had members:
    DescribeGroups: {groups: [$g], includeAuthorizedOperations: true}
  unknown group:
    DescribeGroups: {groups: [$unknown], includeAuthorizedOperations: true}
  empty group name:
    DescribeGroups: {groups: [""]}
  without permission:
    as: guest
    DescribeGroups: {groups: [$g]}

- given: [coordinator, joined]
  before the assignment:
    DescribeGroups: {groups: [$g]}
  assign nothing:
    SyncGroup: {groupId: $g, generationId: $gen, memberId: $m, protocolType: consumer, protocolName: range}
  stable group:
    DescribeGroups: {groups: [$g]}
  leave:
    LeaveGroup: {groupId: $g, members: [{memberId: $m}]}
  group without members or offsets:
    DescribeGroups: {groups: [$g]}

- given: [topic, coordinator, consumer]
  consumer group:
    DescribeGroups: {groups: [$g]}
