#!/usr/bin/env bash
# Runs a command with models of cloud volumes, and deletes them at the end.
#   volume.sh [OPTIONS] COMMAND…
#   --count N      volumes (1)
#   --size GB      of each; its image is a sparse file in the temporary directory (20)
#   --latency US   of an operation, in microseconds; concurrent operations overlap (1000)
#   --iops N       operations per second, each of at most 256 KiB; 0 for no limit (3000)
#   --rate MB      per second; 0 for no limit (125). Reads and writes share both limits
#   --memory MIB   a memory limit for each volume's processes, including their page cache (none)
#   --no-check     skips the measurement of the first volume, which takes 3 s
# The command finds volume N in $BED/N:
#   disk/          its ext4 file system, with a read-ahead of 128 KiB; other processes do not see the mount
#   stat           its counters: fields 1 and 5 are reads and writes, and fields 3 and 7 their sectors
#   run COMMAND…   executes a command under the memory limit, whose control group is memory/
#   bypass         while a file of this name exists, the volume has no latency and no limits
# Requires Linux, root, FUSE and a C compiler. --memory also requires Linux 6.2 and cgroup v1.
set -euo pipefail

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)

fail() {
  printf 'volume: %s\n' "$*" >&2
  exit 2
}

arguments=("$@")
count=1 size=20 latency=1000 iops=3000 rate=125 memory=0 check=yes
while [[ ${1:-} = -* ]]; do
  case $1 in
    --count | --size | --latency | --iops | --rate | --memory)
      [[ ${2:-} =~ ^(0|[1-9][0-9]*)$ ]] || fail "$1 needs a number"
      printf -v "${1#--}" %s "$2"
      shift ;;
    --no-check) check= ;;
    -h | --help) exec sed -n '/^set /q; s/^# //p' "${BASH_SOURCE[0]}" ;;
    *) fail "unknown option $1" ;;
  esac
  shift
done
[ $# -gt 0 ] || fail "usage: volume.sh [OPTIONS] COMMAND…"
((count > 0 && size > 0)) || fail "--count and --size must be at least 1"
[ "$(id -u)" = 0 ] || fail "only root can create a volume"
groups=/sys/fs/cgroup/memory$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)
[ "$memory" = 0 ] || [ -d "$groups" ] || fail "--memory needs the memory controller of cgroup v1"

# Otherwise any mount namespace that is created meanwhile would copy the mounts, and keep the devices busy.
[ "${BED_OWNER:-}" = $$ ] || BED_OWNER=$$ exec unshare --mount "$here/volume.sh" "${arguments[@]}"

BED=$(mktemp -d -t bed-XXXXXX)
export BED
child=

# Processes that were just killed may use a volume for some seconds.
retry() {
  for _ in {1..100}; do
    ! "$@" 2>/dev/null || return 0
    sleep 0.2
  done
  "$@"
}

remove() {
  local volume=$1 device
  touch "$volume/bypass"
  [ ! -e "$volume/memory" ] || xargs -r kill -KILL <"$volume/memory/cgroup.procs"
  ! mountpoint -q "$volume/disk" || retry umount "$volume/disk" || umount --lazy "$volume/disk"
  if device=$(readlink "$volume/device"); then
    losetup -d "$device"
    retry "$BED/volume" remove "${device#/dev/loop}"
  fi
  ! mountpoint -q "$volume/file" || umount --lazy "$volume/file"
  [ ! -e "$volume/memory" ] || retry rmdir "$(readlink "$volume/memory")"
}

cleanup() {
  local status=$? volume
  set +e
  trap '' INT TERM
  [ -z "$child" ] || { kill "$child" && wait "$child"; } 2>/dev/null
  for volume in "$BED"/[0-9]*; do [ ! -d "$volume" ] || remove "$volume"; done
  rm -rf --one-file-system "$BED"
  exit "$status"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

create() {
  local volume=$BED/$1 group=$groups/${BED##*/}-$1 number=$((1000 + RANDOM)) block
  mkdir -p "$volume/disk"
  touch "$volume/file"
  truncate -s "${size}G" "$volume/image"
  mkfs.ext4 -q -b 4096 -m 0 -E lazy_journal_init=1 "$volume/image"
  # A real volume does not wait for this machine's CPUs.
  nice -n -20 "$BED/volume" serve "$volume/image" "$volume/file" "$volume/bypass" "$latency" "$iops" "$rate"
  # A loop device keeps its settings for the next user, so create a new one.
  while [ -e "/dev/loop$number" ]; do number=$((number + 1)); done
  losetup --direct-io=on "/dev/loop$number" "$volume/file"
  ln -s "/dev/loop$number" "$volume/device"
  block=/sys/block/loop$number
  ln -s "$block/stat" "$volume/stat"
  echo none >"$block/queue/scheduler"
  echo 256 >"$block/queue/max_sectors_kb"
  # A completed write is durable, so a sync needs no flush.
  echo 'write through' >"$block/queue/write_cache"
  echo 128 >"$block/queue/read_ahead_kb"
  mount -o noatime,noinit_itable "/dev/loop$number" "$volume/disk"

  echo '#!/usr/bin/env bash' >"$volume/run"
  if [ "$memory" != 0 ]; then
    mkdir "$group"
    ln -s "$group" "$volume/memory"
    echo "${memory}M" >"$group/memory.limit_in_bytes"
    echo 0 >"$group/memory.swappiness"
    # Unlike a small machine, cgroup v1 lets dirty pages fill the memory. Apply the usual vm.dirty_ratio of 20%.
    echo 1 >"$block/bdi/strict_limit"
    echo $(((memory << 20) / 5)) >"$block/bdi/max_bytes"
    printf 'echo $$ >%q || exit\n' "$group/cgroup.procs" >>"$volume/run"
  fi
  echo 'exec "$@"' >>"$volume/run"
  chmod +x "$volume/run"
}

# near MEASURED MODEL: whether they differ by at most a fifth, or the model has no such limit.
near() { (($2 == 0 || ($1 * 5 >= $2 * 4 && $1 * 5 <= $2 * 6))); }

measure() {
  local file=$BED/1/disk/check figures micros operations megabytes warning=
  dd if=/dev/zero of="$file" bs=1M count=64 oflag=direct conv=fsync status=none
  figures=$(nice -n -20 "$BED/volume" check "$file")
  rm "$file"
  read -r micros operations megabytes <<<"$figures"
  near "$micros" "$latency" && near "$operations" "$iops" && near "$megabytes" "$rate" ||
    warning=' That is more than 20% off the model, because the machine was busy or its disk too slow.'
  printf 'With half reads and half writes, the volume measured %d.%02d ms per operation, %d operations/s and %d MB/s.%s\n' \
    $((micros / 1000)) $((micros % 1000 / 10)) "$operations" "$megabytes" "$warning" | tee "$BED/measured" >&2
}

cc -O2 -Wall -Wextra -pthread -o "$BED/volume" "$here/volume.c"
for ((i = 1; i <= count; i++)); do create "$i"; done
[ -z "$check" ] || measure

# In the background, so that a signal is handled at once.
"$@" <&0 &
child=$! status=0
wait "$child" || status=$?
child=
[ "$status" = 0 ] || exit "$status"
