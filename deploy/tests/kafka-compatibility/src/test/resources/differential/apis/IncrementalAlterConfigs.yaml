# Resource types: 2 is a topic, 4 a broker, 8 its loggers, 32 a group.
# Operations: 0 sets, 1 deletes, 2 appends, 3 subtracts.

- given: [topic]
  set:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 2
          resourceName: $t
          configs: [{name: retention.ms, value: 1000000}, {name: segment.ms, value: 600000}]
  set to the default:
    IncrementalAlterConfigs:
      {resources: [{resourceType: 2, resourceName: $t, configs: [{name: retention.bytes, value: -1}]}]}
  append:
    IncrementalAlterConfigs:
      resources:
        - {resourceType: 2, resourceName: $t, configs: [{name: cleanup.policy, configOperation: 2, value: compact}]}
  describe after set:
    DescribeConfigs:
      resources:
        - resourceType: 2
          resourceName: $t
          configurationKeys: [retention.ms, retention.bytes, segment.ms, cleanup.policy]
  subtract:
    IncrementalAlterConfigs:
      resources:
        - {resourceType: 2, resourceName: $t, configs: [{name: cleanup.policy, configOperation: 3, value: delete}]}
  delete:
    IncrementalAlterConfigs:
      resources: [{resourceType: 2, resourceName: $t, configs: [{name: retention.ms, configOperation: 1, value: null}]}]
  validate only:
    IncrementalAlterConfigs:
      validateOnly: true
      resources: [{resourceType: 2, resourceName: $t, configs: [{name: retention.ms, value: 5000000}]}]
  unknown setting:
    IncrementalAlterConfigs: {resources: [{resourceType: 2, resourceName: $t, configs: [{name: color, value: red}]}]}
  delete an unknown setting:
    IncrementalAlterConfigs:
      {resources: [{resourceType: 2, resourceName: $t, configs: [{name: color, configOperation: 1, value: null}]}]}
  invalid value:
    IncrementalAlterConfigs:
      {resources: [{resourceType: 2, resourceName: $t, configs: [{name: retention.ms, value: x}]}]}
  null value:
    IncrementalAlterConfigs:
      {resources: [{resourceType: 2, resourceName: $t, configs: [{name: retention.ms, value: null}]}]}
  append to a number:
    IncrementalAlterConfigs:
      {resources: [{resourceType: 2, resourceName: $t, configs: [{name: retention.ms, configOperation: 2, value: 1}]}]}
  setting twice:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 2
          resourceName: $t
          configs: [{name: retention.ms, value: 1000000}, {name: retention.ms, value: 2000000}]
  describe after delete:
    DescribeConfigs:
      {resources: [{resourceType: 2, resourceName: $t, configurationKeys: [retention.ms, cleanup.policy]}]}
  compression:
    IncrementalAlterConfigs:
      {resources: [{resourceType: 2, resourceName: $t, configs: [{name: compression.type, value: lz4}]}]}
  append time:
    IncrementalAlterConfigs:
      resources: [{resourceType: 2, resourceName: $t, configs: [{name: message.timestamp.type, value: LogAppendTime}]}]
  write with these settings:
    Produce:
      acks: -1
      timeoutMs: 30000
      topicData: [{name: $t, topicId: $id, partitionData: [{records: [{values: [a, b], keys: [k, l]}]}]}]
  read with these settings:
    Fetch: {topics: [{topic: $t, topicId: $id, partitions: [{fetchOffset: 0, partitionMaxBytes: 9999}]}]}
  unclean elections:
    IncrementalAlterConfigs:
      {resources: [{resourceType: 2, resourceName: $t, configs: [{name: unclean.leader.election.enable, value: true}]}]}
  resource twice:
    IncrementalAlterConfigs: {resources: [{resourceType: 2, resourceName: $t}, {resourceType: 2, resourceName: $t}]}
  unknown topic:
    IncrementalAlterConfigs: {resources: [{resourceType: 2, resourceName: $unknown}]}
  broker:
    IncrementalAlterConfigs:
      validateOnly: true
      resources: [{resourceType: 4, resourceName: "", configs: [{name: log.retention.ms, value: 1000000}]}]
  group:
    IncrementalAlterConfigs:
      validateOnly: true
      resources: [{resourceType: 32, resourceName: $g, configs: [{name: consumer.session.timeout.ms, value: 50000}]}]
  without permission:
    as: guest
    IncrementalAlterConfigs: {resources: [{resourceType: 2, resourceName: $t}, {resourceType: 4, resourceName: ""}]}

