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
  transactional ID:
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 0}
  without permission:
    as: guest
    InitProducerId: {transactionalId: null}
