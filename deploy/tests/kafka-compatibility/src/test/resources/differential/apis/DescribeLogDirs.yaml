- given: [topic, records]
  one partition:
    DescribeLogDirs: {topics: [{topic: $t, partitions: [0]}]}
  unknown topic and partition:
    DescribeLogDirs: {topics: [{topic: $t, partitions: [2]}, {topic: $unknown, partitions: [0]}]}
  all partitions:
    DescribeLogDirs: {topics: null}
  without permission:
    as: guest
    DescribeLogDirs: {topics: null}
