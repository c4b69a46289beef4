# Runs the command of CTest in its arguments, and passes on the report. CTest renames that file into
# place, so it cannot write to /proc itself.
# shellcheck shell=sh
# The random order of CTest depends on the second in which it starts.
[ -z "$SEEDBED_TEST_ORDER" ] || sleep $((SEEDBED_TEST_ORDER % 60))
report=${TMPDIR:-/tmp}/seedbed-ctest.xml
"$@" --output-junit "$report"
status=$?
if [ -f "$report" ]; then cat "$report"; else echo none; fi >/proc/seedbed/report
exit $status
