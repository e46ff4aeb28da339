#!/usr/bin/env bash
# Follows the manual from the packages to a secured cluster, then adds a host and renews a certificate.
# Each machine is a network namespace with its own copy-on-write view of this machine's root file system. apt and the packages
# are real; sudo, scp and systemctl are the stand-ins in machine/. Requires root and Debian, and leaves nothing behind.
set -euo pipefail
# shellcheck source=deploy/tests/packages/checks.sh
source "$(dirname "${BASH_SOURCE[0]}")/checks.sh"

if [ $$ != 1 ] || [ -z "${MACHINES:-}" ]; then
  [ "$(id -u)" = 0 ] || fail "run this as root, because it creates namespaces and mounts"
  MACHINES=$(mktemp -d)
  trap 'rmdir "$MACHINES"' EXIT
  MACHINES=$MACHINES unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0"
  exit
fi

java=$(realpath "$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}java")")
hosts=(b1.example b2.example b3.example)
machines=(template workstation "${hosts[@]}" b4.example)
mount -t tmpfs tmpfs "$MACHINES"
mount -t tmpfs tmpfs /run
cd "$MACHINES"
trap '[ $? = 0 ] || tail -n 30 "$MACHINES"/*/fs/var/log/thalweg.log' EXIT
ip link add switch type bridge
ip link set switch up
for number in "${!machines[@]}"; do echo "10.77.0.$((number + 1)) ${machines[number]}"; done >addresses

