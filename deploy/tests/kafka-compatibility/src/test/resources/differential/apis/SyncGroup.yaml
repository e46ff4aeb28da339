- given: [coordinator, joined]
  wrong generation:
    SyncGroup: {groupId: $g, generationId: $gen+1, memberId: $m, protocolType: consumer, protocolName: range}
  unknown member:
    SyncGroup: {groupId: $g, generationId: $gen, memberId: stranger, protocolType: consumer, protocolName: range}
  unknown group:
    SyncGroup: {groupId: $unknown, generationId: $gen, memberId: $m, protocolType: consumer, protocolName: range}
  empty group name:
    SyncGroup: {groupId: "", generationId: $gen, memberId: $m, protocolType: consumer, protocolName: range}
  other protocol:
    versions: 5+
    SyncGroup: {groupId: $g, generationId: $gen, memberId: $m, protocolType: consumer, protocolName: sticky}
  protocol not named:
    versions: 5+
    SyncGroup: {groupId: $g, generationId: $gen+1, memberId: $m}
  unknown instance:
    versions: 3+
    SyncGroup:
      {groupId: $g, generationId: $gen, memberId: $m, groupInstanceId: x, protocolType: consumer, protocolName: range}
  without permission:
    as: guest
    SyncGroup: {groupId: $g, generationId: $gen, memberId: $m, protocolType: consumer, protocolName: range}
  assign:
    SyncGroup:
      groupId: $g
      generationId: $gen
      memberId: $m
      protocolType: consumer
      protocolName: range
      assignments: [{memberId: $m, assignment: all}, {memberId: stranger, assignment: none}]
  again:
    SyncGroup: {groupId: $g, generationId: $gen, memberId: $m, protocolType: consumer, protocolName: range}
