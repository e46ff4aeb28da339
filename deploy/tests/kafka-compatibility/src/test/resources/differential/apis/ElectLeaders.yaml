- given: [topic]
  all partitions:
    ElectLeaders: {topicPartitions: null}
  no partitions:
    ElectLeaders: {topicPartitions: []}
  preferred leader:
    ElectLeaders: {topicPartitions: [{topic: $t, partitions: [0]}]}
  unclean:
    versions: 1+
    ElectLeaders: {electionType: 1, topicPartitions: [{topic: $t, partitions: [0]}]}
  unknown type:
    versions: 1+
    ElectLeaders: {electionType: 9, topicPartitions: [{topic: $t, partitions: [0]}]}
  unknown topic and partition:
    ElectLeaders: {topicPartitions: [{topic: $t, partitions: [2]}, {topic: $unknown, partitions: [0]}]}
  without permission:
    as: guest
    ElectLeaders: {topicPartitions: [{topic: $t, partitions: [0]}]}
