#!/usr/bin/env bash
# Builds Jib's image for amd64 and arm64 from the jars of `mvn package -DskipTests -Pdist`, and prints its digest.
#   platforms.sh BASE@sha256:DIGEST DIRECTORY
# DIRECTORY becomes an OCI image layout. Jib alone would give both platforms the same jars, and could only upload the result.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
shopt -s inherit_errexit

fail() { echo "platforms.sh: $*" >&2 && exit 2; }

[ $# = 2 ] || fail "usage: platforms.sh BASE@sha256:DIGEST DIRECTORY"
base=$1 layout=$(realpath -m "$2")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=oci.sh
. deploy/package/oci.sh
target=$PWD/deploy/package/target

[[ $base =~ @sha256:[0-9a-f]{64}$ ]] || fail "the base '$base' is not pinned; append @sha256: and the digest of its index"
[ -f "$target/manual/bom.cdx.json" ] || fail "the packages are not built; run mvn package -DskipTests -Pdist"
[ ! -e "$layout" ] || [ -f "$layout/oci-layout" ] || fail "$layout exists, and is not an image; name another directory"
plain_http=false
[[ ! $base =~ ^127\.0\.0\.1:[0-9]+/ ]] || plain_http=true

work=$(mktemp -d "$target/platforms.XXXXXX")
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/layout" "${layout%/*}"

# Jib cannot set the owner of a directory. Adds a layer to the image of the layout, and prints the new descriptor.
add_data_directory() { # LAYOUT
  local manifest config layer
  mkdir -p "$work/var/lib/thalweg"
  tar -cf "$work/data.tar" -C "$work" --format=ustar --mtime=@0 --numeric-owner --owner=10001 --group=10001 --mode=00755 var/lib/thalweg
  layer=$(gzip -n <"$work/data.tar" | add_blob "$1" layer.v1.tar+gzip)
  manifest=$(blob "$1" "$(image_digest "$1")")
  config=$(jq -c --arg id "$(digest_of "$work/data.tar")" '.rootfs.diff_ids += [$id] | .history += [{created, comment: "data directory"}]' \
    "$(blob "$1" "$(jq -r .config.digest "$manifest")")" | add_blob "$1" config.v1+json)
  jq -c ".config = $config | .layers += [$layer]" "$manifest" | add_blob "$1" manifest.v1+json
}

manifests=()
for architecture in "${architectures[@]}"; do
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 deploy/package/StripNatives.java \
    "$target/linux-lib" "$work/$architecture" "glibc-$architecture"
  # Without -am: the module needs the others only for its tests, and Maven finds their jars only in a build that makes them.
  mvn -B -ntp -nsu -q -pl deploy/package jib:buildTar "-Dlinux.lib=$work/$architecture" \
    "-Dimage.base=$base" "-Djib.from.platforms=linux/$architecture" "-Djib.allowInsecureRegistries=$plain_http" \
    -Djib.container.format=OCI "-Djib.outputPaths.tar=$work/image.tar" -Djib.disableUpdateChecks=true \
    "-Djib.baseImageCache=$work/cache" "-Djib.applicationCache=$work/cache" >&2
  tar -xmf "$work/image.tar" -C "$work/layout"
  manifests+=("$(add_data_directory "$work/layout")")
done
write_index "$work/layout" "${manifests[@]}"

for architecture in "${architectures[@]}"; do
  [ "$(jq -r .architecture "$(blobs_of "$work/layout" "$architecture" .config)")" = "$architecture" ] ||
    fail "the base has no image for $architecture; use the digest of its index, not that of one platform"
done
rm -rf "$layout"
mv "$work/layout" "$layout"
image_digest "$layout"
