- given: [topic]
  by name:
    Metadata: {topics: [{name: $t}], includeClusterAuthorizedOperations: true, includeTopicAuthorizedOperations: true}
  twice:
    Metadata: {topics: [{name: $t}, {name: $t}]}
  empty list:
    Metadata: {topics: []}
  all topics:
    versions: 1+
    Metadata: {topics: null}
  unknown topic:
    versions: 4+
    Metadata: {topics: [{name: $unknown}], allowAutoTopicCreation: false}
  invalid name:
    Metadata: {topics: [{name: "a b"}, {name: ""}, {name: ".."}]}
  invalid name without creation:
    versions: 4+
    Metadata: {topics: [{name: "a b"}], allowAutoTopicCreation: false}
  by ID:
    versions: 12+
    Metadata: {topics: [{name: null, topicId: $id}]}
  unknown ID:
    versions: 12+
    Metadata: {topics: [{name: null, topicId: AQEBAQEBAQEBAQEBAQEBAQ}]}
  automatic creation:
    Metadata: {topics: [{name: $new}]}
  after automatic creation:
    Metadata: {topics: [{name: $new}]}
    until: {"topics[new].errorCode": NONE}
  without permission:
    as: guest
    Metadata: {topics: [{name: $t}, {name: $unknown}], includeClusterAuthorizedOperations: true}
  by ID without permission:
    versions: 12+
    as: guest
    Metadata: {topics: [{name: null, topicId: $id}]}
  all topics without permission:
    versions: 1+
    as: guest
    Metadata: {topics: null}

- given: [describable]
  creation without permission:
    as: guest
    Metadata: {topics: [{name: $t}]}
