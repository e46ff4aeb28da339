- given: [coordinator]
  first request:
    JoinGroup:
      groupId: $g
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
    save: {m: memberId}
  with the member ID:
    versions: 4+
    JoinGroup:
      groupId: $g
      memberId: $m
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
  again before the assignment:
    JoinGroup:
      groupId: $g
      memberId: $m
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
  unknown member:
    JoinGroup:
      groupId: $g
      memberId: stranger
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
  unknown member of an unknown group:
    JoinGroup:
      groupId: $unknown
      memberId: stranger
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
  empty group name:
    JoinGroup:
      groupId: ""
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
  other protocol type:
    JoinGroup: {groupId: $g, sessionTimeoutMs: 60000, protocolType: connect, protocols: [{name: range}]}
  no common protocol:
    JoinGroup: {groupId: $g, sessionTimeoutMs: 60000, protocolType: consumer, protocols: [{name: sticky}]}
  no protocols:
    JoinGroup: {groupId: $x, sessionTimeoutMs: 60000, protocolType: consumer}
  no protocol type:
    JoinGroup: {groupId: $x, sessionTimeoutMs: 60000, protocols: [{name: range}]}
  session timeout too short:
    JoinGroup: {groupId: $x, sessionTimeoutMs: 10, protocolType: consumer, protocols: [{name: range}]}
  session timeout too long:
    JoinGroup: {groupId: $x, sessionTimeoutMs: 1800001, protocolType: consumer, protocols: [{name: range}]}
  session timeout of 2 s:
    JoinGroup: {groupId: $y, sessionTimeoutMs: 2000, protocolType: consumer, protocols: [{name: range}]}
  without permission:
    as: guest
    JoinGroup:
      groupId: $g
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]

- given: [coordinator, joined, synced]
  second member:
    versions: 4+
    JoinGroup:
      groupId: $g
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
    save: {n: memberId}
  second member with its ID:
    versions: 4+
    on: second
    response: later
    JoinGroup:
      groupId: $g
      memberId: $n
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
  second member without an ID:
    versions: 0-3
    on: second
    response: later
    JoinGroup:
      groupId: $g
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
  notice the rebalance:
    Heartbeat: {groupId: $g, generationId: $gen, memberId: $m}
    until: {errorCode: REBALANCE_IN_PROGRESS}
  rejoin:
    JoinGroup:
      groupId: $g
      memberId: $m
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]

- given: [coordinator]
  static member:
    versions: 5+
    JoinGroup:
      groupId: $g
      groupInstanceId: one
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
    save: {m: memberId, gen: generationId}
  assign to the static member:
    versions: 5+
    SyncGroup: {groupId: $g, generationId: $gen, memberId: $m, protocolType: consumer, protocolName: range}
  static member returns:
    versions: 5+
    JoinGroup:
      groupId: $g
      groupInstanceId: one
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
  fenced static member:
    versions: 5+
    JoinGroup:
      groupId: $g
      groupInstanceId: one
      memberId: $m
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]

- given: [topic, coordinator, consumer]
  group with the consumer protocol:
    JoinGroup:
      groupId: $g
      sessionTimeoutMs: 60000
      rebalanceTimeoutMs: 60000
      protocolType: consumer
      protocols: [{name: range, metadata: {subscription: $t}}]
