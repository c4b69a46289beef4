// EventWords: formats the events of a trace as sentences.
//
//   EventWords words({"n1", "n2", "c1"}, &protocol);
//   words.tell(event)        // "7.204 s  c1 asks put(k1,"5")"
//
// Pass every event, in order.
#pragma once

#include <string>
#include <vector>

#include "sim/core/event.h"
#include "sim/report/operation_words.h"
#include "sim/run/protocol.h"
#include "sim/trace/describe.h"

namespace seedbed {

class EventWords {
 public:
  // If `protocol` is null, probes have no captions.
  EventWords(std::vector<std::string> nodes, const ProtocolSpec* protocol);

  std::string tell(const TraceEvent& event);

 private:
  std::string sentence(const TraceEvent& event);
  std::string probe(const TraceEvent& event) const;

  Describer words_;
  const ProtocolSpec* protocol_;
  OperationWords operations_;
};

}  // namespace seedbed
