# shellcheck shell=bash disable=SC2154  # The caller sets level and profiles, and stages.sh sets stage.
# Runs tests on the result of an earlier build, so that several Maven processes can work in one checkout.

build() { mvn -B -ntp package -DskipTests "-P$profiles"; }

# Maven looks for the jars of an earlier build only in its local repository, which other checkouts share.
# This makes a repository of links: to that repository for libraries, and to the built jars for modules.
link_repository() { # DIRECTORY
  local libraries=~/.m2/repository version pom artifact jar
  if [ ! -d "$libraries/io" ] || grep -qs localRepository ~/.m2/settings.xml || [[ ${MAVEN_OPTS:-} = *repo.local* ]]; then
    libraries=$(mvn -B -X -N validate | sed -n 's/.*Using local repository at //p')
  fi
  version=$(sed -n 's|.*<revision>\(.*\)</revision>|\1|p' pom.xml)
  rm -rf "$1"
  mkdir -p "$1/io"
  find "$libraries/" -mindepth 1 -maxdepth 1 ! -name io -exec ln -s {} "$1" \;
  find "$libraries/io/" -mindepth 1 -maxdepth 1 ! -name thalweg -exec ln -s {} "$1/io" \;
  for pom in $(git ls-files --cached --others --exclude-standard '*/pom.xml'); do
    artifact=$(sed -n 's|^  <artifactId>\(.*\)</artifactId>|\1|p' "$pom")
    mkdir -p "$1/io/thalweg/$artifact/$version"
    for jar in "${pom%/*}"/target/*.jar; do [ ! -f "$jar" ] || ln "$jar" "$1/io/thalweg/$artifact/$version"; done
  done
}

# Runs test goals, one class at a time. The reports go to target/LEVEL-STAGE-reports.
suite() { # MAVEN_ARGUMENT...
  local name=$level-$stage
  link_repository ".thalweg/repositories/$name"
  .ci/reports clear "$name"
  mvn -B -ntp -T1 -Pstage,dist,benchmark "-Dmaven.repo.local=$PWD/.thalweg/repositories/$name" "-Dthalweg.stage=$name" \
    -Dthalweg.test.forks=1 -Dthalweg.test.clusters=1 "$@"
  .ci/reports ran "$name"
  .ci/reports skipped "$name"
}

# Selects *IT classes with the patterns of Maven's -Dit.test, and their tests with integration_tags.
integration() { # MODULES PATTERNS [MAVEN_OPTION...]
  suite -pl "$1" -am "-Dit.test=$2" "-Dthalweg.test.integration=$integration_tags" "${@:3}" \
    failsafe:integration-test failsafe:verify
}

# Starts a JVM only in the modules whose unit tests use the annotation.
unit() { # TAGS ANNOTATION [EXCLUDED_CLASSES]
  local patterns
  patterns=$(git grep -l --untracked "^ *$2" -- '*/src/test/java/*.java' ':!*IT.java' |
    sed 's|.*/src/test/java/\(io/thalweg/[^/]*\)/.*|\1/**/*Test|' | sort -u | paste -sd, -)
  suite "-Dthalweg.test.unit=$1" "-Dtest=$patterns${3:+,!${3//,/,!}}" surefire:test@default-test
}

# At scale 1, the seeds of each simulation reach all of its rare events.
simulate() { # SCALE PATTERNS
  suite -pl broker-node -am "-Dtest=$2" '-Dthalweg.test.unit=!release' "-Dthalweg.simulation.scale=$1" surefire:test@simulator
}

# Prints patterns for the *IT classes below a package that the other patterns do not select.
rest_of() { # PACKAGE PATTERNS...
  local IFS=, others
  others=${*:2}
  echo "io/thalweg/$1/**/*IT${others:+,!${others//,/,!}}"
}

# As Maven does for integration tests, this gives brokers two loops. The options save them time on page faults, on
# relocating the class archive, and on early collections.
quick_start() { # COMMAND...
  local options='-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off'
  TEST_THALWEG_MIN_LOOPS=2 \
    THALWEG_JAVA_OPTS="$options -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 -XX:MetaspaceSize=128m" "$@"
}

# Leaves the console's checks of accessibility and of whole flows to .ci/release.
guards_only() { TEST_ACCESSIBILITY=false TEST_FLOWS=false "$@"; } # COMMAND...

# Two stages share one installation, so they take turns.
console() ( # NPM_SCRIPT
  if [ "${CI:-}" != true ] && ! type npm chromium nginx openssl &>/dev/null; then
    echo "skipped: needs npm, chromium, nginx and openssl"
    return
  fi
  cd broker-node/console/web || exit
  exec 9<package.json && flock 9
  npm ci --no-audit --no-fund
  npm run "$1" 9<&-
)

check_scripts() {
  .ci/test-stages
  if [ "${CI:-}" != true ] && ! command -v shellcheck >/dev/null; then
    echo "skipped: needs shellcheck"
    return
  fi
  git grep -lz '^#!/usr/bin/env bash' -- . ':!*.java' ':!*.md' | xargs -0 shellcheck --external-sources --severity=warning .ci/*.sh
}
