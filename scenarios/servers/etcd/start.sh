#!/bin/sh
# start.sh OPTION...: starts etcd with three settings whose names differ between versions. They are
# variables, because a version ignores those that it does not know.
test -s /tmp/etcd_help || etcd --help >/tmp/etcd_help 2>&1
prefix=ETCD
if grep -q experimental-compaction /tmp/etcd_help; then prefix=ETCD_EXPERIMENTAL; fi
export "${prefix}_COMPACTION_BATCH_LIMIT=${COMPACTION_BATCH:?}"
export "${prefix}_SNAPSHOT_CATCHUP_ENTRIES=${CATCH_UP_ENTRIES:?}"
export "${prefix}_WATCH_PROGRESS_NOTIFY_INTERVAL=${PROGRESS_INTERVAL:?}"
exec etcd "$@"
