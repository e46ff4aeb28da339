- given: [topic, producer, transaction]
  without permission:
    as: guest
    WriteTxnMarkers:
      markers:
        - producerId: $p
          producerEpoch: 0
          transactionResult: false
          topics: [{name: $t, partitionIndexes: [0]}]
  unknown partition and topic:
    WriteTxnMarkers:
      markers:
        - producerId: $p
          producerEpoch: 0
          transactionResult: false
          topics: [{name: $t, partitionIndexes: [2]}, {name: $unknown, partitionIndexes: [0]}]
  abort:
    WriteTxnMarkers:
      markers:
        - producerId: $p
          producerEpoch: 0
          transactionResult: false
          topics: [{name: $t, partitionIndexes: [0]}]
  the ID after the abort:
    EndTxn: {transactionalId: $x, producerId: $p, producerEpoch: 0, committed: true}
- given: [topic, producer]
  abort without a transaction:
    WriteTxnMarkers:
      markers:
        - producerId: $p
          producerEpoch: 0
          transactionResult: false
          topics: [{name: $t, partitionIndexes: [0]}]
  commit:
    WriteTxnMarkers:
      markers:
        - producerId: $p
          producerEpoch: 0
          transactionResult: true
          topics: [{name: $t, partitionIndexes: [0]}]
