- given: [topic, compacted]
  without permission:
    as: guest
    DeleteTopics: {timeoutMs: 30000, topicNames: [$t, $unknown], topics: [{name: $t}, {name: $unknown}]}
  by ID without permission:
    versions: 6+
    as: guest
    DeleteTopics: {timeoutMs: 30000, topics: [{topicId: $id}]}
  topic twice:
    DeleteTopics: {timeoutMs: 30000, topicNames: [$t, $t], topics: [{name: $t}, {name: $t}]}
  name and ID:
    versions: 6+
    DeleteTopics: {timeoutMs: 30000, topics: [{name: $t, topicId: $id}]}
  neither name nor ID:
    versions: 6+
    DeleteTopics: {timeoutMs: 30000, topics: [{}]}
  by name:
    DeleteTopics: {timeoutMs: 30000, topicNames: [$t], topics: [{name: $t}]}
  by ID:
    versions: 6+
    DeleteTopics: {timeoutMs: 30000, topics: [{topicId: $cid}]}
  look up the topics:
    Metadata: {topics: [{name: $t}, {name: $c}], allowAutoTopicCreation: false}
  unknown topic:
    DeleteTopics: {timeoutMs: 30000, topicNames: [$t], topics: [{name: $t}]}
  unknown ID:
    versions: 6+
    DeleteTopics: {timeoutMs: 30000, topics: [{topicId: $id}]}
  invalid name:
    DeleteTopics: {timeoutMs: 30000, topicNames: ["a b"], topics: [{name: "a b"}]}
