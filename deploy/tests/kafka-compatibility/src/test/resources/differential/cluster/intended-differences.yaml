# The differences that appear only with several brokers. Those of ../intended-differences.yaml apply too.

- reason: Any running broker can act as the controller for clients. Kafka names a random one.
  differences:
    - "* | controllerId: # -> #"

- reason: A leader epoch is the index of the election in the metadata log. Clients only compare epochs.
  differences:
    - "* | *.leaderEpoch: # -> #"

- reason: Thalweg reports an epoch only with a leader. Clients ignore a hint without a leader.
  differences:
    - "* an offline partition | *.currentLeader.leaderEpoch: # -> -1"

- reason: A follower serves only consumers of its rack. No leader sends others to it, so their metadata is stale.
  differences:
    - "Fetch v# | read at a follower without a rack | *.errorCode: NONE -> NOT_LEADER_OR_FOLLOWER"
    - "Fetch v# | read at a follower without a rack | nodeEndpoints[1]: absent -> present"

- reason: A replica reports its log start with every error. Clients use it only with sequence errors.
  differences:
    - "Produce v# | write at * | *.logStartOffset: -1 -> 0"

- reason: Thalweg names the cause and the leader, as both systems do for ShareFetch.
  differences:
    - "ShareAcknowledge v# | * at a follower | *.errorCode: UNKNOWN_TOPIC_OR_PARTITION -> NOT_LEADER_OR_FOLLOWER"
    - "ShareAcknowledge v# | * at a follower | nodeEndpoints[1]: absent -> present"

- reason: Every broker forwards the administration of a share group to its coordinator, which saves the client a retry.
  differences:
    - "ShareGroupDescribe v# | describe at another broker | groups[g].errorCode: NOT_COORDINATOR -> NONE"
    - "DescribeShareGroupOffsets v# | * at another broker | groups[g].errorCode: NOT_COORDINATOR -> NONE"
    - "AlterShareGroupOffsets v# | * at another broker | errorCode: NOT_COORDINATOR -> NON_EMPTY_GROUP"
    - "DeleteShareGroupOffsets v# | * at another broker | errorCode: NOT_COORDINATOR -> NON_EMPTY_GROUP"

- reason: Both systems limit the default to the number of replicas. Thalweg reports the value that is in effect.
  differences:
    - "CreateTopics v# | create a topic with one replica | *.configs[min.insync.replicas].value: 2 -> 1"

- reason: In version 0, Kafka hides the replicas of dead brokers from clients before 0.10, which Thalweg does not serve.
  differences:
    - "Metadata v0 | offline partition | topics[one].partitions[0].replicaNodes: [] -> [3]"

- reason: A new replica on a dead broker cannot catch up. Kafka accepts the reassignment, which then waits.
  differences:
    - "AlterPartitionReassignments v# | move to the dead broker | *.errorCode: NONE -> INVALID_REPLICA_ASSIGNMENT"
