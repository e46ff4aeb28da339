# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Fills a cluster of the release with every kind of data that it can store.

codecs=(none lz4 zstd gzip snappy)

# A fixture has fewer records.
sample_size=20000

# Prints sample_size lines KEY=VALUE with 97 keys.
sample_records() { # LABEL
  awk -v label="$1" -v size="$sample_size" 'BEGIN { for (i = 0; i < size; i++) print "k" i % 97 "=" label " " i " " i * 7919 }'
}

# Prints all records of a topic, in an order that does not depend on which partition responded first.
records() { # BUILD TOPIC
  "$1" consume "$2" --until-end --format '%p %o %T %k=%v%n' | LC_ALL=C sort -k1,1n -k2,2n
}

# Prints the values of a topic on one line.
values() { "$1" consume "$2" --until-end | paste -sd' ' -; } # BUILD TOPIC

# Topic history: the sample records in every codec, of which the group readers has read 70%.
write_history() {
  local codec
  quietly old topic create history --partitions 3 --config retention.ms=30d
  for codec in "${codecs[@]}"; do
    sample_records "$codec" | quietly old produce history --key-separator = --compression "$codec"
  done
  quietly old consume history --group readers --max $((sample_size * 7 / 2))
}

# Topic accounts: compacted, with a tombstone. The broker cleans it while the other data are written.
write_accounts() {
  quietly old topic create accounts --config cleanup.policy=compact --config max.compaction.lag.ms=1s
  { sample_records first; say k0=NULL; } | quietly old produce accounts --key-separator = --null-marker NULL
}

accounts_are_cleaned() { # BUILD
  records "$1" accounts >"$work/accounts" && [ "$(wc -l <"$work/accounts")" -eq 97 ]
}

# Adds ten updates behind the cleaned part of accounts. The lag keeps the broker from cleaning them.
update_accounts() {
  await "the release has compacted the topic accounts" accounts_are_cleaned old
  quietly old topic alter accounts --reset max.compaction.lag.ms --config min.compaction.lag.ms=1h
  printf 'k%d=second\n' {1..10} | quietly old produce accounts --key-separator =
}

# Topic trimmed: begins at offset 600, in the middle of a batch.
write_trimmed() {
  quietly old topic create trimmed
  seq 1000 | quietly old produce trimmed
  quietly old topic trim trimmed --before 600 --yes
}

# ann has a password, and may use every topic but accounts. shop has a token and a quota, and may only read trimmed.
write_access() {
  say "a password for the compatibility checks" >"$work/ann.password"
  quietly old user create ann --new-password-file "$work/ann.password"
  quietly old acl allow ann --producer --consumer --topic '*' --group '*'
  quietly old acl deny ann --operation read --topic accounts
  quietly old user create shop
  quietly old token create shop --file "$work/shop.token"
  quietly old acl allow shop --operation read,describe --topic trim --prefix
  quietly old quota set shop --produce 5MiB --connections 20
}

read_as_kafka_group() { kafka_as_ann -G kafka-readers -X auto.offset.reset=earliest -e of-kafka; }

# Topic of-kafka: the numbers to 2000 in Kafka's record format. The Kafka group kafka-readers has read the first 1000.
write_kafka_group() {
  seq 1000 | quietly kafka_as_ann -P -t of-kafka -p 0 -z lz4 -X enable.idempotence=true
  read_as_kafka_group >"$tmp/got"
  same "records of a new Kafka group" <(seq 1000) "$tmp/got"
  seq 1001 2000 | quietly kafka_as_ann -P -t of-kafka -p 0 -z zstd
}

# Topic __stamped has an unusual name and settings. ann gets ACLs for transactions and the settings of queues.
write_stamped_and_transactions() {
  quietly old topic create __stamped --config message.timestamp.type=LogAppendTime --config compression.type=zstd
  seq 1000 | quietly old produce __stamped
  quietly old acl allow ann --operation write --transactional-id kafka --prefix
  quietly old acl allow ann --operation alter-configs --group ordered
  write_ended_transactions
}

write_indexed() {
  quietly old topic create indexed --partitions 2 --config key.index=true
  sample_records indexed | quietly old produce indexed --key-separator =
}

write_compacted_topic() {
  write_accounts
  update_accounts
}

write_access_and_kafka_group() {
  write_access
  if has_kcat; then write_kafka_group; fi
}

# Sets topics and groups to the names of what was written.
write_sample_data() { # FUNCTION_THAT_WRITES_THE_TIER
  topics=(history accounts trimmed __stamped ended dead-jobs indexed)
  groups=(readers ended)
  if has_kcat; then
    topics+=(of-kafka)
    groups+=(kafka-readers)
  fi
  together write_trimmed write_history write_compacted_topic write_access_and_kafka_group
  together write_stamped_and_transactions write_queues
  together "$1" write_schemas write_roles write_indexed
  quietly old quota set --client-id importer --produce 5MiB
  quietly old topic defaults --config max.message.bytes=2000000
}
