#!/usr/bin/env bash
# A step of `mvn -Pdist package`: writes the files that only the two archives have. These are the SDK, as a Maven
# repository and as an npm package, the README, and poms with which the examples build from that repository.
#   sdk.sh VERSION TIME --offline=BOOLEAN NPM_REQUIRED DIRECTORY
# If npm fails and NPM_REQUIRED is not `true`, the archive has a note instead of the package.
set -euo pipefail

version=$1 time=$2 offline=$3 npm_required=$4 out=$5
checkout=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
group=$out/sdk/maven/io/thalweg
# The test kit depends on proto/kafka.
modules=("$checkout"/client-sdk/{bom,client,serde-*,spring-boot-starter} "$checkout/broker-node/testkit" "$checkout/proto/kafka")

fail() {
  printf '[ERROR] %s\n' "$@" >&2
  exit 1
}

sha1() { if command -v sha1sum >/dev/null; then sha1sum; else shasum; fi | cut -d' ' -f1; }

artifact_of() { sed -n 's|^  <artifactId>\(.*\)</artifactId>|\1|p' "$1/pom.xml"; } # MODULE

# Prints the files of a module that belong in the repository.
files_of() { # MODULE
  local name
  name=$1/target/$(artifact_of "$1")-$version
  echo "$1/target/sdk.pom"
  [[ $1 = */bom ]] || echo "$name.jar"
  [[ $1 = */bom || $1 = */proto/kafka ]] || printf '%s\n' "$name"-{sources,javadoc}.jar
  [[ $1 != */client ]] || echo "$name-boringssl.jar"
}

# Maven never downloads a file name twice, so each build of a snapshot needs its own. A checksum serves as the build
# number, which keeps the build reproducible.
add_modules() {
  local module file artifact directory updated=${time//[^0-9]/} unique=$version snapshot='' build
  if [[ $version = *-SNAPSHOT ]]; then
    build=$(for module in "${modules[@]}"; do files_of "$module"; done | tr '\n' '\0' | xargs -0 cat | cksum) ||
      fail "the SDK is not built; build with -Pdist, and with -am if you use -pl"
    build=$((${build%% *} % 1000000000 + 1))
    unique=${version%SNAPSHOT}${updated:0:8}.${updated:8}-$build
    snapshot="<snapshot><timestamp>${updated:0:8}.${updated:8}</timestamp><buildNumber>$build</buildNumber></snapshot>"
  fi
  for module in "${modules[@]}"; do
    artifact=$(artifact_of "$module")
    directory=$group/$artifact/$version
    mkdir -p "$directory"
    files_of "$module" | while read -r file; do
      case $file in
        *.pom) cp "$file" "$directory/$artifact-$unique.pom" ;;
        *) cp "$file" "$directory/$artifact-$unique${file##*"$version"}" ;;
      esac
    done
    metadata "$artifact" '' "<versions><version>$version</version></versions>" >"$group/$artifact/maven-metadata.xml"
    [ -z "$snapshot" ] || metadata "$artifact" "<version>$version</version>" "$snapshot" >"$directory/maven-metadata.xml"
  done
  find "$group" -type f ! -name '*.sha1' | while read -r file; do sha1 <"$file" >"$file.sha1"; done
}

metadata() { # ARTIFACT VERSION_ELEMENT VERSIONING
  cat <<END
<metadata>
  <groupId>io.thalweg</groupId><artifactId>$1</artifactId>$2
  <versioning>$3<lastUpdated>${time//[^0-9]/}</lastUpdated></versioning>
</metadata>
END
}

# An unshaded client would depend on internal modules.
check_poms() {
  local artifact
  for artifact in $(sed -n 's|.*<artifactId>\(thalweg[^<]*\)<.*|\1|p' "$group"/*/*/*.pom | sort -u); do
    [ -d "$group/$artifact" ] || fail "a pom of the SDK names $artifact, which sdk/maven lacks" \
      "build without -Dthalweg.shade.skip, or add the module to deploy/package/sdk.sh"
  done
}

# Builds in a copy, because `npm ci` would replace the node_modules of tests that run in the checkout.
pack_npm() { # DIRECTORY
  command -v npm >/dev/null || { echo 'npm is not installed' && return 1; }
  tar -cf - -C "$checkout" --exclude node_modules --exclude target --exclude generated --exclude '*.tgz' \
    client-sdk/node proto/src/main/proto | tar -xf - -C "$1" &&
    cp "$checkout/LICENSE" "$1/client-sdk/node" &&
    (
      cd "$1/client-sdk/node" &&
        npm ci --ignore-scripts --no-audit --no-fund --no-update-notifier "$offline" &&
        npm pack --no-update-notifier
    ) &&
    mv "$1"/client-sdk/node/*.tgz "$out/sdk/npm/thalweg-client-$version.tgz"
}

add_npm() {
  local copy=$out-npm log=$out-npm.log problem='The archive lacks the Node.js client, because the build could not create it.'
  local remedy='Build again online, with Node.js 26 or later and npm on the PATH.'
  rm -rf "$copy"
  mkdir -p "$copy" "$out/sdk/npm"
  if ! pack_npm "$copy" >"$log" 2>&1; then
    tail -n 20 "$log" >&2
    [ "$npm_required" != true ] || fail "$problem" "$remedy"
    printf '[WARNING] %s\n' "$problem" "$remedy" >&2
    printf '%s\n' "$problem" "$remedy" >"$out/sdk/npm/MISSING.txt"
  fi
  rm -rf "$copy"
}

of_pom() { sed -n "/<$1>/{s/ *<[^>]*>//g;p;q;}" "$checkout/pom.xml"; } # PROPERTY

plugin_version() { sed -n "/<artifactId>$1</{n;s/ *<[^>]*>//g;p;q;}" "$checkout/pom.xml"; } # PLUGIN

fill_in() { # TEMPLATE FILE
  mkdir -p "$(dirname "$out/$2")"
  sed -e "s/@version@/$version/g" -e "s/@logback@/$(of_pom logback.version)/" \
    -e "s/@compiler@/$(plugin_version maven-compiler-plugin)/" -e "s/@resources@/$(plugin_version maven-resources-plugin)/" \
    -e "s/@dependency@/$(plugin_version maven-dependency-plugin)/" "$checkout/deploy/package/archive/$1" >"$out/$2"
}

# Each of these projects is three directories below the top of the archive.
add_repository() { # PROJECT
  mkdir -p "$out/$1"
  sed -e '/^<\/project>/d' -e "s/\${thalweg.version}/$version/" "$checkout/$1/pom.xml" >"$out/$1/pom.xml"
  cat >>"$out/$1/pom.xml" <<'END'

  <repositories>
    <repository>
      <id>thalweg</id>
      <url>${project.baseUri}../../../sdk/maven</url>
      <snapshots>
        <updatePolicy>always</updatePolicy>
      </snapshots>
    </repository>
  </repositories>
</project>
END
}

rm -rf "$out"
add_modules
check_poms
add_npm
fill_in README.template README.md
fill_in tutorial-pom.template client-sdk/examples/pom.xml
for project in client-sdk/spring-boot-examples/boot-{3,4} deploy/tests/outside-application; do add_repository "$project"; done
mkdir -p "$out/deploy"
cp "$checkout/deploy/tutorial.sh" "$out/deploy"