- given: [coordinator]
  share group:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 32
          resourceName: $g
          configs:
            - {name: share.isolation.level, value: read_committed}
            - {name: share.auto.offset.reset, value: latest}
            - {name: share.delivery.count.limit, value: 5}
  read the share group back:
    DescribeConfigs:
      resources:
        - resourceType: 32
          resourceName: $g
          configurationKeys:
            [share.isolation.level, share.auto.offset.reset, share.record.lock.duration.ms, share.delivery.count.limit]
  invalid value for a share group:
    IncrementalAlterConfigs:
      resources: [{resourceType: 32, resourceName: $g, configs: [{name: share.isolation.level, value: none}]}]
  share group without permission:
    as: guest
    IncrementalAlterConfigs: {resources: [{resourceType: 32, resourceName: $g}]}

- given: [topic]
  default throttle:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 4
          resourceName: ""
          configs:
            - {name: leader.replication.throttled.rate, value: 2000000}
            - {name: follower.replication.throttled.rate, value: 2000000}
  throttle:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 4
          resourceName: "1"
          configs: [{name: leader.replication.throttled.rate, value: 1000000}]
  read the throttles back:
    DescribeConfigs:
      includeSynonyms: true
      resources:
        - resourceType: 4
          resourceName: "1"
          configurationKeys: [leader.replication.throttled.rate, follower.replication.throttled.rate]
  read the default throttle back:
    DescribeConfigs:
      includeSynonyms: true
      resources:
        - resourceType: 4
          resourceName: ""
          configurationKeys: [leader.replication.throttled.rate]
  negative throttle:
    IncrementalAlterConfigs:
      resources: [{resourceType: 4, resourceName: "1", configs: [{name: leader.replication.throttled.rate, value: -1}]}]
  throttle without permission:
    as: guest
    IncrementalAlterConfigs:
      resources: [{resourceType: 4, resourceName: "1", configs: [{name: leader.replication.throttled.rate, value: 1}]}]
  remove the throttle:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 4
          resourceName: "1"
          configs:
            - {name: leader.replication.throttled.rate, configOperation: 1, value: null}
            - {name: replica.alter.log.dirs.io.max.bytes.per.second, configOperation: 1, value: null}
  remove the default throttle:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 4
          resourceName: ""
          configs:
            - {name: leader.replication.throttled.rate, configOperation: 1, value: null}
            - {name: follower.replication.throttled.rate, configOperation: 1, value: null}
  without a throttle:
    DescribeConfigs:
      includeSynonyms: true
      resources:
        - resourceType: 4
          resourceName: "1"
          configurationKeys: [leader.replication.throttled.rate]
  throttled replicas:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 2
          resourceName: $t
          configs:
            - {name: leader.replication.throttled.replicas, value: "0:1"}
            - {name: follower.replication.throttled.replicas, value: "*"}
  append a throttled replica:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 2
          resourceName: $t
          configs: [{name: leader.replication.throttled.replicas, value: "1:1", configOperation: 2}]
  malformed throttled replicas:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 2
          resourceName: $t
          configs: [{name: leader.replication.throttled.replicas, value: "0"}]
  read the throttled replicas back:
    DescribeConfigs:
      includeSynonyms: true
      resources:
        - resourceType: 2
          resourceName: $t
          configurationKeys: [leader.replication.throttled.replicas, follower.replication.throttled.replicas]
  timestamp limit:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 2
          resourceName: $t
          configs: [{name: message.timestamp.after.max.ms, value: 3600000}]
  negative timestamp limit:
    IncrementalAlterConfigs:
      resources: [{resourceType: 2, resourceName: $t, configs: [{name: message.timestamp.after.max.ms, value: -1}]}]

