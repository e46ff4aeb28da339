- new producer:
    InitProducerId: {transactionalId: null}
    until: {errorCode: NONE}
    save: {p: producerId}
  existing producer:
    versions: 3+
    InitProducerId: {transactionalId: null, producerId: $p, producerEpoch: 0}
  producer ID without an epoch:
    versions: 3+
    InitProducerId: {transactionalId: null, producerId: $p}
  empty transactional ID:
    InitProducerId: {transactionalId: "", transactionTimeoutMs: 60000}
  without permission:
    as: guest
    InitProducerId: {transactionalId: null}
- given: [producer]
  second producer of an ID:
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000}
  continue with the current epoch:
    versions: 3+
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000, producerId: $p, producerEpoch: 1}
  continue again:
    versions: 3+
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000, producerId: $p, producerEpoch: 1}
  continue with an old epoch:
    versions: 3+
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000, producerId: $p, producerEpoch: 0}
  continue without an epoch:
    versions: 3+
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000, producerId: $p}
  timeout of a day:
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 86400000}
  without permission on the ID:
    as: guest
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000}
  timeout of 0:
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 0}