boot() { # NAME [LAYER]
  local root=$1/fs address
  address=$(awk -v name="$1" '$2 == name { print $1 }' addresses)
  mkdir -p "$1"/{fs,changes,work}
  mount -t overlay overlay -o "lowerdir=${2:+$2:}/,upperdir=$1/changes,workdir=$1/work" "$root"
  mount -t proc proc "$root/proc"
  mount --rbind /dev "$root/dev"
  mount -t tmpfs tmpfs "$root/run"
  mount -t tmpfs -o mode=1777 tmpfs "$root/tmp"
  install -d -m 700 "$root/home/operator"
  install -m 755 -t "$root/usr/local/sbin" "$checkout"/deploy/tests/packages/machine/*
  ln -sf "$java" "$root/usr/bin/java"
  rm -rf "$root"/etc/{hosts,resolv.conf,apt/sources.list,apt/sources.list.d}
  { echo 127.0.0.1 localhost; cat addresses; } >"$root/etc/hosts"
  echo 'APT::Install-Recommends "false";' >"$root/etc/apt/apt.conf.d/99-test"
  ip netns add "$1"
  ip link add "port${address##*.}" master switch up type veth peer name eth0 netns "$1"
  ip -n "$1" address add "$address/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
}

# The operator has a strict umask, and a home directory that the broker's user cannot enter.
on() { # MACHINE COMMANDS
  timeout 300 nsenter --net="/run/netns/$1" unshare --uts chroot "$1/fs" env -i HOME=/home/operator THALWEG_AUTO_ARCHIVE=false \
    PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin bash -eo pipefail -c "hostname $1; umask 077; cd; $2" </dev/null
}

# Runs each line of a block on the machines that the preceding comment names.
follow() { # BLOCK [THE HOST THAT IT IS ABOUT]
  local line machine where=(workstation)
  while read -r line; do
    case $line in
      '# On your workstation:') where=(workstation) ;;
      '# On each host:') where=("${hosts[@]}") ;;
      '# On the new host:' | '# On that host:') where=("$2") ;;
      '#'*) fail "unknown place: $line" ;;
      *) for machine in "${where[@]}"; do step "$machine\$ $line"; on "$machine" "$line" || return; done ;;
    esac
  done <<<"$1"
}

start=$(documented install.md 'Start a cluster' 1)
[ "$(grep -vc '^#' <<<"$start")" = 5 ] || fail "install.md promises five commands"
[ "$(head -n 1 <<<"$start")" = '# On your workstation and on each host:' ] || fail "the first command is not for all machines"

step "the first command runs on a template, of which the workstation and the hosts are copies"
boot template
# This machine's Java need not come from a package, and the machines reach no repository.
on template "umask 022; mkdir -p /tmp/java/DEBIAN
  printf '%s\n' 'Package: local-java' 'Version: 25' 'Architecture: all' 'Maintainer: none' 'Description: the Java of this machine' \\
    'Provides: java-runtime-headless (= 25)' >/tmp/java/DEBIAN/control
  dpkg-deb --build /tmp/java && dpkg --install /tmp/java.deb"
cp "$(package 'thalweg_*_all.deb')" template/fs/home/operator
on template "$(sed -n 2p <<<"$start")"
umount --lazy template/fs
for machine in workstation "${hosts[@]}"; do boot "$machine" template/changes; done
boot b4.example
for machine in "${hosts[@]}" b4.example; do
  mount --bind --mkdir "$machine/fs/home/operator" "workstation/fs/run/homes/$machine"
done
follow "$(tail -n +3 <<<"$start")"

step "the cluster is healthy, secured and usable"
expect 0 '3 brokers active' on workstation 'thalweg cluster health --profile admin --strict'
expect 0 hello on workstation "$(documented install.md 'Start a cluster' 2)"
expect 0 '"mode":"enforce"' on workstation 'thalweg access status -o json'
expect 4 UNAUTHENTICATED on workstation 'thalweg topic list --profile none -b b1.example:7400 --tls-ca cluster/ca.crt'
expect 4 TLS on workstation 'thalweg topic list --profile none -b b1.example:7400'
expect 0 healthy on b2.example 'THALWEG_PROFILE=/etc/thalweg/admin.properties thalweg cluster health'
expect 0 'thalweg 600 thalweg 600 root 644 root 644 thalweg 700' on b3.example \
  'stat --printf "%U %a " /etc/thalweg/{broker.key,admin.secret,broker.crt,server.properties} /var/lib/thalweg'

step "a bundle does not install on the wrong host, over another cluster, or without privileges"
before=$(on b2.example 'sha256sum /etc/thalweg/*')
on workstation 'thalweg cluster init --dir other --save-as other b2.example unknown.example >/dev/null 2>&1
  scp cluster/b1.example.zip b2.example:b1.zip; scp other/b2.example.zip b2.example:other.zip
  scp other/unknown.example.zip b2.example:unknown.zip'
expect 4 'is for the host b1.example, but its address [10.77.0.3]' on b2.example 'sudo thalweg cluster install b1.zip --start'
expect 4 'does not resolve' on b2.example 'sudo thalweg cluster install unknown.zip'
expect 4 ALREADY_CONFIGURED on b2.example 'sudo thalweg cluster install other.zip --start'
expect 4 'with sudo' on b2.example 'install -o nobody bundle.zip /tmp; cd /tmp; sudo -u nobody thalweg cluster install bundle.zip'
expect 0 unchanged on b2.example 'sudo thalweg cluster install bundle.zip --start'
[ "$(on b2.example 'sha256sum /etc/thalweg/*')" = "$before" ] || fail "the files of b2.example have changed"

step "a fourth host joins from the archive, once its client port is free"
cp "$(package 'thalweg-[0-9]*.tar.gz')" b4.example/fs/home/operator
on b4.example "$(documented install.md 'The archive' 1)"
nsenter --net=/run/netns/b4.example socat TCP-LISTEN:7400 /dev/null &
join=$(documented scale.md 'Add brokers' 1)
expect 1 'PROBLEM  ports' follow "$join" b4.example
kill $!
follow "$(tail -n 2 <<<"$join")" b4.example
await 120 on workstation 'thalweg cluster health --strict | grep "4 brokers active"'

step "a running broker serves its renewed certificate"
certificate() { on workstation 'openssl s_client -connect b1.example:7400 -alpn h2 2>/dev/null | openssl x509 -noout -serial'; }
old=$(certificate)
follow "$(documented security.md Rotate 1)" b1.example
new=$(on b1.example 'openssl x509 -in /etc/thalweg/broker.crt -noout -serial')
[ "$new" != "$old" ] || fail "the certificate file is unchanged"
is_served() { [ "$(certificate)" = "$new" ]; }
await 60 is_served
expect 0 '4 brokers active' on workstation 'thalweg cluster health --strict'
step passed
