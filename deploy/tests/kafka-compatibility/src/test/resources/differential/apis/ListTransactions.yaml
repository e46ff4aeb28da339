- given: [topic, producer, transaction]
  all:
    ListTransactions: {}
  by state:
    ListTransactions: {stateFilters: [Ongoing, Dead, Unknown]}
  by another state:
    ListTransactions: {stateFilters: [Empty]}
  by producer ID:
    ListTransactions: {producerIdFilters: [$p]}
  by another producer ID:
    ListTransactions: {producerIdFilters: [$p+1]}
  by duration:
    versions: 1+
    ListTransactions: {durationFilter: 50000}
  by pattern:
    versions: 2+
    ListTransactions: {transactionalIdPattern: "x-.*"}
  by a pattern that matches only a part:
    versions: 2+
    ListTransactions: {transactionalIdPattern: x}
  invalid pattern:
    versions: 2+
    ListTransactions: {transactionalIdPattern: "("}
  without permission:
    as: guest
    ListTransactions: {}
