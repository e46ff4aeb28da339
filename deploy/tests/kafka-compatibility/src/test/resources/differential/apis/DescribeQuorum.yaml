- metadata log:
    DescribeQuorum: {topics: [{topicName: __cluster_metadata, partitions: [{}]}]}
  unknown partition:
    DescribeQuorum: {topics: [{topicName: __cluster_metadata, partitions: [{partitionIndex: 1}]}]}
  unknown topic:
    DescribeQuorum: {topics: [{topicName: $t, partitions: [{}]}]}
  no topics:
    DescribeQuorum: {}
  without permission:
    as: guest
    DescribeQuorum: {topics: [{topicName: __cluster_metadata, partitions: [{}]}]}
