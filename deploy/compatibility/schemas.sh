# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks the commands that read the schema registry before the upgrade, and the registry itself after it.

register_schema() {
  echo '{"type":"record","name":"Employee","fields":[{"name":"name","type":"string"}]}' |
    new schema register employees-value - --type avro
}

back_up_employees() { quietly new backup create "$work/schema-backups" --topic employees --without-access; }

check_backup_without_registry() {
  quietly old topic create employees --partitions 1
  since 0.2.0 || return 0
  back_up_employees
  quietly old backup verify "$work/schema-backups"
}

check_schemas_are_refused() {
  [ "$level" -lt 4 ] || return 0
  ! register_schema >"$tmp/out" 2>&1 || fail "a schema was registered before the feature level was raised"
  grep -q 'features --finalise' "$tmp/out" || fail "the refusal of a schema names no remedy:" "$(cat "$tmp/out")"
}

check_schemas() {
  quietly register_schema
  quietly new produce employees --value-format schema <<<'{"name":"Ann"}'
  equal "record with a schema" '{"name":"Ann"}' "$(new consume employees --until-end)"
  if since 0.2.0 && ! since 0.4.0; then
    back_up_employees
    ! old backup verify "$work/schema-backups" >"$tmp/out" 2>&1 || fail "the release ignores the schemas of a backup"
    grep -q 'version' "$tmp/out" || fail "the refusal of a backup with schemas names no cause:" "$(cat "$tmp/out")"
  fi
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
  since 0.4.0 || return 0
  old schema list --output json >"$directory/subjects"
  old schema list orders-value --deleted --output json >"$directory/versions"
  check_tiered "$build" old
}
