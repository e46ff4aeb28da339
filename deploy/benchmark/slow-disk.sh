#!/usr/bin/env bash
# Runs the benchmarks with the brokers on a disk with limited throughput, like a cloud volume without burst credit.
#   slow-disk.sh MB_PER_SECOND GB [OPTIONS OF run.sh]      slow-disk.sh 200 40 --scenarios large-1kb-12p
# The disk is a file of size GB in the system's temporary directory, and is deleted at the end.
# Requires Linux, root and cgroup v1.
set -euo pipefail

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
limit=/sys/fs/cgroup/blkio/blkio.throttle.write_bps_device

fail() {
  printf 'slow-disk: %s\n' "$*" >&2
  exit 2
}

[[ "${1:-}" =~ ^[1-9][0-9]*$ && "${2:-}" =~ ^[1-9][0-9]*$ ]] || fail "usage: slow-disk.sh MB_PER_SECOND GB [OPTIONS OF run.sh]"
[ "$(id -u)" = 0 ] || fail "only root can make a disk"
[ -w "$limit" ] || fail "$limit is not there: this needs the first version of control groups"
speed=$1 size=$2
shift 2

work=$(mktemp -d)
device=
number=
cleanup() {
  local status=$?
  trap - EXIT INT TERM
  [ -z "$number" ] || echo "$number 0" >"$limit"
  ! mountpoint -q "$work/disk" || umount "$work/disk"
  [ -z "$device" ] || losetup -d "$device"
  rm -rf "$work"
  exit "$status"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

fallocate -l "${size}G" "$work/image"
device=$(losetup --find --show --direct-io=on "$work/image")
mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$device"
mkdir "$work/disk"
mount "$device" "$work/disk"
number=$(cat "/sys/block/${device##*/}/dev")
echo "$number ${speed}000000" >"$limit"
"$here/run.sh" --work "$work/disk" "$@"
