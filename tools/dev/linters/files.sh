# Which files are linted, and in which language each is written. Sourced by tools/dev/lint, and run
# from the root of the repository.
# shellcheck shell=bash

# The last release before a language had a linter. Its files are not linted.
release_before_clang_tidy=ac6dc70
release_before_other_linters=3b3874d2

# language_of FILE: prints nothing for a file that no linter reads.
language_of() {
  local first=''
  case $1 in
    tests/released/*) ;;                        # kept as users wrote them
    tests/consumer/*.cc | tests/consumer/*.h) ;;  # projects of their own, with their own flags
    tests/programs/data_directory/programs/*.h) ;;       # C, linted with the files that include it
    # These compile only with the library under test.
    tests/programs/known_bugs/*.go | tests/programs/known_bugs/*.rs) ;;
    tests/programs/known_bugs/*.java) ;;
    *.cc | *.h) echo cpp ;;
    *.c) echo c ;;
    *.java) echo java ;;
    *.py) echo python ;;
    *.go) echo go ;;
    *.rs) echo rust ;;
    *.js | *.jsx | *.mjs | *.cjs) echo javascript ;;
    *.ts | *.tsx | *.mts | *.cts) echo typescript ;;
    *.sh | *.bash | *.sbatch) echo shell ;;
    integrations/*.yaml | integrations/*.yml | .github/*.yaml | .github/*.yml) echo yaml ;;
    *)
      if [[ ${1##*/} != ?*.* ]]; then read -r -n 100 first <"$1"; fi
      case $first in
        '#!'*python*) echo python ;;
        '#!'*[/\ ]sh | '#!'*[/\ ]sh\ * | '#!'*bash*) echo shell ;;
      esac
      ;;
  esac
}

untracked_files() { git -c core.quotePath=false ls-files --others --exclude-standard; }

# files_added_since REVISION: committed or not. A file that was moved, even with edits, is not new.
files_added_since() {
  git -c core.quotePath=false diff --name-only --find-renames -l0 --diff-filter=A "$1" --
  untracked_files
}

# code_changed_since REVISION: C++ files with a changed line that is neither blank, an #include nor
# a comment. A comment with NOLINT counts as code.
code_changed_since() {
  git -c core.quotePath=false diff --no-ext-diff --no-color --no-prefix --unified=0 \
    --find-renames -l0 --diff-filter=d "$1" -- '*.cc' '*.h' | awk '
      /^diff / { in_hunk = 0 }
      !in_hunk && /^\+\+\+ / { file = substr($0, 5); sub(/\t$/, "", file) }
      /^@@ / { in_hunk = 1 }
      in_hunk && /^[-+]/ && (/NOLINT/ || !/^. *(#include |\/\/|$)/) && !seen[file]++ { print file }'
  untracked_files
}

# default_base: the commit where this branch left origin/main. CI's clone has no origin/main, or one
# that already holds the commits under test; the recorded baseline is older than all of them.
default_base() {
  local base
  if base=$(git merge-base HEAD origin/main 2>/dev/null) &&
    [[ ! ${CI:-} || $base != "$(git rev-parse HEAD)" ]]; then
    echo "$base"
  else
    grep -v '^#' tools/dev/linters/baseline.txt
  fi
}

files_changed_since() {
  git -c core.quotePath=false diff --name-only --diff-filter=d "$1" --
  untracked_files
}

# files_to_lint BASE: the new files that changed since BASE. A change of the linters' settings or
# versions can give findings anywhere, so it selects all new files but those of C++.
files_to_lint() {
  local others=$1
  files_added_since $release_before_clang_tidy | grep -E '\.(cc|h)$' |
    grep -xFf <(code_changed_since "$1")
  if ! git diff --quiet "$1" -- tools/dev/linters ':!*/baseline.txt' ':!*/files.sh'; then
    others=$release_before_other_linters
  fi
  files_added_since $release_before_other_linters | grep -vE '\.(cc|h)$' |
    grep -xFf <(files_changed_since "$others")
}
