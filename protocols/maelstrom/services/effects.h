// The probes by which services report their actions. Checks read them, and diagrams show them:
// "commits t7".
#pragma once

#include <string>
#include <string_view>

#include "protocols/maelstrom/body.h"
#include "protocols/maelstrom/maelstrom.pb.h"
#include "sim/world/env.h"

namespace seedbed::maelstrom {

namespace effect {
inline constexpr std::string_view kLooksUp = "looks up";
inline constexpr std::string_view kStores = "stores";
inline constexpr std::string_view kPrepares = "prepares";
inline constexpr std::string_view kRefuses = "refuses";
inline constexpr std::string_view kCommits = "commits";
inline constexpr std::string_view kAborts = "aborts";
inline constexpr std::string_view kDoes = "does";
inline constexpr std::string_view kUndoes = "undoes";
}  // namespace effect

inline std::string subject_text(const Json& subject) {
  return subject.is_string() ? subject.get<std::string>() : to_line(subject);
}

inline void tell_effect(Env& env, std::string_view what, const Json& subject) {
  wire::Effect effect;
  effect.set_what(std::string(what));
  effect.set_subject(subject_text(subject));
  env.probe(effect);
}

}  // namespace seedbed::maelstrom
