# Match types: 0 is an exact name, 1 the default entity, 2 any name.

- set a quota:
    AlterClientQuotas:
      {entries: [{entity: [{entityType: user, entityName: $u}], ops: [{key: producer_byte_rate, value: 1000000}]}]}
  exact name:
    DescribeClientQuotas: {components: [{entityType: user, match: $u}], strict: true}
  default user:
    DescribeClientQuotas: {components: [{entityType: user, matchType: 1, match: null}]}
  any user:
    DescribeClientQuotas: {components: [{entityType: user, matchType: 2, match: null}]}
  no filter:
    DescribeClientQuotas: {}
  no filter and strict:
    DescribeClientQuotas: {strict: true}
  client ID:
    DescribeClientQuotas: {components: [{entityType: client-id, match: $x}]}
  unknown entity type:
    DescribeClientQuotas: {components: [{entityType: color, match: $x}]}
  entity type twice:
    DescribeClientQuotas: {components: [{entityType: user, match: $u}, {entityType: user, match: $u}]}
  exact match without a name:
    DescribeClientQuotas: {components: [{entityType: user, match: null}]}
  unknown match type:
    DescribeClientQuotas: {components: [{entityType: user, matchType: 9, match: null}]}
  without permission:
    as: guest
    DescribeClientQuotas: {}
