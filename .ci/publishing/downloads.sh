# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# The archives, the Debian package and the other files that users download, with signed checksums.

stage_downloads() {
  local target=$checkout/deploy/package/target directory=$staged/downloads name=thalweg-$version
  cp "$target"/{"$name","thalweg-sdk-$version"}.tar.gz "$target/thalweg_${version}_all.deb" \
    "$target"/manual/{bom.cdx.json,THIRD-PARTY.txt} "$gpg_public_key" "$cosign_public_key" "$directory"
  git archive --prefix "$name-proto/" --add-file LICENSE --output "$directory/$name-proto.tar.gz" \
    "$release_ref:proto/src/main/proto"
  tar -czf "$directory/$name-manifests.tar.gz" --owner 0 --group 0 -C "$state" "${manifests##*/}"
  checksums "$directory" >"$state/SHA256SUMS"
  mv "$state/SHA256SUMS" "$directory"
  sign_file "$directory/SHA256SUMS"
}

remote_path() { # NAME
  local remote=${setting[downloads.remote]}
  if [[ $remote = *: ]]; then echo "$remote$1"; else echo "$remote/$1"; fi
}

# Shows that the directory is writable, and that downloads.url is its address.
probe_downloads() {
  local name found
  name=probe-$(openssl rand -hex 8)
  rclone --quiet --retries 1 --low-level-retries 2 copyto LICENSE "$(remote_path "$name")" || return
  found=$(if_present "${setting[downloads.url]}/$name" digest) || true
  rclone --quiet deletefile "$(remote_path "$name")" || return
  [ "$found" = "$(digest <LICENSE)" ] || fail "downloads.url does not serve the files of downloads.remote; correct one of them"
}

staged_downloads() { digest <"$staged/downloads/SHA256SUMS"; }

published_downloads() { if_present "${setting[downloads.url]}/$version/SHA256SUMS" digest; }

# The checksums come last, and mark the version as published. Files without them are from an interrupted run.
push_downloads() {
  rclone --quiet copy --ignore-times --exclude /SHA256SUMS "$staged/downloads" "$(remote_path "$version")"
  rclone --quiet copy "$staged/downloads/SHA256SUMS" "$(remote_path "$version")"
}
