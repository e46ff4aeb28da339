#!/usr/bin/env bash
# Becomes the first process of a container. The root is read-only and has this machine's programs as its base image.
#   container.sh EMPTY_FOLDER UID:GID [SOURCE TARGET ro|rw]... -- [NAME=VALUE]... PROGRAM [ARGUMENT]...
set -euo pipefail
[ $$ -eq 1 ] || { echo "container.sh runs only under: unshare --mount --uts --pid --fork" >&2; exit 1; }
root=$1 user=$2
shift 2

share() {
  mkdir -p "$root$2"
  mount --bind -o "$3" "$1" "$root$2"
}

mount -t tmpfs -o mode=755 root "$root"
mkdir "$root"/{dev,etc,proc}
for folder in /usr /bin /lib /lib64 /etc/alternatives /etc/java* /etc/ssl/certs; do
  [ ! -d "$folder" ] || share "$folder" "$folder" ro
done
for device in /dev/{null,zero,random,urandom}; do
  touch "$root$device"
  mount --bind "$device" "$root$device"
done
mount -t proc proc "$root/proc"
ln -s /proc/self/fd "$root/dev/fd"

# A link, so that the file can be replaced at once. No name server is ever asked.
ln -s names/hosts "$root/etc/hosts"
echo 'hosts: files' >"$root/etc/nsswitch.conf"
echo 'multi on' >"$root/etc/host.conf"
hostname localhost

while [ "$1" != -- ]; do
  share "$1" "$2" "$3"
  shift 3
done
shift
mount -o remount,bind,ro "$root"
exec chroot --userspec="$user" --groups= "$root" /usr/bin/env -i "$@"
