- given: [coordinator, joined, synced]
  unknown member:
    LeaveGroup: {groupId: $g, memberId: stranger, members: [{memberId: stranger}]}
  unknown instance:
    versions: 3+
    LeaveGroup: {groupId: $g, members: [{groupInstanceId: x}]}
  unknown group:
    LeaveGroup: {groupId: $unknown, memberId: $m, members: [{memberId: $m}]}
  empty group name:
    LeaveGroup: {groupId: "", memberId: $m, members: [{memberId: $m}]}
  without permission:
    as: guest
    LeaveGroup: {groupId: $g, memberId: $m, members: [{memberId: $m}]}
  leave:
    LeaveGroup: {groupId: $g, memberId: $m, members: [{memberId: $m, reason: done}]}
  again:
    LeaveGroup: {groupId: $g, memberId: $m, members: [{memberId: $m}]}

- given: [topic, coordinator, consumer]
  member with the consumer protocol:
    LeaveGroup: {groupId: $g, memberId: $m, members: [{memberId: $m}]}
