# Runs the user's script of requests, which is $0, with the text in $SEEDBED_SCRIPT. The proxy of
# seedbed_proxy.py gets the lines of the calling functions as its user name.
# shellcheck shell=bash disable=SC2317

seedbed_note() { printf '%s %s\n' "$SEEDBED_LINES" "$1" >>"$SEEDBED_NOTES"; }

# A variable without a value becomes a placeholder, unless it is a word of its own, as options are.
seedbed_define_unset_variables() {
  local seedbed_rest=$1 seedbed_name
  while [[ $seedbed_rest == *\$* ]]; do
    seedbed_rest=${seedbed_rest#*\$}
    seedbed_name=${seedbed_rest#\{}
    seedbed_name=${seedbed_name%%[^a-zA-Z0-9_]*}
    case "$1 " in
      "$seedbed_name"=* | *" \$$seedbed_name "* | *" \${$seedbed_name} "*) continue ;;
    esac
    [[ $seedbed_name == [a-zA-Z]* && ! -v $seedbed_name ]] || continue
    [[ $seedbed_rest != \{* || $seedbed_rest == "{$seedbed_name}"* ]] || continue
    printf -v "$seedbed_name" 'seedbed0%s0seedbed' "$seedbed_name"
  done
}

# It must leave BASH_REMATCH alone. Its argument restores $_.
seedbed_before_command() {
  [[ ${BASH_SOURCE[1]-${BASH_SOURCE[0]}} != "${BASH_SOURCE[0]}" ]] || return 0
  local seedbed_frame seedbed_lines=
  for seedbed_frame in "${!BASH_SOURCE[@]}"; do
    [[ ${BASH_SOURCE[seedbed_frame]} != "$SEEDBED_SCRIPT" ]] ||
      seedbed_lines+=${BASH_LINENO[seedbed_frame - 1]}-
  done
  export SEEDBED_LINES=$seedbed_lines http_proxy=http://$seedbed_lines:x@$SEEDBED_PROXY
  export https_proxy=$http_proxy
  if [[ " $BASH_COMMAND" == *[\ /]curl\ * || ${BASH_COMMAND%%=*} != *[^a-zA-Z0-9_]* ]]; then
    seedbed_define_unset_variables "$BASH_COMMAND"
  fi
}

curl() {
  local word words=() status=0 pattern='^([^ "]*/)\{([a-zA-Z][a-zA-Z0-9_]*)\}(.*)$'
  for word; do
    # curl would take the placeholder of /users/{id} for a set with one member.
    while [[ $word =~ $pattern ]]; do
      word=${BASH_REMATCH[1]}seedbed0${BASH_REMATCH[2]}0seedbed${BASH_REMATCH[3]}
    done
    if [[ $word == *@* && ! -e ${word#*@} && -f $SEEDBED_FOLDER/${word#*@} ]]; then
      word=${word%%@*}@$SEEDBED_FOLDER/${word#*@}
    fi
    words+=("$word")
  done
  command curl "${words[@]}" --noproxy '' || status=$?
  # 22 is a refusal, 23 a closed pipe, and 28 the script's own timeout.
  case $status in
    0 | 22 | 23 | 28) ;;
    *) seedbed_note "curl has ended with exit code $status" ;;
  esac
  return $status
}
export -f curl seedbed_note

grpcurl() { seedbed_note "gRPC is not supported"; }
command_not_found_handle() {
  seedbed_note "this machine has no program \`$1\`"
  return 127
}

bash -n "$SEEDBED_SCRIPT" || exit
set -T
trap 'seedbed_before_command "$_"' DEBUG
# shellcheck disable=SC1090
source "$SEEDBED_SCRIPT"
wait
