#!/usr/bin/env bash
# shard.sh FOLDER K N HUNT_ARGUMENT...: runs shard K of N of a hunt. Its store and its output go
# to FOLDER/shard-K. The same command continues a shard that was killed.
#
#   SEEDBED          the program [seedbed]
#   SEEDBED_WORKERS  processes of this shard [one for each core]
#
# The script exits with 0 if the hunt came to a result, also if that is a bug: a scheduler should
# retry only a shard that did not finish. merge.sh gives the verdict.
set -uo pipefail
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/common.sh"

(($# >= 4)) || refuse "usage: shard.sh FOLDER K N HUNT_ARGUMENT..."
folder=$1/shard-$2 shard=$2/$3 options=("${@:4}")
expect_count K "$2"
expect_count N "$3"
hide_variables_of_attempt
find_seedbed
add_default --explorer auto
if [[ ${SEEDBED_WORKERS:-} ]]; then add_default --workers "$SEEDBED_WORKERS"; fi
{ mkdir -p -- "$folder" && touch -- "$folder/unfinished"; } || exit "$exit_usage"

"$seedbed" hunt "${options[@]}" --shard "$shard" --store "$folder/hunt.sqlite" \
  --record "$folder/found" >>"$folder/hunt.txt" 2>&1 &
hunt=$!
# Kubernetes signals only the first process of a container.
trap 'kill -TERM "$hunt" 2>/dev/null; wait "$hunt"; exit "$exit_interrupted"' INT TERM
wait "$hunt"
status=$?
echo "shard $shard ended with exit code $status: $folder/hunt.txt"
if [[ $status =~ ^[01267]$ ]]; then rm -- "$folder/unfinished" && exit 0; fi
tail -n 5 -- "$folder/hunt.txt" >&2
exit "$status"
