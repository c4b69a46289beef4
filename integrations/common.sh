# Functions that the scripts of this folder share. Sourced, never run.
# shellcheck shell=bash disable=SC2034  # the scripts use the variables

exit_usage=4 exit_incomplete=7 exit_interrupted=130

refuse() {
  echo "${0##*/}: error: $*" >&2
  exit "$exit_usage"
}

# Sets `seedbed` to the program: SEEDBED, or else the one on the PATH.
find_seedbed() {
  seedbed=${SEEDBED:-seedbed}
  command -v -- "$seedbed" >/dev/null ||
    refuse "there is no command '$seedbed': put Seedbed on the PATH, or name it in SEEDBED"
}

# A store answers only for programs with the same environment. So the variables that differ between
# two attempts of a job are no longer exported.
hide_variables_of_attempt() {
  local name
  for name in $(compgen -e); do
    case $name in
      SEEDBED_TIME | SEEDBED_WORKERS | SEEDBED_ARGUMENTS | SEEDBED_COMMIT | SEEDBED_GAPS) ;&
      SEEDBED_BUNDLES) ;&
      GITHUB_RUN_* | GITHUB_ENV | GITHUB_OUTPUT | GITHUB_PATH | GITHUB_STATE) ;&
      GITHUB_STEP_SUMMARY | ACTIONS_* | RUNNER_NAME | RUNNER_TRACKING_ID) ;&
      CI_JOB_* | CI_RUNNER_* | CI_PIPELINE_* | CI_CONCURRENT_*) ;&
      SLURM_* | SLURMD_* | PARALLEL_*) ;&
      HOSTNAME | INVOCATION_ID | JOURNAL_STREAM | SYSTEMD_EXEC_PID) export -n "${name?}" ;;
    esac
  done
}

# add_default OPTION VALUE: appends both to the array `options`, unless it has that option.
add_default() {
  local word
  for word in "${options[@]}"; do
    if [[ $word == "$1" || $word == "$1="* ]]; then return; fi
  done
  options+=("$1" "$2")
}

# expect_count NAME VALUE: refuses a value that is not a positive number.
expect_count() {
  [[ $2 =~ ^[1-9][0-9]{0,5}$ ]] || refuse "$1 is '$2', and not a number from 1 to 999999"
}
