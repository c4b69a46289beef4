// The rules on which services rest that only hear of each other, each a small function with a name.
// Each mutant is written beside the rule that it breaks, in rules.cc; those of any service are in
// protocols/services/rules.h.
#pragma once

#include <string>

#include "protocols/choreography/core/letters.h"
#include "protocols/choreography/mutants.h"
#include "protocols/services/rules.h"

namespace seedbed::choreography {

class Rules {
 public:
  explicit Rules(Mutant mutant = Mutant::kNone) : mutant_(mutant) {}

  // Whether a service that restarts goes on with what it had heard.
  bool resumes() const;
  // Whether what a service tells is in the transaction that it tells of.
  bool tells_in_transaction() const;
  // Whether a service minds that a step is to be taken back, given whether it has heard of it.
  bool minds_refusal(bool has_come) const;
  // Whether a reservation that expires is released only if the order is refused as a whole.
  bool asks_before_release() const;
  // Whether a reservation expires in spite of a crash.
  bool keeps_timers() const;
  // Whether the bus keeps an event with which its listener fails again and again.
  bool keeps_dead_letters() const;
  // Whether the monitor watches an order that is not over, given whether it is behind its pivot.
  bool watches(bool certain) const;

  // Whether the bus delivers an event only once its own disk has it.
  bool delivers_only_durable() const;
  // Whether the bus delivers a letter as fixed by an operator. `operated`: an operator has revived
  // some letters since the bus started.
  bool is_fixed(LetterState state, bool operated) const;
  // The checkpoint of the bus.
  std::string checkpoint(const PackedLetters& letters) const;
  // Those of any service.
  services::Rules of_services() const;

 private:
  Mutant mutant_;
};

}  // namespace seedbed::choreography
