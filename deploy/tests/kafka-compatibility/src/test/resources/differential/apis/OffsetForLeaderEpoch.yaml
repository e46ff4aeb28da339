- given: [topic, records]
  current epoch:
    OffsetForLeaderEpoch: {topics: [{topic: $t, partitions: [{leaderEpoch: $epoch, currentLeaderEpoch: $epoch}]}]}
  future epoch:
    OffsetForLeaderEpoch: {topics: [{topic: $t, partitions: [{leaderEpoch: $epoch+1}]}]}
  no epoch:
    OffsetForLeaderEpoch: {topics: [{topic: $t, partitions: [{leaderEpoch: -1}]}]}
  future leader epoch:
    OffsetForLeaderEpoch: {topics: [{topic: $t, partitions: [{leaderEpoch: $epoch, currentLeaderEpoch: $epoch+1}]}]}
  unknown topic and partition:
    OffsetForLeaderEpoch: {topics: [{topic: $t, partitions: [{partition: 2}]}, {topic: $unknown, partitions: [{}]}]}
  without permission:
    as: guest
    OffsetForLeaderEpoch: {topics: [{topic: $t, partitions: [{leaderEpoch: $epoch}]}]}
