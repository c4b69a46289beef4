// OperationWords: formats client requests and responses.
//
//   OperationWords words;
//   words.tell(invocation)       // put(x,"5")
//   words.tell(its_return)       // ok; returned "5"; timeout
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/core/event.h"
#include "sim/history/operation.h"

namespace seedbed {

class OperationWords {
 public:
  // Formats an `invoke` or `return` event. Events must be passed in order.
  std::string tell(const TraceEvent& event);

 private:
  std::map<uint64_t, Operation> asked_;  // invoked, and not yet returned
};

}  // namespace seedbed
