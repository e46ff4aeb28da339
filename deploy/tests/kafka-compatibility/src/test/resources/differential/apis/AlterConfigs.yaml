# Resource types: 2 is a topic, 4 a broker. Kafka never responds to a request that names a resource twice.

- given: [topic]
  set:
    AlterConfigs:
      resources:
        - resourceType: 2
          resourceName: $t
          configs: [{name: retention.ms, value: 1000000}, {name: segment.ms, value: 600000}]
  describe after set:
    DescribeConfigs: {resources: [{resourceType: 2, resourceName: $t, configurationKeys: [retention.ms, segment.ms]}]}
  replace:
    AlterConfigs:
      {resources: [{resourceType: 2, resourceName: $t, configs: [{name: retention.bytes, value: 1000000000}]}]}
  validate only:
    AlterConfigs: {validateOnly: true, resources: [{resourceType: 2, resourceName: $t}]}
  unknown setting:
    AlterConfigs: {resources: [{resourceType: 2, resourceName: $t, configs: [{name: color, value: red}]}]}
  invalid value:
    AlterConfigs: {resources: [{resourceType: 2, resourceName: $t, configs: [{name: retention.ms, value: x}]}]}
  setting twice:
    AlterConfigs:
      resources:
        - resourceType: 2
          resourceName: $t
          configs: [{name: retention.ms, value: 1000000}, {name: retention.ms, value: 2000000}]
  describe after replace:
    DescribeConfigs:
      {resources: [{resourceType: 2, resourceName: $t, configurationKeys: [retention.ms, retention.bytes, segment.ms]}]}
  null value:
    AlterConfigs: {resources: [{resourceType: 2, resourceName: $t, configs: [{name: retention.bytes, value: null}]}]}
  unknown topic:
    AlterConfigs: {resources: [{resourceType: 2, resourceName: $unknown}]}
  broker:
    AlterConfigs:
      validateOnly: true
      resources: [{resourceType: 4, resourceName: "", configs: [{name: log.retention.ms, value: 1000000}]}]
  without permission:
    as: guest
    AlterConfigs: {resources: [{resourceType: 2, resourceName: $t}, {resourceType: 4, resourceName: ""}]}
