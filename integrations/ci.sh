#!/usr/bin/env bash
# One job of continuous integration: replays the kept reproducers and, if they pass, hunts for a
# while. The GitHub action and the GitLab job run this script, and so can any other build server.
#
#   SEEDBED_SCENARIOS    names, paths or patterns such as scenarios/*.textproto (required)
#   SEEDBED_TIME         how long to hunt [5m]
#   SEEDBED_ARGUMENTS    further options of `seedbed hunt`
#   SEEDBED_REGRESSIONS  the folder of reproducers [seedbed_reproducers and scenarios/regressions]
#   SEEDBED_GAPS         fail or warn, if the hunt did not reach every fault and probe [fail]
#   SEEDBED_BUNDLES      true or false: pack each finding with the files that it reads [false]
#   SEEDBED_STORES       the folder to keep between jobs [.seedbed-ci/stores]
#   SEEDBED_COMMIT       the hash of the commit under test, which selects the seeds [fresh seeds]
#   SEEDBED_PACKAGE      a wheel or an archive, to install in .seedbed-ci/package and use [none]
#   SEEDBED              the program [seedbed]
#
# The first and the third are lists of words. Quotes group words, and nothing is expanded.
# The script replaces the folder seedbed-results, and exits with the code of `regress` or `hunt`.
set -uo pipefail
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/common.sh"

results="seedbed-results"

# split_variable NAME: sets `words` to the words of that variable.
split_variable() {
  local text=${!1:-}
  text=${text//$'\r'/}
  xargs true <<<"$text" 2>/dev/null || refuse "$1 has a quote that is not closed"
  mapfile -d '' words < <(xargs --no-run-if-empty printf '%s\0' <<<"$text")
}

# Sets `scenarios`. A pattern that matches no file stays, and Seedbed then names it as missing.
find_scenarios() {
  local word IFS=''
  split_variable SEEDBED_SCENARIOS
  ((${#words[@]} > 0)) || refuse "SEEDBED_SCENARIOS names no scenario"
  scenarios=()
  for word in "${words[@]}"; do
    # shellcheck disable=SC2206  # the word may be a pattern
    if [[ -e $word ]]; then scenarios+=("$word"); else scenarios+=($word); fi
  done
}

# install_package PATTERN: installs the one file that matches, and puts it first on the PATH.
install_package() {
  local files=("$1") folder=$PWD/.seedbed-ci/package
  [[ -f $1 ]] || mapfile -t files < <(compgen -G "$1")
  ((${#files[@]} == 1)) || refuse "SEEDBED_PACKAGE is '$1', which matches ${#files[@]} files"
  rm -rf "$folder" && mkdir -p "$folder" &&
    case ${files[0]} in
      *.tar.gz) tar -xz -C "$folder" --strip-components=1 <"${files[0]}" ;;
      *.whl)
        python3 -m venv --system-site-packages "$folder" &&
          "$folder/bin/pip" install --quiet --no-index --no-deps --ignore-installed -- "${files[0]}"
        ;;
      *) refuse "${files[0]} is neither a wheel (.whl) nor an archive (.tar.gz)" ;;
    esac && "$folder/bin/seedbed" --version && export PATH=$folder/bin:$PATH && return
  refuse "Seedbed could not be installed from ${files[0]}"
}

# run_with_reports VERB ARGUMENT...: runs Seedbed, and keeps its output and its reports.
run_with_reports() {
  local report=$results/$1
  "$seedbed" "$@" --junit "$report.xml" --sarif "$report.sarif" \
    --annotations "$report.annotations" 2>&1 </dev/null | tee "$report.txt"
}

regress() {
  if [[ ${SEEDBED_REGRESSIONS:-} ]]; then
    run_with_reports regress "$SEEDBED_REGRESSIONS"
  elif [[ $(find seedbed_reproducers/ scenarios/regressions/ -name '*.repro' 2>/dev/null) ]]; then
    run_with_reports regress
  else
    echo "There are no reproducers in seedbed_reproducers to replay." | tee "$results/regress.txt"
  fi
}

hunt() {
  local stores=${SEEDBED_STORES:-.seedbed-ci/stores} version first
  mkdir -p -- "$stores" || return "$exit_usage"
  # A cache may come from a job with a later Seedbed, whose store this one could not read.
  version=$("$seedbed" --version | cksum)
  add_default --store "$stores/hunt-${version%% *}.sqlite"
  add_default --explorer auto
  add_default --gaps "$gaps"
  add_default --time "${SEEDBED_TIME:-5m}"
  if [[ $commit ]]; then
    # A second job on this commit goes on where the first ended, and reports its findings again.
    first=$((16#${commit:0:8} + 1))
    add_default --seeds "$first..$((first + 2 ** 30 - 1))"
  fi
  run_with_reports hunt "${scenarios[@]}" "${options[@]}" --record "$results/found" --shrink --pages
}

# A bundle has the project's programs. `pack` writes none that would hold a known secret.
pack_findings() {
  local file report
  for file in "$results"/found/*.repro; do
    [[ -f $file ]] || continue
    if report=$("$seedbed" pack "$file" 2>&1 </dev/null); then
      echo "Packed ${file%.repro}.bundle"
    else
      rm -f -- "${file%.repro}.bundle"  # it does not repeat the failure
      printf '%s has no bundle:\n%s\n' "$file" "$report"
    fi
  done | tee "$results/pack.txt"
}

hide_variables_of_attempt
if [[ ${SEEDBED_PACKAGE:-} ]]; then install_package "$SEEDBED_PACKAGE"; fi
find_seedbed
find_scenarios
split_variable SEEDBED_ARGUMENTS
options=("${words[@]}")
gaps=${SEEDBED_GAPS:-fail} commit=${SEEDBED_COMMIT:-} bundles=${SEEDBED_BUNDLES:-false}
[[ $gaps == fail || $gaps == warn ]] || refuse "SEEDBED_GAPS is '$gaps', and not fail or warn"
[[ $bundles =~ ^(true|false)$ ]] || refuse "SEEDBED_BUNDLES is '$bundles', and not true or false"
[[ $commit =~ ^[0-9a-fA-F]*$ ]] || refuse "SEEDBED_COMMIT is '$commit', and not a hash"

{ rm -rf "$results" && mkdir "$results"; } || exit "$exit_usage"
regress && echo && hunt
status=$?
if [[ $bundles == true ]]; then pack_findings; fi
exit "$status"
