# What the scripts of this folder share. Sourced.
#
# Programs of users are built without optimisation, which is the cheapest, and their objects kept.
set -euo pipefail
root=$(dirname "$(dirname "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")")")
export CMAKE_GENERATOR=Ninja CMAKE_BUILD_TYPE=None
if command -v ccache >/dev/null; then
  export CMAKE_CXX_COMPILER_LAUNCHER=ccache CCACHE_NOHASHDIR=1
  export CCACHE_SLOPPINESS=pch_defines,time_macros
fi

fail() {
  echo "FAILED: $*"
  exit 1
}

# expect CODE COMMAND...: runs it, and fails unless it ends with that code. Leaves in `output` what
# it said.
expect() {
  local code=$1 got=0
  shift
  output=$("$@" 2>&1 </dev/null) || got=$?
  [[ $got == "$code" ]] || { echo "$output" && fail "exit code $got instead of $code: $*"; }
}

# expect_text PATTERN: fails unless the last command said it.
expect_text() {
  grep -q -e "$1" <<<"$output" || { echo "$output" && fail "nothing says: $1"; }
}

# build_and_test FOLDER BUILD OPTION...: as somebody outside the repository does. The variable
# `common_folder` may name a folder that holds both the sources and the build.
build_and_test() {
  local folder=$1 build=$2
  shift 2
  # Paths below it become relative, so that the compiler's cache also serves another clone.
  export CCACHE_BASEDIR=${common_folder:-$build}
  expect 0 cmake -S "$folder" -B "$build" "$@"
  expect 0 cmake --build "$build"
  expect 0 ctest --test-dir "$build" --output-on-failure --no-tests=error
}

# expect_compiles COMPILER ARGUMENT...: checks one file, through the compiler's cache if any.
expect_compiles() {
  CCACHE_BASEDIR=$root expect 0 "${CMAKE_CXX_COMPILER_LAUNCHER:-env}" \
    "$1" -std=c++20 -fsyntax-only "${@:2}"
}

# make_repository FOLDER: one with a single commit of every file that ours tracks, as it is now.
make_repository() {
  local identity=(-c user.name=consumer -c user.email=consumer@localhost)
  rm -rf "$1"
  mkdir -p "$1"
  git -C "$root" ls-files -z |
    tar -C "$root" --null --files-from=- --ignore-failed-read --create | tar -C "$1" --extract
  git -C "$1" init --quiet --initial-branch=main
  git -C "$1" add --all --force
  git -C "$1" "${identity[@]}" commit --quiet --message="as it is"
}
