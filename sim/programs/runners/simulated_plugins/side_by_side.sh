# Runs several test binaries at the same time, as a build tool does.
#
#   sh side_by_side.sh LANES [HEADING DIRECTORY COUNT WORD...]...
#
# Each command has COUNT words. The commands of one lane run one after another, and 0 lanes means
# one for each processor. The output of each command follows its heading. The script fails if any
# command does.
# shellcheck shell=sh
lanes=$1
shift
[ "$lanes" -gt 0 ] || lanes=$(nproc)
output=${TMPDIR:-/tmp}/seedbed-lane

run_first_command() {
  printf '\n%s\n' "$1"
  cd "$2" || exit
  count=$3
  shift 3
  total=$#
  for word; do
    [ $((count -= 1)) -ge 0 ] || break
    set -- "$@" "$word"
  done
  shift "$total"
  exec "$@"
}

run_lane() {
  status=0
  number=0
  while [ $# -gt 0 ]; do
    if [ $((number % lanes)) -eq "$lane" ]; then (run_first_command "$@") || status=$?; fi
    shift $(($3 + 3))
    number=$((number + 1))
  done
  return "$status"
}

others=
lane=1
while [ "$lane" -lt "$lanes" ]; do
  run_lane "$@" >"$output$lane" &
  others="$others $!"
  lane=$((lane + 1))
done
lane=0
run_lane "$@"
for other in $others; do
  wait "$other" || status=$?
  cat "$output$((lane += 1))"
done
exit "$status"
