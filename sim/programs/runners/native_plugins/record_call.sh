# Notes how a build tool calls a test binary, instead of running it. Each call gets a folder,
# because a tool may make several at once.
#
#   sh record_call.sh [--copy | --run] BINARY ARGUMENT...
#
# --copy is for a temporary binary. --run also runs the binary.
# shellcheck shell=sh
set -e
call=$(mktemp -d "${0%/*}/call-XXXXXX")
case $1 in --copy | --run) option=$1 && shift ;; *) option= ;; esac
binary=$1
shift
if [ "$option" = --copy ]; then
  copy=$(mktemp -d "$(cat "${0%/*}/kept")/binary-XXXXXX")
  cp "$binary" "$copy"
  binary=$copy/${binary##*/}
fi
cat /proc/$$/environ >"$call/variables"
printf '%s\0' "$(pwd -P)" "$binary" "$@" >"$call/words"
if [ "$option" = --run ]; then exec "$binary" "$@"; fi
