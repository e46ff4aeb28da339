# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Builds a release from git, and this checkout if it has not been built.

# Prints the path of a module within a tree. In 0.6.0, the command line and the test kit are below client-sdk.
module_path() { # TREE MODULE
  local parent
  for parent in deploy broker-node; do
    [ ! -f "$1/$parent/$2/pom.xml" ] || { say "$parent/$2"; return; }
  done
  say "client-sdk/$2"
}

# Prints the directory with the jars of the distribution.
lib_of() { say "$1/$(module_path "$1" cli)/target/thalweg/lib"; } # TREE

# Prints the JVM option that the class archive of a source tree needs.
headers_of() { grep -m1 -o -e -XX:+UseCompactObjectHeaders "$1/deploy/bin/thalweg" || say -XX:-UseCompactObjectHeaders; } # TREE

# Prints the published modules that exist in a source tree.
published_modules() { # SOURCES
  local module
  for module in "$1"/client-sdk/{client,serde-*,spring-boot-starter} "$1/$(module_path "$1" testkit)"; do
    [ ! -f "$module/pom.xml" ] || say "${module##*/}"
  done
}

version_of() { sed -n "/<revision>/{s/ *<[^>]*>//g;p;q;}" "$1/pom.xml"; } # SOURCES

# Prints the path of the jar that a module publishes.
artifact() { say "$1/$(module_path "$1" "$2")/target/thalweg-$2-$(version_of "$1").jar"; } # SOURCES MODULE

# Builds the distribution and the published artifacts, without tests, lint and packages.
build() { # SOURCES [MAVEN_OPTION...]
  local module modules
  modules=$(for module in cli $(published_modules "$1"); do module_path "$1" "$module"; done | paste -sd, -)
  (cd "$1" && MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m ${MAVEN_OPTS:-}" mvn -B -ntp \
    -Dstyle.color=never -Dorg.slf4j.simpleLogger.defaultLogLevel=error \
    -D{maven.test,packages,enforcer,checkstyle,spotless.check,mdep.analyze,maven.source}.skip=true \
    -Dthalweg.errorprone.checks=-XepDisableAllChecks "${@:2}" -pl "$modules" -am package)
}

# Leaves deploy/, the jars of the distribution and artifacts/MODULE.jar in $released.
build_release() {
  local sources=$work/sources built module
  [ ! -d "$released/artifacts" ] || return 0
  say "building $release"
  mkdir -p "$sources"
  git -C "$home" archive "$commit" | tar -x -C "$sources"
  # The skipped steps make the web console, which no check needs, and a class archive that would not survive the move.
  build "$sources" -Dexec.skip=true
  # The last step is a rename within one file system, so an interrupted run never leaves half a release.
  # The caller holds the lock of the release.
  built=$released.partial
  rm -rf "$built" "$released"
  mkdir -p "$built/artifacts"
  git -C "$home" archive "$commit" deploy | tar -x -C "$built"
  mkdir -p "$(lib_of "$built")"
  cp -R "$(lib_of "$sources")/." "$(lib_of "$built")"
  for module in $(published_modules "$sources"); do
    cp "$(artifact "$sources" "$module")" "$built/artifacts/$module.jar"
  done
  mv "$built" "$released"
  rm -rf "$sources"
}

# The checks start many JVMs.
archive_release_classes() {
  [ -f "$(lib_of "$released")/../classes.jsa" ] || quietly "$released/deploy/bin/thalweg" archive-classes
}

checkout_is_built() {
  local module
  compgen -G "$(lib_of "$home")/thalweg-cli-*.jar" >/dev/null || return 1
  for module in $(published_modules "$home"); do
    [ -f "$(artifact "$home" "$module")" ] || return 1
  done
  grep -q io/thalweg/shaded "$(artifact "$home" client)"
}

build_checkout() {
  if ! checkout_is_built; then
    say "building this checkout"
    build "$home"
  fi
  # The checks only take longer without the archive.
  [ -f "$(lib_of "$home")/../classes.jsa" ] || "$home/deploy/bin/thalweg" archive-classes >/dev/null || true
}
