// UncertaintyInterval: the timestamps above a read at which a value may nevertheless have been
// written before the reader began, because the writer's clock was ahead. A read that meets such a
// value must move above it (CockroachDB, pkg/kv/kvserver/uncertainty/doc.go).
//
//        visible         |        uncertain         |      concurrent
//   ---------------------+--------------------------+---------------------->
//                  read timestamp            global limit = start + maximum offset
//
// Observed timestamps narrow the interval. Each value has a local timestamp: the leaseholder's
// clock when it was written, or the value's own timestamp if that is lower. If that is above what
// the reader has already seen on the same clock, the value was written after the reader began.
#pragma once

#include "protocols/parts/mvcc/timestamp.h"

namespace seedbed::cockroach {

struct UncertaintyInterval {
  mvcc::Timestamp global_limit;
  mvcc::Timestamp local_limit;

  // For a value above the read timestamp.
  bool is_uncertain(mvcc::Timestamp version, mvcc::Timestamp local) const {
    return version <= global_limit && local <= local_limit;
  }
};

}  // namespace seedbed::cockroach
