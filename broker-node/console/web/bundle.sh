#!/usr/bin/env bash
# A step of Maven's build: bundles the page.
#   bundle.sh --offline=BOOLEAN INSTALLATION OUTPUT
# The packages go to the directory INSTALLATION, because `npm ci` would replace the node_modules of running tests.
set -euo pipefail
offline=$1 installation=$2 output=$3
web=$(CDPATH='' cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)

fail() {
  printf '[ERROR] %s\n' "$@" >&2
  exit 1
}

needs='The build of the web console needs Node.js 26 or later, and npm, on the PATH.'
for tool in node npm; do
  command -v "$tool" >/dev/null || fail "$needs" "$tool is missing; install Node.js from https://nodejs.org/."
done
version=$(node --version)
major=${version%%.*}
[ "${major#v}" -ge 26 ] || fail "$needs" "$(command -v node) is $version; install a later one from https://nodejs.org/."

mkdir -p "$installation" "$output"
cd "$installation"
# esbuild is a native program, and a checkout can be shared with a container.
wanted=$(uname -sm && cat "$web"/{package.json,package-lock.json} | cksum)
if [ ! -f node_modules/.installed ] || [ "$(<node_modules/.installed)" != "$wanted" ]; then
  cp "$web"/{package.json,package-lock.json,.npmrc} .
  npm ci --omit=dev --include=optional --prefer-offline "$offline" --no-audit --no-fund --no-update-notifier --loglevel=error ||
    fail "npm cannot install the packages of the web console." \
      "Check your access to npm's registry. An offline build needs an earlier online build."
  echo "$wanted" >node_modules/.installed
fi

# An alias resolves in the working directory, so the bundle is the same with and without node_modules beside the sources.
node_modules/.bin/esbuild "$web/src/main.tsx" --bundle --minify --format=esm --target=chrome116,firefox124,safari17.4 \
  --alias:preact=preact --alias:uplot=uplot --log-level=warning --outdir="$output"
cp "$web"/src/{index.html,icon.svg} "$output"

# The bill of materials reads the versions from these names.
rm -f "$output"/LICENSE-*
for library in preact uplot; do
  cp "node_modules/$library/LICENSE" "$output/LICENSE-$library-$(node -p "require('./node_modules/$library/package.json').version")"
done
