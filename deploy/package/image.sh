#!/usr/bin/env bash
# A step of `mvn -Pdist package`: makes a container image without a registry or an engine, in the format of `docker save`.
# Its base is the Java, the C library and a few programs of this machine. The rest is as in Jib's image (see pom.xml).
#   image.sh JAVA_HOME JARS VERSION TIME FILE [MANUAL]
set -euo pipefail
umask 022
export LC_ALL=C

jars=$2 version=$3 time=$4 file=$5 manual=${6:-}
java_home=$(cd -P "$1" && pwd)
deploy=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
# For the launcher, for `kubectl cp`, and to look at a volume.
programs=(bash cat df dirname du env grep head ls mkdir mv nproc readlink rm sed sleep tail tar)

skip() {
  echo "No image is made, because $1. Jib makes one on any machine: docs/operations/install.md#the-image"
  exit 0
}

rm -f "$file"
case $(uname -sm) in
  'Linux x86_64') architecture=amd64 ;;
  'Linux aarch64') architecture=arm64 ;;
  *) skip "this is not Linux on x86-64 or ARM64" ;;
esac
for program in "${programs[@]}" find ldd sha256sum; do
  type -P "$program" >/dev/null || skip "$program is not installed"
done
[[ $(tar --help 2>&1) == *--sort=* ]] || skip "tar is not GNU tar 1.28 or newer"

libraries_of() { ldd "$@" 2>/dev/null | sed -n 's|^\t\(.* => \)\{0,1\}\(/.*\) (0x.*|\2|p' | sort -u; }

libc=$(libraries_of "$java_home/bin/java" | grep '/libc\.so\.6$') || skip "Java does not run on the GNU C library"
[ -e "${libc%/*}/libstdc++.so.6" ] || skip "${libc%/*} has no libstdc++, which RocksDB needs"
paths=()
for program in "${programs[@]}"; do
  paths+=("$(type -P "$program")")
done
needed=$(libraries_of "${paths[@]}" "$java_home"/{bin/java,lib/server/libjvm.so,lib/lib{java,net,nio,zip}.so}) ||
  skip "one of Java and ${programs[*]} is no dynamically linked program"

work=$(mktemp -d "$file.XXXXXX")
trap 'rm -rf "$work"' EXIT

# put FOLDER FILE...: as links, which tar follows.
put() {
  mkdir -p "$work/rootfs$1"
  ln -sf -t "$work/rootfs$1" "${@:2}"
}

put_system() {
  local each
  put /usr/bin "${paths[@]}"
  put /bin "${paths[0]}"
  ln -s bash "$work/rootfs/bin/sh"
  while read -r each; do
    [[ $each == "$java_home"/* ]] || put "${each%/*}" "$each"
  done <<<"$needed"
  # What native code in the jars links to, and what the C library loads for names and UTF-8.
  for each in "${libc%/*}"/lib{stdc++,gcc_s,m,dl,rt,pthread,crypt,resolv,nss_dns,nss_files}.so.? /usr/lib/locale/C.*; do
    [ ! -e "$each" ] || put "${each%/*}" "$each"
  done
  mkdir "$work"/rootfs/{dev,etc,proc,sys}
  printf '%s\n' root:x:0:0::/:/bin/bash thalweg:x:10001:10001::/tmp:/bin/bash >"$work/rootfs/etc/passwd"
  printf '%s\n' root:x:0: thalweg:x:10001: >"$work/rootfs/etc/group"
  echo 'hosts: files dns' >"$work/rootfs/etc/nsswitch.conf"
}

put_java() {
  local folder
  put /opt/java "$java_home/release"
  # File by file: distributions leave links to packages that are not installed.
  while read -r folder; do
    mkdir -p "$work/rootfs/opt/java/$folder"
    find -L "$java_home/$folder" -maxdepth 1 -type f -readable ! -name src.zip ! -name ct.sym ! -name classes.jsa \
      ! -name 'classes_nocoops*.jsa' ! -name '*.password' -exec ln -s -t "$work/rootfs/opt/java/$folder" {} +
  done < <(cd "$java_home" && find -L bin conf legal lib -type d -readable 2>/dev/null)
}

put_thalweg() {
  "$java_home/bin/java" -XX:TieredStopAtLevel=1 "$deploy/package/StripNatives.java" "$jars" "$work/libs" "glibc-$architecture"
  put /app/libs "$work"/libs/*.jar
  put /opt/thalweg/deploy "$deploy/bin" "$deploy/local"
  [ -z "$manual" ] || put /usr/share/doc/thalweg "$manual"/{LICENSE,THIRD-PARTY.txt,bom.cdx.json}
  install -D "$deploy/package/image/thalweg" "$work/rootfs/usr/local/bin/thalweg"
}

# The same files give the same bytes.
archive() {
  tar --format=gnu --sort=name --dereference --hard-dereference --blocking-factor=256 --mtime="$time" \
    --numeric-owner --owner=0 --group=0 --mode=u=rwX,go=rX "$@"
}

layer() {
  (cd "$work/rootfs" && archive --create --file "$work/$1.tar" -- *)
  rm -r "$work/rootfs"
}

# OpenSSL is faster.
digest() { { openssl sha256 -r <"$work/$1" 2>/dev/null || sha256sum <"$work/$1"; } | sed 's/ .*//'; }

put_system
put_java
layer base
mkdir -p "$work"/{tmp,var/lib/thalweg}
archive --append --file "$work/base.tar" -C "$work" --no-recursion var var/lib
archive --append --file "$work/base.tar" -C "$work" --owner=10001 --group=10001 var/lib/thalweg
archive --append --file "$work/base.tar" -C "$work" --mode=1777 tmp
put_thalweg
layer thalweg

cat >"$work/config.json" <<END
{
  "created": "$time",
  "os": "linux",
  "architecture": "$architecture",
  "config": {
    "Entrypoint": ["/opt/thalweg/deploy/bin/thalweg"],
    "User": "10001:10001",
    "WorkingDir": "/opt/thalweg",
    "Env": ["PATH=/opt/java/bin:/usr/local/bin:/usr/bin:/bin", "JAVA_HOME=/opt/java", "THALWEG_CLASSPATH=/app/libs/*",
      "THALWEG_CONTAINER=true"],
    "ExposedPorts": {"7400/tcp": {}, "7401/tcp": {}, "7402/tcp": {}, "7480/tcp": {}, "8081/tcp": {}, "8082/tcp": {}, "9092/tcp": {}},
    "Volumes": {"/var/lib/thalweg": {}},
    "Labels": {"org.opencontainers.image.title": "Thalweg", "org.opencontainers.image.version": "$version"}
  },
  "rootfs": {
    "type": "layers",
    "diff_ids": ["sha256:$(digest base.tar)", "sha256:$(digest thalweg.tar)"]
  }
}
END
cat >"$work/manifest.json" <<END
[{"Config": "config.json", "RepoTags": ["thalweg/thalweg:$version"], "Layers": ["base.tar", "thalweg.tar"]}]
END
archive --create --file "$work/image" -C "$work" manifest.json config.json base.tar thalweg.tar
mv "$work/image" "$file"
echo "Built the image thalweg/thalweg:$version: $file"
