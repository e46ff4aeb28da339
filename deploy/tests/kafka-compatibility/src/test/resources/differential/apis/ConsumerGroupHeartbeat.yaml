- given: [topic, coordinator]
  join:
    ConsumerGroupHeartbeat:
      {groupId: $g, memberId: $m, rebalanceTimeoutMs: 60000, subscribedTopicNames: [$t], topicPartitions: []}
    save: {e: memberEpoch}
  acknowledge:
    ConsumerGroupHeartbeat:
      {groupId: $g, memberId: $m, memberEpoch: $e, topicPartitions: [{topicId: $id, partitions: [0, 1]}]}
  unchanged:
    ConsumerGroupHeartbeat: {groupId: $g, memberId: $m, memberEpoch: $e}
  unknown member:
    ConsumerGroupHeartbeat: {groupId: $g, memberId: stranger, memberEpoch: $e}
  unknown group:
    ConsumerGroupHeartbeat: {groupId: $unknown, memberId: $m, memberEpoch: $e}
  leave as an unknown member:
    ConsumerGroupHeartbeat: {groupId: $g, memberId: stranger, memberEpoch: -1}
  future epoch:
    ConsumerGroupHeartbeat: {groupId: $g, memberId: $m, memberEpoch: $e+1}
  leave:
    ConsumerGroupHeartbeat: {groupId: $g, memberId: $m, memberEpoch: -1}
  without a member ID:
    ConsumerGroupHeartbeat: {groupId: $x, rebalanceTimeoutMs: 60000, subscribedTopicNames: [$t], topicPartitions: []}
  empty group name:
    ConsumerGroupHeartbeat:
      {groupId: "", memberId: $m, rebalanceTimeoutMs: 60000, subscribedTopicNames: [$t], topicPartitions: []}
  unknown assignor:
    ConsumerGroupHeartbeat:
      groupId: $a
      memberId: $m
      serverAssignor: x
      rebalanceTimeoutMs: 60000
      subscribedTopicNames: [$t]
      topicPartitions: []
  empty instance ID:
    ConsumerGroupHeartbeat:
      groupId: $b
      memberId: $m
      instanceId: ""
      rebalanceTimeoutMs: 60000
      subscribedTopicNames: [$t]
      topicPartitions: []
  empty rack:
    ConsumerGroupHeartbeat:
      groupId: $c
      memberId: $m
      rackId: ""
      rebalanceTimeoutMs: 60000
      subscribedTopicNames: [$t]
      topicPartitions: []
  invalid epoch:
    ConsumerGroupHeartbeat:
      groupId: $d
      memberId: $m
      memberEpoch: -3
      rebalanceTimeoutMs: 60000
      subscribedTopicNames: [$t]
      topicPartitions: []
  without a rebalance timeout:
    ConsumerGroupHeartbeat: {groupId: $f, memberId: $m, subscribedTopicNames: [$t], topicPartitions: []}
  without a subscription:
    ConsumerGroupHeartbeat: {groupId: $h, memberId: $m, rebalanceTimeoutMs: 60000, topicPartitions: []}
  invalid pattern:
    versions: 1+
    ConsumerGroupHeartbeat:
      groupId: $i
      memberId: $m
      subscribedTopicRegex: "("
      rebalanceTimeoutMs: 60000
      subscribedTopicNames: [$t]
      topicPartitions: []
  unknown topic:
    ConsumerGroupHeartbeat:
      {groupId: $j, memberId: $m, rebalanceTimeoutMs: 60000, subscribedTopicNames: [$unknown], topicPartitions: []}
  without permission:
    as: guest
    ConsumerGroupHeartbeat:
      {groupId: $g, memberId: $m, rebalanceTimeoutMs: 60000, subscribedTopicNames: [$t], topicPartitions: []}

- given: [topic, coordinator]
  static member:
    ConsumerGroupHeartbeat:
      groupId: $g
      memberId: $m
      instanceId: one
      rebalanceTimeoutMs: 60000
      subscribedTopicNames: [$t]
      topicPartitions: []
  instance in use:
    ConsumerGroupHeartbeat:
      groupId: $g
      memberId: $n
      instanceId: one
      rebalanceTimeoutMs: 60000
      subscribedTopicNames: [$t]
      topicPartitions: []
  leave temporarily:
    ConsumerGroupHeartbeat: {groupId: $g, memberId: $m, instanceId: one, memberEpoch: -2}
  static member returns:
    ConsumerGroupHeartbeat:
      groupId: $g
      memberId: $n
      instanceId: one
      rebalanceTimeoutMs: 60000
      subscribedTopicNames: [$t]
      topicPartitions: []
    save: {e: memberEpoch}
  fenced static member:
    ConsumerGroupHeartbeat: {groupId: $g, memberId: $m, instanceId: one, memberEpoch: $e}

- given: [topic, coordinator, joined]
  assign nothing:
    SyncGroup: {groupId: $g, generationId: $gen, memberId: $m, protocolType: consumer, protocolName: range}
  classic group:
    ConsumerGroupHeartbeat:
      {groupId: $g, memberId: $n, rebalanceTimeoutMs: 60000, subscribedTopicNames: [$t], topicPartitions: []}
