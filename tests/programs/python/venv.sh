# Sourced by the scripts of this folder.
# shellcheck shell=bash

export PIP_DISABLE_PIP_VERSION_CHECK=1

# make_venv FOLDER PIP_ARGUMENT...: a virtual environment with these packages, or a skipped test.
make_venv() {
  # The system's interpreter starts twice as fast as one that a version manager has built, and each
  # run starts it for every node.
  local python=/usr/bin/python3
  "$python" -c 'import ensurepip, sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null ||
    python=python3
  if ! "$python" -m venv --clear "$1"; then
    echo "package python3-venv is not installed"
    exit 77
  fi
  if (($# > 1)) && ! "$1/bin/pip" install --quiet "${@:2}"; then
    echo "package pytest is not installed"
    exit 77
  fi
}