- log level:
    IncrementalAlterConfigs:
      resources: [{resourceType: 8, resourceName: "1", configs: [{name: root, value: WARN}]}]
  read the log level back:
    DescribeConfigs:
      includeSynonyms: true
      resources:
        - resourceType: 8
          resourceName: "1"
          configurationKeys: [root]
  unknown log level:
    IncrementalAlterConfigs:
      resources: [{resourceType: 8, resourceName: "1", configs: [{name: root, value: LOUD}]}]
  unknown logger:
    IncrementalAlterConfigs:
      resources: [{resourceType: 8, resourceName: "1", configs: [{name: color, value: INFO}]}]
  delete the root level:
    IncrementalAlterConfigs:
      resources: [{resourceType: 8, resourceName: "1", configs: [{name: root, configOperation: 1, value: null}]}]
  logger of another broker:
    IncrementalAlterConfigs:
      resources: [{resourceType: 8, resourceName: "9", configs: [{name: root, value: INFO}]}]
  log level without permission:
    as: guest
    IncrementalAlterConfigs:
      resources: [{resourceType: 8, resourceName: "1", configs: [{name: root, value: INFO}]}]
  restore the log level:
    IncrementalAlterConfigs:
      resources: [{resourceType: 8, resourceName: "1", configs: [{name: root, value: INFO}]}]

- given: [topic, coordinator]
  consumer group:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 32
          resourceName: $g
          configs:
            - {name: consumer.session.timeout.ms, value: 50000}
            - {name: consumer.heartbeat.interval.ms, value: 6000}
  session timeout too short:
    IncrementalAlterConfigs:
      resources: [{resourceType: 32, resourceName: $g, configs: [{name: consumer.session.timeout.ms, value: 1}]}]
  heartbeat longer than the session:
    IncrementalAlterConfigs:
      resources: [{resourceType: 32, resourceName: $g, configs: [{name: consumer.heartbeat.interval.ms, value: 55000}]}]
  join with these settings:
    ConsumerGroupHeartbeat:
      {groupId: $g, memberId: $m, rebalanceTimeoutMs: 60000, subscribedTopicNames: [$t], topicPartitions: []}
  delete the session timeout:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 32
          resourceName: $g
          configs: [{name: consumer.session.timeout.ms, configOperation: 1, value: null}]
  read the consumer group back:
    DescribeConfigs:
      includeSynonyms: true
      resources:
        - resourceType: 32
          resourceName: $g
          configurationKeys: [consumer.session.timeout.ms, consumer.heartbeat.interval.ms]
  list the configured groups:
    ListConfigResources: {resourceTypes: [32]}

- topic defaults:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 4
          resourceName: ""
          configs:
            - {name: log.retention.ms, value: "5184000000"}
            - {name: message.max.bytes, value: 10000000}
  read the topic defaults back:
    DescribeConfigs:
      resources: [{resourceType: 4, resourceName: "", configurationKeys: [log.retention.ms, message.max.bytes]}]
  topic defaults of a broker:
    DescribeConfigs:
      resources: [{resourceType: 4, resourceName: "1", configurationKeys: [log.retention.ms, message.max.bytes]}]
  create a topic with these defaults:
    CreateTopics:
      topics:
        - {name: $t, numPartitions: 1, replicationFactor: 1, configs: [{name: max.message.bytes, value: 10000000}]}
  inherited and own settings:
    DescribeConfigs:
      resources: [{resourceType: 2, resourceName: $t, configurationKeys: [retention.ms, max.message.bytes]}]
  replace the own settings:
    AlterConfigs: {resources: [{resourceType: 2, resourceName: $t}]}
  only inherited settings:
    DescribeConfigs:
      resources: [{resourceType: 2, resourceName: $t, configurationKeys: [retention.ms, max.message.bytes]}]
  lower default:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 4
          resourceName: ""
          configs:
            - {name: log.retention.ms, value: "2592000000"}
  existing topic after a lower default:
    DescribeConfigs:
      resources: [{resourceType: 2, resourceName: $t, configurationKeys: [retention.ms, max.message.bytes]}]
  remove the topic defaults:
    IncrementalAlterConfigs:
      resources:
        - resourceType: 4
          resourceName: ""
          configs:
            - {name: log.retention.ms, configOperation: 1, value: null}
            - {name: message.max.bytes, configOperation: 1, value: null}
  without topic defaults:
    DescribeConfigs:
      resources: [{resourceType: 4, resourceName: "", configurationKeys: [log.retention.ms, message.max.bytes]}]
