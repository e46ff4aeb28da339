#!/usr/bin/env bash
# Runs the benchmarks with all brokers on one disk with limited throughput, like a cloud volume without burst credit.
#   slow-disk.sh MB_PER_SECOND GB [OPTIONS OF run.sh]      slow-disk.sh 200 40 --scenarios large-1kb-12p
# The disk is a file of size GB in the system's temporary directory, and is deleted at the end.
# Requires Linux, root, FUSE and a C compiler.
set -euo pipefail

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)

if ! [[ "${1:-}" =~ ^[1-9][0-9]*$ && "${2:-}" =~ ^[1-9][0-9]*$ ]]; then
  echo "slow-disk: usage: slow-disk.sh MB_PER_SECOND GB [OPTIONS OF run.sh]" >&2
  exit 2
fi

# shellcheck disable=SC2016 # volume.sh sets BED.
exec "$here/volume.sh" --latency 0 --iops 0 --rate "$1" --size "$2" \
  bash -c 'exec "$0" --work "$BED/1/disk" "$@"' "$here/run.sh" "${@:3}"
