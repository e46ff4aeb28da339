- given: [coordinator, joined]
  before the assignment:
    Heartbeat: {groupId: $g, generationId: 1, memberId: $m}
  assign nothing:
    SyncGroup: {groupId: $g, generationId: 1, memberId: $m, protocolType: consumer, protocolName: range}
  stable group:
    Heartbeat: {groupId: $g, generationId: 1, memberId: $m}
  wrong generation:
    Heartbeat: {groupId: $g, generationId: 2, memberId: $m}
  unknown member:
    Heartbeat: {groupId: $g, generationId: 1, memberId: stranger}
  unknown instance:
    versions: 3+
    Heartbeat: {groupId: $g, generationId: 1, memberId: $m, groupInstanceId: x}
  unknown group:
    Heartbeat: {groupId: $unknown, generationId: 1, memberId: $m}
  empty group name:
    Heartbeat: {groupId: "", generationId: 1, memberId: $m}
  without permission:
    as: guest
    Heartbeat: {groupId: $g, generationId: 1, memberId: $m}
