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
  [[ $(new cluster features --output json) = *'"finalised":'[123],* ]] || return 0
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
