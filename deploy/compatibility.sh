#!/usr/bin/env bash
# Checks on real processes that what works with the latest release also works with this build. See docs/compatibility.md.
#
#   compatibility.sh [--build | --prepare | --directory | --fixture] [--quick] [--without-api] [RELEASE]
#
# RELEASE is the last version in compatibility/releases.txt, which is the default, or a later commit.
# It is built from git once, into ${XDG_CACHE_HOME:-~/.cache}/thalweg; --build does only that. --prepare also
# makes its class archive and downloads japicmp. --directory only prints where the build is kept. Runs may overlap.
# --fixture only lets the release write compatibility/fixtures/RELEASE.zip, which ReleasedDataIT reads.
# --quick omits the standby, and further checks of guarantees that the other checks cover.
# --without-api omits the checks of programs that replace the released Java libraries with those of this build.
# The exit code is 0 only if every check passes. With CI=true, a check that cannot run is a failure.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail

home=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

. "$home/deploy/compatibility/assertions.sh"
. "$home/deploy/compatibility/cache.sh"
. "$home/deploy/compatibility/releases.sh"
. "$home/deploy/compatibility/builds.sh"
. "$home/deploy/compatibility/commands.sh"
. "$home/deploy/compatibility/clusters.sh"
. "$home/deploy/compatibility/kcat.sh"
. "$home/deploy/compatibility/applications.sh"
. "$home/deploy/compatibility/artifacts.sh"
. "$home/deploy/compatibility/sample-data.sh"
. "$home/deploy/compatibility/stored-data.sh"
. "$home/deploy/compatibility/roles.sh"
. "$home/deploy/compatibility/rolling-upgrade.sh"
. "$home/deploy/compatibility/command-line.sh"
. "$home/deploy/compatibility/transactions.sh"
. "$home/deploy/compatibility/queues.sh"
. "$home/deploy/compatibility/http-records.sh"
. "$home/deploy/compatibility/tiering.sh"
. "$home/deploy/compatibility/schemas.sh"
. "$home/deploy/compatibility/rollback.sh"
. "$home/deploy/compatibility/continuous-backup.sh"
. "$home/deploy/compatibility/standby.sh"
. "$home/deploy/compatibility/finalized.sh"
. "$home/deploy/compatibility/fixture.sh"

check_release() {
  locked checkout build_checkout
  compile_tools "$home" "$home"/deploy/compatibility/*.java
  [ -z "$with_api" ] || check_artifacts
  compile_applications
  start_command_server old "$released"
  start_command_server new "$home"
  check_stored_data
  check_rolling_upgrade
  stop_command_servers
  say "compatible with $release, checked in $SECONDS s"
}

prepare=
fixture=
quick=
with_api=yes
while [[ ${1:-} = -* ]]; do
  case $1 in
    --build | --prepare | --directory) prepare=$1 ;;
    --fixture) fixture=yes with_api= ;;
    --quick) quick=yes ;;
    --without-api) with_api= ;;
    *) fail "unknown option $1" "the options are listed at the top of $0" ;;
  esac
  shift
done
[ $# -le 1 ] || fail "only one release can be checked" "the latest release is $(latest_release)"
select_release "${1:-$(latest_release)}"

if [ "$prepare" = --directory ]; then
  say "$released"
  exit
fi

open_cache
# The directory for clusters and results, and the directory for files that only the current step needs.
work=$(mktemp -d)
tmp=$work
cleanup() {
  local status=$?
  trap - EXIT INT TERM
  stop_command_servers
  stop_everything "$status"
  rm -rf "$work" ${fixture_bucket:+"$fixture_bucket"}
  exit "$status"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

[ -n "$prepare" ] || find_kcat
locked "$commit" build_release
[ "$prepare" != --build ] || exit 0
locked "$commit" archive_release_classes
[ -z "$with_api" ] || locked japicmp fetch_japicmp
[ -z "$prepare" ] || exit 0
if [ -n "$fixture" ]; then write_fixture; else check_release; fi
