# Resource types: 2 is a topic, 4 a broker, 8 a broker's loggers, 32 a group.

- given: [topic, compacted]
  topic:
    DescribeConfigs: {resources: [{resourceType: 2, resourceName: $t, configurationKeys: null}]}
  selected settings with synonyms:
    DescribeConfigs:
      includeSynonyms: true
      resources: [{resourceType: 2, resourceName: $c, configurationKeys: [cleanup.policy, retention.bytes, color]}]
  broker:
    DescribeConfigs:
      resources:
        - resourceType: 4
          resourceName: "1"
          configurationKeys:
            [auto.create.topics.enable, broker.id, default.replication.factor, delete.topic.enable, num.partitions]
  broker defaults:
    DescribeConfigs: {resources: [{resourceType: 4, resourceName: "", configurationKeys: null}]}
  other broker:
    DescribeConfigs: {resources: [{resourceType: 4, resourceName: "9"}, {resourceType: 4, resourceName: x}]}
  loggers:
    DescribeConfigs: {resources: [{resourceType: 8, resourceName: "1", configurationKeys: [x]}]}
  group:
    DescribeConfigs:
      {resources: [{resourceType: 32, resourceName: $g, configurationKeys: [consumer.session.timeout.ms]}]}
  unknown topic:
    DescribeConfigs: {resources: [{resourceType: 2, resourceName: $unknown}]}
  invalid name:
    DescribeConfigs: {resources: [{resourceType: 2, resourceName: "a b"}]}
  without permission:
    as: guest
    DescribeConfigs: {resources: [{resourceType: 2, resourceName: $t}, {resourceType: 4, resourceName: "1"}]}
