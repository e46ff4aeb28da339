#!/usr/bin/env bash
# Packs a directory as an image with one layer, in the format of `docker save`. Symbolic links are followed.
#   pack-image.sh DIRECTORY NAME:TAG ENTRYPOINT FILE
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tar --create --dereference --mode=a+rX --file "$work/layer.tar" -C "$1" .
cat >"$work/config.json" <<END
{"os": "linux", "architecture": "$(dpkg --print-architecture)", "config": {"Entrypoint": ["$3"], "User": "65534", "Env": ["PATH=/bin"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <"$work/layer.tar" | cut -c1-64)"]}}
END
echo "[{\"Config\": \"config.json\", \"RepoTags\": [\"$2\"], \"Layers\": [\"layer.tar\"]}]" >"$work/manifest.json"
tar --create --file "$4" -C "$work" manifest.json config.json layer.tar
