- given: [topic]
  same replicas:
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{replicas: [1]}]}]}
  same replication factor:
    AlterPartitionReassignments:
      {allowReplicationFactorChange: false, topics: [{name: $t, partitions: [{replicas: [1]}]}]}
  cancel without a reassignment:
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{replicas: null}]}]}
  unknown broker:
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{replicas: [9]}]}]}
  negative broker:
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{replicas: [-1]}]}]}
  broker twice:
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{replicas: [1, 1]}]}]}
  no replicas:
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{replicas: []}]}]}
  unknown partition:
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{partitionIndex: 2, replicas: [1]}]}]}
  unknown topic:
    AlterPartitionReassignments: {topics: [{name: $unknown, partitions: [{replicas: [1]}]}]}
  without permission:
    as: guest
    AlterPartitionReassignments: {topics: [{name: $t, partitions: [{replicas: [1]}]}]}
