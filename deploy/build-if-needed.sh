#!/usr/bin/env bash
# Builds modules of the checkout without tests and shading, unless their jars are newer than every pom and main source.
#   build-if-needed.sh MODULE:JAR...    JAR is a pattern below the module's target directory
# With SKIP_BUILD=1, it does nothing.
set -euo pipefail
[ -z "${SKIP_BUILD:-}" ] || exit 0
cd "$(dirname "${BASH_SOURCE[0]}")/.."

is_current() { # TARGET JAR
  local built
  built=$(compgen -G "$1/$2" | head -n 1) || return 1
  # Maven leaves a jar untouched if its content is the same.
  [ "$built" -nt "$1/built" ] || built=$1/built
  [ -z "$(find . \( -name '.?*' -o -name target -o -name node_modules -o -path ./deploy/tests \) -prune -o -type f \
    \( -name pom.xml -o -path '*/src/main/*' -o -path '*/web/package-lock.json' -o -path '*/web/src/*' ! -name protos.d.ts \) \
    -newer "$built" -print -quit)" ]
}

outdated=()
for argument; do
  is_current "${argument%:*}/target" "${argument#*:}" || outdated+=("${argument%:*}")
done
[ "${#outdated[@]}" -gt 0 ] || exit 0

echo building
mvn -B -ntp -Dmaven.test.skip=true -Dthalweg.shade.skip=true -Dstyle.color=never -Dorg.slf4j.simpleLogger.defaultLogLevel=error \
  -pl "$(IFS=, && echo "${outdated[*]}")" -am package
for module in "${outdated[@]}"; do touch "$module/target/built"; done
