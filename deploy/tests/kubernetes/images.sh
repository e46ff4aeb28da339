# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Builds the images of kcat and of the releases, without a registry.

image_name() { tar -xOf "$1" manifest.json | sed -n 's/.*"RepoTags": *\[ *"\([^"]*\)".*/\1/p'; }

# node.sh changes HOME, so the run on the node inherits the user's cache directory.
export USER_CACHE_HOME=${USER_CACHE_HOME:-${XDG_CACHE_HOME:-$HOME/.cache}}

# Prints the directory in which deploy/compatibility.sh builds a release.
released() { XDG_CACHE_HOME=$USER_CACHE_HOME "$home/deploy/compatibility.sh" --directory "$1"; } # VERSION

build_kcat_image() { # FILE
  local root=$1.root programs library
  programs=("$(type -P kcat)" "$(type -P sleep)") && [ -n "${programs[0]}" ] || fail "kcat is not installed"
  mkdir -p "$root/bin"
  ln -s -t "$root/bin" "${programs[@]}"
  for library in $(ldd "${programs[@]}" | grep -o '/[^ ]*\.so[^ ]*' | sort -u); do
    mkdir -p "$root${library%/*}"
    ln -s "$library" "$root$library"
  done
  "$here/pack-image.sh" "$root" local/kcat:1 /bin/kcat "$1"
}

# Each release is packed by its own image script.
build_released_image() { # VERSION FILE
  local root=$2.root release java_home
  "$home/deploy/compatibility.sh" --build "$1"
  release=$(released "$1")
  mkdir "$root"
  cp -R "$release"/deploy/{bin,local,package} "$root"
  java_home=${JAVA_HOME:-$(dirname "$(realpath "$(command -v java)")")/..}
  "$root/package/image.sh" "$java_home" "$release"/*/cli/target/thalweg/lib "$1" 2000-01-01T00:00:00Z "$2" >/dev/null
}
