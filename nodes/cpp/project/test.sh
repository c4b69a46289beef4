#!/bin/sh
# Builds the bank and hunts for a run that breaks its invariant. Exits with 0 if there is none.
set -eu
cd "$(dirname "$0")"
if ! command -v seedbed >/dev/null; then
  echo "there is no command seedbed: install Seedbed, and put it on the PATH" >&2
  exit 4
fi
mkdir -p build
c++ -std=c++20 -o build/bank bank.cc
exec seedbed test bank.textproto --explorer auto --seeds "${SEEDBED_SEEDS:-20}" \
  --shrink-time "${SEEDBED_SHRINK_TIME:-20s}"
