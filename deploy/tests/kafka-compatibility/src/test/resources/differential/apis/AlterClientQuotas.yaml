- set:
    AlterClientQuotas:
      entries:
        - entity: [{entityType: user, entityName: $u}]
          ops: [{key: producer_byte_rate, value: 1000000}, {key: consumer_byte_rate, value: 2000000}]
  remove:
    AlterClientQuotas:
      {entries: [{entity: [{entityType: user, entityName: $u}], ops: [{key: producer_byte_rate, remove: true}]}]}
  validate only:
    AlterClientQuotas:
      validateOnly: true
      entries: [{entity: [{entityType: user, entityName: $u}], ops: [{key: producer_byte_rate, value: 5000000}]}]
  unknown key:
    AlterClientQuotas: {entries: [{entity: [{entityType: user, entityName: $u}], ops: [{key: color, value: 1}]}]}
  negative rate:
    AlterClientQuotas:
      {entries: [{entity: [{entityType: user, entityName: $u}], ops: [{key: producer_byte_rate, value: -1}]}]}
  fractional rate:
    AlterClientQuotas:
      {entries: [{entity: [{entityType: user, entityName: $u}], ops: [{key: producer_byte_rate, value: 1000000.5}]}]}
  key twice:
    AlterClientQuotas:
      entries:
        - entity: [{entityType: user, entityName: $v}]
          ops: [{key: producer_byte_rate, value: 1000000}, {key: producer_byte_rate, value: 2000000}]
  request percentage:
    AlterClientQuotas:
      {entries: [{entity: [{entityType: user, entityName: $w}], ops: [{key: request_percentage, value: 50}]}]}
  client ID:
    AlterClientQuotas:
      {entries: [{entity: [{entityType: client-id, entityName: $x}], ops: [{key: producer_byte_rate, value: 1000000}]}]}
  unknown entity type:
    AlterClientQuotas:
      {entries: [{entity: [{entityType: color, entityName: $x}], ops: [{key: producer_byte_rate, value: 1000000}]}]}
  empty name:
    AlterClientQuotas:
      {entries: [{entity: [{entityType: user, entityName: ""}], ops: [{key: producer_byte_rate, value: 1000000}]}]}
  without permission:
    as: guest
    AlterClientQuotas:
      entries: [{entity: [{entityType: user, entityName: $u}], ops: [{key: producer_byte_rate, value: 1}]}]
  describe the quota:
    DescribeClientQuotas: {components: [{entityType: user, match: $u}]}
