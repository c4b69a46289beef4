#include "sim/world/env.h"

#include <algorithm>
#include <stdexcept>

#include "sim/core/asides.h"
#include "sim/world/log_line.pb.h"
#include "sim/world/state_report.pb.h"

namespace seedbed {

void Env::log(std::string_view text) {
  world::LogLine line;
  line.set_text(std::string(text));
  probe(line);
}

void Env::publish(std::string_view name, const PublishedValue& value) {
  world::Published variable;
  variable.set_name(std::string(name));
  variable.mutable_number()->Add(value.numbers.begin(), value.numbers.end());
  for (const std::string& text : value.texts) variable.add_text(text);
  variable.set_form(static_cast<uint32_t>(value.form));
  probe(variable);
}

void Env::near_miss(ProbeName name, uint64_t distance) {
  if (Asides* listener = Asides::listener()) listener->on_near_miss(self(), name.hash(), distance);
}

Result<SealedMessage> Env::call_sealed_adaptive(NodeId to, SealedMessage request,
                                                const AdaptiveTimeout& timeout, Label label) {
  return call_sealed(to, std::move(request), std::min(timeout.least, timeout.most), label);
}

// Not pure virtual, so that implementations of Env without components keep compiling.
Env& Env::component(std::string_view /*name*/) {
  throw std::logic_error("this implementation of Env has no components");
}

void Env::start_component(std::string_view name,
                          std::function<std::unique_ptr<Process>(Env& env)> /*make*/) {
  component(name);
}

void Env::stop_component(std::string_view name) { component(name); }

}  // namespace seedbed
