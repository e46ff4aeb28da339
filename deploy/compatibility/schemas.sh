# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Writes schemas with the release, and checks the registry after the upgrade.

register_schema() {
  echo '{"type":"record","name":"Employee","fields":[{"name":"name","type":"string"}]}' |
    new schema register employees-value - --type avro
}

# The command line of this build works with brokers of the release.
check_backup_of_release() {
  quietly old topic create employees --partitions 1
  quietly new backup create "$work/schema-backups" --topic employees --without-access
  quietly old backup verify "$work/schema-backups"
}

check_schemas() {
  quietly register_schema
  quietly new produce employees --value-format schema <<<'{"name":"Ann"}'
  equal "record with a schema" '{"name":"Ann"}' "$(new consume employees --until-end)"
  passed "the upgraded cluster registers a schema, and decodes a record with it"
}

# Subject orders-value: a soft-deleted version, a version with a reference, and its own compatibility level.
write_schemas() {
  quietly old schema register money - --type protobuf <<<'syntax = "proto3"; message Money { int64 cents = 1; }'
  quietly old schema register orders-value - --type protobuf <<<'syntax = "proto3"; message Order {}'
  quietly old schema register orders-value - --type protobuf --reference money.proto=money:1 \
    <<<'syntax = "proto3"; import "money.proto"; message Order { Money price = 1; }'
  quietly old schema delete orders-value:1
  quietly old schema config orders-value --compatibility full
  quietly old schema register events-value - --type json <<<'{"type":"object"}'
}

dump_schemas() {
  old schema list --output json >"$directory/subjects"
  old schema list orders-value --deleted --output json >"$directory/versions"
  check_tiered "$build" old
}
