# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Checks that the ACLs of roles are kept.

# The role sso:staff may read history and trimmed.
write_roles() {
  quietly old acl allow --role sso:staff --operation read --topic history
  quietly old acl allow --role sso:staff --operation read --topic trim --prefix
}

# The dumps compare the list of ACLs. This checks how the broker applies them.
check_roles() {
  quietly new acl test --role sso:staff read topic:history
  quietly new acl test --role sso:staff read topic:trimmed
  rejected refused acl test --role sso:staff read topic:accounts
  rejected refused acl test --role sso:other read topic:history
}

rejected() { # MESSAGE COMMAND...
  ! new "${@:2}" >"$tmp/out" 2>&1 || fail "this command succeeded: ${*:2}"
  grep -q "$1" "$tmp/out" || fail "'${*:2}' did not report '$1':" "$(cat "$tmp/out")"
}
