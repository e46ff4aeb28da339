- given: [coordinator, joined]
  before the assignment:
    Heartbeat: {groupId: $g, generationId: $gen, memberId: $m}
  assign nothing:
    SyncGroup: {groupId: $g, generationId: $gen, memberId: $m, protocolType: consumer, protocolName: range}
  stable group:
    Heartbeat: {groupId: $g, generationId: $gen, memberId: $m}
  wrong generation:
    Heartbeat: {groupId: $g, generationId: $gen+1, memberId: $m}
  unknown member:
    Heartbeat: {groupId: $g, generationId: $gen, memberId: stranger}
  unknown instance:
    versions: 3+
    Heartbeat: {groupId: $g, generationId: $gen, memberId: $m, groupInstanceId: x}
  unknown group:
    Heartbeat: {groupId: $unknown, generationId: $gen, memberId: $m}
  empty group name:
    Heartbeat: {groupId: "", generationId: $gen, memberId: $m}
  without permission:
    as: guest
    Heartbeat: {groupId: $g, generationId: $gen, memberId: $m}
