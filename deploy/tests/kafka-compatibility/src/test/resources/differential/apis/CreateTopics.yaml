- create:
    CreateTopics:
      topics: [{name: $t, numPartitions: 2, replicationFactor: 1, configs: [{name: retention.ms, value: 1000000}]}]
  with defaults:
    CreateTopics: {topics: [{name: $d, numPartitions: -1, replicationFactor: -1}]}
  with an assignment:
    CreateTopics: {topics: [{name: $a, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [1]}]}]}
  existing topic:
    CreateTopics: {topics: [{name: $t, numPartitions: 2, replicationFactor: 1}]}
  invalid names:
    CreateTopics:
      topics:
        - {name: "a b", numPartitions: 1, replicationFactor: 1}
        - {name: "", numPartitions: 1, replicationFactor: 1}
        - {name: ".", numPartitions: 1, replicationFactor: 1}
        - {name: {repeat: x, times: 250}, numPartitions: 1, replicationFactor: 1}
  two underscores:
    CreateTopics: {topics: [{name: __$t, numPartitions: 1, replicationFactor: 1}]}
  name with a period:
    CreateTopics: {topics: [{name: a.$t, numPartitions: 1, replicationFactor: 1}]}
  name that differs in an underscore:
    CreateTopics: {topics: [{name: a_$t, numPartitions: 1, replicationFactor: 1}]}
  topic twice:
    CreateTopics:
      topics: [{name: $x, numPartitions: 1, replicationFactor: 1}, {name: $x, numPartitions: 1, replicationFactor: 1}]
  no partitions:
    CreateTopics: {topics: [{name: $x, numPartitions: 0, replicationFactor: 1}]}
  no replicas:
    CreateTopics: {topics: [{name: $x, numPartitions: 1, replicationFactor: 0}]}
  more replicas than brokers:
    CreateTopics: {topics: [{name: $x, numPartitions: 1, replicationFactor: 2}]}
  assignment and counts:
    CreateTopics: {topics: [{name: $x, numPartitions: 1, replicationFactor: 1, assignments: [{brokerIds: [1]}]}]}
  unknown broker:
    CreateTopics: {topics: [{name: $x, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [9]}]}]}
  broker twice:
    CreateTopics: {topics: [{name: $x, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: [1, 1]}]}]}
  empty assignment:
    CreateTopics: {topics: [{name: $x, numPartitions: -1, replicationFactor: -1, assignments: [{brokerIds: []}]}]}
  assignment with a gap:
    CreateTopics:
      topics: [{name: $x, numPartitions: -1, replicationFactor: -1, assignments: [{partitionIndex: 1, brokerIds: [1]}]}]
  unknown setting:
    CreateTopics: {topics: [{name: $x, numPartitions: 1, replicationFactor: 1, configs: [{name: color, value: red}]}]}
  invalid value:
    CreateTopics:
      {topics: [{name: $x, numPartitions: 1, replicationFactor: 1, configs: [{name: retention.ms, value: x}]}]}
  null value:
    CreateTopics:
      {topics: [{name: $x, numPartitions: 1, replicationFactor: 1, configs: [{name: retention.ms, value: null}]}]}
  without permission:
    as: guest
    CreateTopics: {topics: [{name: $x, numPartitions: 1, replicationFactor: 1}]}
  look up the topics:
    Metadata: {topics: [{name: $t}, {name: $d}, {name: $a}], allowAutoTopicCreation: false}
  validate only:
    CreateTopics: {validateOnly: true, topics: [{name: $v, numPartitions: 1, replicationFactor: 1}]}
  look up the validated topic:
    Metadata: {topics: [{name: $v}], allowAutoTopicCreation: false}
