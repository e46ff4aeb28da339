# shellcheck shell=bash disable=SC2034,SC2154  # The files of this directory share their variables.
# Declares, reads and validates the owner's values. Nothing here uses the network.

setting_names=()
declare -A setting pattern_of meaning_of

declare_setting() { # NAME PATTERN MEANING
  setting_names+=("$1")
  pattern_of[$1]=$2
  meaning_of[$1]=$3
}

loopback='127\.0\.0\.1:[0-9]+'
url_pattern="(https://[[:alnum:].:-]+|http://$loopback)(/[[:alnum:]._~%+-]+)*"
# A name without a registry would be resolved differently by each container runtime.
repository_pattern='[a-z0-9-]+(\.[a-z0-9-]+)+(:[0-9]+)?(/[a-z0-9._-]+)+'

declare_setting project.url "$url_pattern" "the HTTPS address of the project's home page"
declare_setting project.repository "$url_pattern" 'the HTTPS address from which users clone the sources'
declare_setting maintainer.name '[^<>]+' 'the maintainer in the poms, the npm package and the Debian package'
declare_setting maintainer.email '[^<>@ ]+@[^<>@ ]+' "the maintainer's public email address"
declare_setting git.remote '[^ -][^ ]*' 'the name or address of the git remote that receives the tag and the branch main'
declare_setting gpg.key '[[:xdigit:]]{40}' 'the fingerprint of the GPG key for files and the tag, as 40 hexadecimal digits'
declare_setting cosign.key '.+' 'the path or KMS URI of the private cosign key for the image and the chart'
declare_setting image.base "$repository_pattern(:[[:alnum:]._-]+)?@sha256:[0-9a-f]{64}" \
  'an image with bash and Java 25 or later for amd64 and arm64, as REGISTRY/NAME@sha256:DIGEST'
declare_setting image.repository "$repository_pattern" 'a repository that you own for the image, as REGISTRY/PATH'
declare_setting chart.repository "$repository_pattern" 'the REGISTRY/PATH below which the chart is stored as thalweg'
declare_setting downloads.remote '[^ ]*:.*' 'the directory for the archive and the other downloads, as an rclone REMOTE:PATH'
declare_setting downloads.url "$url_pattern" 'the public HTTPS address of downloads.remote'
declare_setting maven.group '[a-z0-9_.-]+' "the poms' group id, to confirm that you own this namespace at Maven Central"
declare_setting npm.package '(@[a-z0-9._-]+/)?[a-z0-9._-]+' "the Node.js client's name, to confirm that you own it at npm"
declare_setting maven.portal "$url_pattern" 'the HTTPS address of the Central Portal'
declare_setting maven.repository "$url_pattern" 'the HTTPS address at which the portal publishes'
declare_setting npm.registry "$url_pattern" 'the HTTPS address of the npm registry'

is_rehearsal() { [ -n "${PUBLISH_REHEARSAL:-}" ]; }

is_loopback() { [[ $1 =~ ^(http://|git://)?$loopback(/|$) || $1 =~ ^:webdav,url=\'http://$loopback\':$ ]]; }

maintainer() { echo "${setting[maintainer.name]} <${setting[maintainer.email]}>"; }

# A missing or invalid value is a problem, and is left empty.
read_settings() { # FILE
  local line name value
  while read -r line || [ -n "$line" ]; do
    name=${line%%=*}
    if [[ $line != ?*=* || -z ${pattern_of[$name]:-} ]]; then
      problem "$1: '$name' is not a setting with a value; write NAME=VALUE, or remove the line"
    elif [ -n "${setting[$name]:-}" ]; then
      problem "$1: $name is set twice; remove one line"
    else
      setting[$name]=${line#*=}
    fi
  done < <(sed -E 's/\/?\s*$//; /^\s*(#|$)/d; s/\s*=\s*/=/' "$1")
  for name in "${setting_names[@]}"; do
    value=${setting[$name]:-}
    setting[$name]=
    if [ -z "$value" ]; then
      problem "$1: $name is missing: ${meaning_of[$name]}"
    elif ! [[ $value =~ ^(${pattern_of[$name]})$ ]]; then
      problem "$1: $name is '$value', but must be ${meaning_of[$name]}"
    elif is_rehearsal && [[ $name =~ \.(url|repository|remote|base|portal|registry)$ ]] && ! is_loopback "$value"; then
      problem "$1: $name is '$value', but a rehearsal uses only 127.0.0.1; for a release, unset PUBLISH_REHEARSAL"
    else
      setting[$name]=$value
    fi
  done
  setting[cosign.key]=${setting[cosign.key]/#\~/$HOME}
}
