# The first check of each script. Sourced, also by the bash 3.2 of macOS, and starts no process.
# shellcheck shell=bash

# require_linux: on any other system, says what to do instead and exits with 4.
require_linux() {
  local system=$OSTYPE machine="a Linux virtual machine"
  case $OSTYPE in
    linux*) return 0 ;;
    darwin*) system=macOS ;;
    msys* | cygwin*) system=Windows machine="WSL 2" ;;
  esac
  printf 'seedbed: %s\n' "Seedbed runs only on Linux, and this is $system." \
    "Open this folder in its development container (.devcontainer), or use $machine." \
    "See docs/guide/install.md." >&2
  exit 4
}
