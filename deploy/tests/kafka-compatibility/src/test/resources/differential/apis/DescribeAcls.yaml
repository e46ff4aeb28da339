# The numbers are the codes of Kafka's ResourceType, PatternType, AclOperation and AclPermissionType. 1 matches any.

- given: [acls]
  by user:
    DescribeAcls:
      resourceTypeFilter: 1
      resourceNameFilter: null
      patternTypeFilter: 1
      hostFilter: null
      operation: 1
      permissionType: 1
      principalFilter: "User:$u"
  literal name:
    DescribeAcls:
      resourceTypeFilter: 2
      resourceNameFilter: $t
      patternTypeFilter: 3
      hostFilter: null
      operation: 1
      permissionType: 1
      principalFilter: null
  matching name:
    DescribeAcls:
      resourceTypeFilter: 2
      resourceNameFilter: $t-more
      patternTypeFilter: 2
      hostFilter: null
      operation: 1
      permissionType: 1
      principalFilter: "User:$u"
  no match:
    DescribeAcls:
      resourceTypeFilter: 3
      resourceNameFilter: null
      patternTypeFilter: 1
      hostFilter: null
      operation: 1
      permissionType: 1
      principalFilter: "User:$u"
  unknown resource type:
    DescribeAcls:
      resourceTypeFilter: 0
      resourceNameFilter: null
      patternTypeFilter: 1
      hostFilter: null
      operation: 1
      permissionType: 1
      principalFilter: "User:$u"
  without permission:
    as: guest
    DescribeAcls:
      resourceTypeFilter: 1
      resourceNameFilter: null
      patternTypeFilter: 1
      hostFilter: null
      operation: 1
      permissionType: 1
      principalFilter: "User:$u"
