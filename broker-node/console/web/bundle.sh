#!/usr/bin/env bash
# Bundles the page, without Node.js. Maven runs it with what it has unpacked: bundle.sh ESBUILD PREACT UPLOT OUTPUT
set -euo pipefail
esbuild=$1 preact=$2 uplot=$3 output=$4
cd "$(dirname "${BASH_SOURCE[0]}")"

chmod +x "$esbuild"
# By aliases, so that the bundle is the same with and without node_modules.
"$esbuild" src/main.tsx --bundle --minify --format=esm --target=chrome116,firefox124,safari17.4 \
  --alias:preact="$preact" --alias:uplot="$uplot" --log-level=warning --outdir="$output"
cp src/index.html src/icon.svg "$output"
cp "$preact/LICENSE" "$output/LICENSE-preact"
cp "$uplot/LICENSE" "$output/LICENSE-uplot"
