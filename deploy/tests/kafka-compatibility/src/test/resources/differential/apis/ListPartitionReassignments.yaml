- given: [topic]
  all:
    ListPartitionReassignments: {}
  named partitions:
    ListPartitionReassignments:
      {topics: [{name: $t, partitionIndexes: [0, 2]}, {name: $unknown, partitionIndexes: [0]}]}
  without permission:
    as: guest
    ListPartitionReassignments: {}
