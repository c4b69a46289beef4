// FunctionStrikes: a server's part in the faults that begin when one of its threads enters a
// function. The thread waits from its entry on. The other threads get their time either after the
// pause, or before the node dies.
//
//   port.use_function_port(&strikes);
//   strikes.carry_out(guest);             // Blocks. Call it after each slice.
#pragma once

#include <optional>
#include <string>

#include "sim/fault/function_faults.h"
#include "sim/os/supervisor/guest.h"
#include "sim/os/supervisor/stalls/function_port.h"
#include "sim/programs/node/pacer.h"

namespace seedbed::programs {

class FunctionStrikes final : public guest::FunctionPort {
 public:
  // The arguments must outlive this object.
  FunctionStrikes(Env& env, FunctionFaults& faults, WorldPort& port, Pacer& pacer)
      : env_(env), faults_(faults), port_(port), pacer_(pacer) {}

  // Blocks while the node is paused. The effects of the slice must have left the node.
  void carry_out(guest::Guest& guest);

  std::vector<std::string_view> awaited() override { return faults_.awaited_at(env_.self()); }
  bool enter(std::string_view function) override;
  bool is_surveying() override { return faults_.is_surveying(); }
  void note_seen(std::string function, uint32_t remoteness) override {
    faults_.note_seen({std::move(function), remoteness});
  }

 private:
  void set_off(uint32_t id);
  void finish(guest::Guest& guest, const FunctionFaults::Strike& strike);

  Env& env_;
  FunctionFaults& faults_;
  WorldPort& port_;
  Pacer& pacer_;
  // From the entry until carry_out().
  std::optional<FunctionFaults::Strike> strike_;
  std::string function_;
};

}  // namespace seedbed::programs
