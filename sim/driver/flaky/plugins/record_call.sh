# Notes how a build tool calls a test binary, instead of running it. Each call gets a folder,
# because a tool may make several at once.
# shellcheck shell=sh disable=SC2154  # CallRecorder sets `copies` in a line before this text
set -e
call=$(mktemp -d "${0%/*}/call-XXXXXX")
binary=$1
shift
if [ -n "$copies" ]; then
  copy=$(mktemp -d "$copies/binary-XXXXXX")
  cp "$binary" "$copy"
  binary=$copy/${binary##*/}
fi
cat /proc/$$/environ >"$call/variables"
printf '%s\0' "$(pwd -P)" "$binary" "$@" >"$call/words"
