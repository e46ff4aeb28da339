# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks that the ACLs of roles are kept, and that a release with ACLs but without roles is not confused by them.

# The role sso:staff may read history and trimmed.
write_roles() {
  since 0.5.0 || return 0
  quietly old acl allow --role sso:staff --operation read --topic history
  quietly old acl allow --role sso:staff --operation read --topic trim --prefix
}

# The dumps compare the list of ACLs. This checks how the broker applies them.
check_roles() {
  since 0.5.0 || return 0
  quietly new acl test --role sso:staff read topic:history
  quietly new acl test --role sso:staff read topic:trimmed
  rejected refused acl test --role sso:staff read topic:accounts
  rejected refused acl test --role sso:other read topic:history
}

lacks_roles() { since 0.2.0 && ! old acl allow --help | grep -e --role >/dev/null; }

rejected() { # MESSAGE COMMAND...
  ! new "${@:2}" >"$tmp/out" 2>&1 || fail "this command succeeded: ${*:2}"
  grep -q "$1" "$tmp/out" || fail "'${*:2}' did not report '$1':" "$(cat "$tmp/out")"
}

check_user_acls() { same "ACLs of users" "$work/before/acls" <(old acl list --output json); }

# The role has the name of a user, whose ACLs must stay.
check_roles_are_rejected() {
  lacks_roles || return 0
  local message='roles require feature level 5'
  rejected "$message" acl allow --role ann --operation read --topic history
  rejected "$message" acl test ann read topic:history --role ann
  rejected RULE_NOT_FOUND acl remove --role ann --all
  say 'acls: [{user: cy, topic: t, deny: read}, {role: ann, topic: t, allow: read}]' >"$tmp/roles.yaml"
  rejected "$message" apply --yes -f "$tmp/roles.yaml"
  check_user_acls
}

# Runs on a cluster of this build.
check_release_ignores_roles() {
  lacks_roles || return 0
  quietly new acl allow --role sso:team --operation read --topic history
  check_user_acls
  since 0.3.0 || return 0
  if since 0.4.0; then
    quietly new topic create of-team --partitions 1
    quietly new backup create "$work/role-backups" --topic of-team
  fi
  say $'acls: []\n...' >"$tmp/roles.yaml"
  quietly old apply --yes --prune acls -f "$tmp/roles.yaml"
  equal "ACLs after the pruning" '[]' "$(old acl list --output json)"
  quietly new acl test --role sso:team read topic:history
  passed "the release neither lists nor prunes the ACLs of roles"
}

check_restore_without_roles() {
  [ -d "$work/role-backups" ] || return 0
  up old without-roles 1 --secure
  quietly old backup restore "$work/role-backups"
  check_user_acls
  quietly old acl remove ann --all
  quietly old topic delete of-team --yes
  quietly new backup restore "$work/role-backups"
  grep -q 'not copied: the ACLs of roles (1)' "$tmp/out" || fail "the restore omitted roles silently:" "$(cat "$tmp/out")"
  check_user_acls
  down
  passed "both builds restore a backup with roles into the release, with only the ACLs of users"
}
