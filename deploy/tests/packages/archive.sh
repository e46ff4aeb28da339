#!/usr/bin/env bash
# Follows the README of the tar.gz outside the checkout, with a Maven local repository that has no artifact of Thalweg.
# It changes the README's ports and paths only. Needs the result of `mvn package -DskipTests -Pdist`, and npm.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/checks.sh"

work=$(mktemp -d)
home="$work/some where/thalweg"
cleanup() {
  [ ! -d "$work/state/thalweg/local" ] || "$home/bin/thalweg" local down >/dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT

unset "${!THALWEG_@}"
export XDG_STATE_HOME=$work/state THALWEG_PROFILE=none THALWEG_AUTO_ARCHIVE=false npm_config_audit=false
export MAVEN_OPTS="-Dmaven.repo.local=$work/repository -XX:TieredStopAtLevel=1"

mkdir -p "$home" "$work/repository/io"
tar -xzf "$(package 'thalweg-[0-9]*.tar.gz')" -C "$home" --strip-components 1
# The links save downloads.
if [ -d ~/.m2/repository/io ]; then
  find ~/.m2/repository/ -mindepth 1 -maxdepth 1 ! -name io -exec ln -s {} "$work/repository" \;
  find ~/.m2/repository/io/ -mindepth 1 -maxdepth 1 ! -name thalweg -exec ln -s {} "$work/repository/io" \;
fi
cd "$home"

# Prints the Nth block of a language in the README.
block() { # LANGUAGE N
  awk -v fence='```'"$1" -v wanted="$2" '/^```/ { inside = $0 == fence && ++count == wanted; next } inside' README.md |
    sed -e 's/^thalweg local up/& --base-port 0/' -e "s/127.0.0.1:7400/${THALWEG_BOOTSTRAP:-}/" -e "s|~/|$work/|" \
      -e "s|/opt/thalweg|${home// /%20}|" | grep . || fail "the README has no block $2 of $1"
}

follow() { bash -eo pipefail -c "$(block bash "$1")"; } # N

maven() { expect 0 'BUILD SUCCESS' mvn -B -ntp --strict-checksums -f "$@"; } # PROJECT ARGUMENT...

[ "$(grep -c '^```bash' README.md)" = 6 ] || fail "the README has commands that this script does not run"

step "the cluster stores records"
eval "$(block bash 1)"
THALWEG_BOOTSTRAP=$(thalweg local status --output json | grep -o '"client":"[^"]*"' | cut -d'"' -f4 | paste -sd, -)
export THALWEG_BOOTSTRAP
expect 0 'c-43 second' follow 2

step "the tutorial asks for the SDK, whose archive adds it"
expect 1 'thalweg-sdk-' follow 4
ln -s "$(package 'thalweg-sdk-*.tar.gz')" ..
follow 3

step "a new Java project writes a record"
mkdir -p "$work/hello/src/main/java"
block java 1 >"$work/hello/src/main/java/Hello.java"
cat >"$work/hello/pom.xml" <<END
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId><artifactId>hello</artifactId><version>1</version>
  $(block xml 1)
  $(sed -n '/<properties>/,/<\/properties>/p; /<build>/,/<\/build>/p' client-sdk/examples/pom.xml)
</project>
END
maven "$work/hello" compile
[ "$(find "$work/hello/target/lib" -name '*netty*' -o -name '*grpc*')" = '' ] || fail "the client's pom names shaded libraries"
for kind in sources javadoc; do
  maven "$work/hello" dependency:copy-dependencies -Dclassifier=$kind -DincludeArtifactIds=thalweg-client -DoutputDirectory="$work/$kind"
  expect 0 ThalwegClient. jar --list --file "$work/$kind"/*.jar
done
expect 0 'stored at offset' java -cp "$work/hello/target/classes:$work/hello/target/lib/*" Hello

step "a new Node.js project writes and reads a record"
expect 0 'read from Node.js' follow 5
follow 6

step "the tutorial's program survives a killed broker"
output=$(follow 4)
[[ $output = *'killed broker'*'the new leader'*'group audit has read all 436 records'* ]] || fail "$output"

step "the examples pass their tests with the serializers, the starter and the test kit"
maven deploy/tests/outside-application test
maven client-sdk/spring-boot-examples/boot-4 test

step "a build without the npm package says so, and a release build fails"
mkdir "$work/tools"
ln -s "$(type -P false)" "$work/tools/npm"
version=$(thalweg --version | cut -d' ' -f2)
sdk() { PATH=$work/tools:$PATH "$checkout/deploy/package/sdk.sh" "$version" 2026-01-01T00:00:00Z --offline=true "$1" "$work/sdk"; }
expect 1 '[ERROR] The archive lacks the Node.js client' sdk true
expect 0 '[WARNING] The archive lacks the Node.js client' sdk false
[ -s "$work/sdk/sdk/npm/MISSING.txt" ] || fail "the archive does not say that the npm package is missing"
step passed
