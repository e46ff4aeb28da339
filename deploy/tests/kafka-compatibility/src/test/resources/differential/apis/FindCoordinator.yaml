- given: [coordinator]
  group:
    FindCoordinator: {key: $g, coordinatorKeys: [$g, $other]}
  empty group name:
    FindCoordinator: {key: "", coordinatorKeys: [""]}
  no keys:
    versions: 4+
    FindCoordinator: {}
  transaction without permission:
    versions: 1+
    as: guest
    FindCoordinator: {keyType: 1, key: $x, coordinatorKeys: [$x]}
  malformed share key:
    versions: 1+
    FindCoordinator: {keyType: 2, key: $x, coordinatorKeys: [$x]}
  without permission:
    as: guest
    FindCoordinator: {key: $g, coordinatorKeys: [$g]}
- given: [producer]
  transactional ID:
    versions: 1+
    FindCoordinator: {keyType: 1, key: $x, coordinatorKeys: [$x, $other]}
