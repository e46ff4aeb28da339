- given: [coordinator, producer, writable]
  add:
    AddOffsetsToTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, groupId: $g}
  add again:
    AddOffsetsToTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, groupId: $g}
  unknown transactional ID:
    AddOffsetsToTxn: {transactionalId: $other, producerId: $p, producerEpoch: 0, groupId: $g}
  wrong producer ID:
    AddOffsetsToTxn: {transactionalId: $x, producerId: $p+1, producerEpoch: 0, groupId: $g}
  without permission on the group:
    as: guest
    AddOffsetsToTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, groupId: $g}
  without permission on the ID:
    as: guest
    AddOffsetsToTxn: {transactionalId: $other, producerId: $p, producerEpoch: 0, groupId: $g}
  take the ID over:
    InitProducerId: {transactionalId: $x, transactionTimeoutMs: 60000}
    until: {errorCode: NONE}
  old epoch:
    AddOffsetsToTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, groupId: $g}
