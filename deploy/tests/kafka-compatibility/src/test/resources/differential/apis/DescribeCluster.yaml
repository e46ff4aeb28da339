- describe:
    DescribeCluster: {includeFencedBrokers: true}
  with authorized operations:
    DescribeCluster: {includeClusterAuthorizedOperations: true}
  without permission:
    as: guest
    DescribeCluster: {includeClusterAuthorizedOperations: true}
  controllers:
    versions: 1+
    DescribeCluster: {endpointType: 2}
  unknown endpoint type:
    versions: 1+
    DescribeCluster: {endpointType: 9}
