# The numbers are the codes of Kafka's ResourceType, PatternType, AclOperation and AclPermissionType. 1 matches any.

- given: [acls]
  without permission:
    as: guest
    DeleteAcls:
      filters:
        - resourceTypeFilter: 1
          resourceNameFilter: null
          patternTypeFilter: 1
          hostFilter: null
          operation: 1
          permissionType: 1
          principalFilter: "User:$u"
  unknown codes:
    DeleteAcls: {filters: [{resourceTypeFilter: 0}]}
  no match:
    DeleteAcls:
      filters:
        - resourceTypeFilter: 3
          resourceNameFilter: null
          patternTypeFilter: 1
          hostFilter: null
          operation: 1
          permissionType: 1
          principalFilter: "User:$u"
  overlapping filters:
    DeleteAcls:
      filters:
        - resourceTypeFilter: 2
          resourceNameFilter: $t
          patternTypeFilter: 3
          hostFilter: null
          operation: 1
          permissionType: 1
          principalFilter: null
        - resourceTypeFilter: 1
          resourceNameFilter: null
          patternTypeFilter: 1
          hostFilter: null
          operation: 1
          permissionType: 1
          principalFilter: "User:$u"
  list the rest:
    DescribeAcls:
      resourceTypeFilter: 1
      resourceNameFilter: null
      patternTypeFilter: 1
      hostFilter: null
      operation: 1
      permissionType: 1
      principalFilter: "User:$u"
