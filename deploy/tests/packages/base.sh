#!/usr/bin/env bash
# Builds a base image for amd64 and arm64 from the packages of Debian 13, for tests without a public registry, and prints its digest.
#   base.sh DIRECTORY
# DIRECTORY becomes an OCI image layout, unless it is one. The packages are only unpacked, so Java trusts no CA.
# Requires Debian and jq. The host's packages and package lists are not changed.
set -euo pipefail
shopt -s inherit_errexit
umask 022
# shellcheck source=deploy/package/oci.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../package/oci.sh"

layout=${1:?usage: base.sh DIRECTORY}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# shellcheck disable=SC2016  # a format for apt
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Identifier: Packages' | grep -m 1 '/debian/$')

unpack() { # ARCHITECTURE ROOT
  local state=$work/apt-$1 options package
  mkdir -p "$state"/{lists,archives}/partial "$2"/{dev,proc,sys}
  mkdir -m 1777 "$2/tmp"
  touch "$state/status"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >"$state/sources.list"
  options=(-qq -o "Dir::State=$state" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state"
    -o "Dir::Etc::SourceList=$state/sources.list" -o Dir::Etc::SourceParts=/dev/null
    -o "APT::Architecture=$1" -o "APT::Architectures=$1" -o "APT::Sandbox::User=$(id -un)")
  apt-get "${options[@]}" update
  apt-get "${options[@]}" install --download-only --no-install-recommends \
    base-files bash coreutils dash grep libc-bin libstdc++6 openjdk-25-jre-headless sed tar
  for package in "$state"/archives/*.deb; do dpkg-deb --extract "$package" "$2"; done
  rm -rf "$2"/usr/share/{info,locale,man}
}

# Prints the descriptor of the manifest.
add_image() { # ARCHITECTURE
  local layer config java=/usr/lib/jvm/java-25-openjdk-$1
  unpack "$1" "$work/$1" >&2
  tar -cf "$work/layer.tar" -C "$work/$1" --sort=name --mtime=@0 --numeric-owner --owner=0 --group=0 .
  layer=$(gzip -1n <"$work/layer.tar" | add_blob "$layout" layer.v1.tar+gzip)
  config=$(add_blob "$layout" config.v1+json <<END
{"os": "linux", "architecture": "$1", "config": {"Env": ["PATH=$java/bin:/usr/local/bin:/usr/bin:/bin", "JAVA_HOME=$java"]},
 "rootfs": {"type": "layers", "diff_ids": ["$(digest_of "$work/layer.tar")"]}}
END
  )
  add_blob "$layout" manifest.v1+json <<END
{"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", "config": $config, "layers": [$layer]}
END
}

if [ ! -s "$layout/index.json" ]; then
  manifests=()
  for architecture in "${architectures[@]}"; do manifests+=("$(add_image "$architecture")"); done
  write_index "$layout" "${manifests[@]}"
fi
image_digest "$layout"
