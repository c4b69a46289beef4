#include "protocols/maelstrom/harness/ops.h"

#include <fmt/format.h>

#include <algorithm>

namespace seedbed::maelstrom::harness {
namespace {

// [["r", 1, null]] is written as [[:r 1 nil]].
Edn edn_of_steps(const Json& steps) {
  Edn result = Edn::vector();
  for (const Json& step : steps) {
    Edn parts = Edn::vector().add(Edn::keyword(step[0].get<std::string>()));
    for (size_t i = 1; i < step.size(); ++i) parts.add(Edn::of(step[i]));
    result.add(std::move(parts));
  }
  return result;
}

Edn edn_of_value(const Op& op) {
  if (op.nemesis_value) return *op.nemesis_value;
  if (op.f == "txn" || op.f == "send" || op.f == "poll") return edn_of_steps(op.value);
  if (op.f != "echo" || !op.value.is_object()) return Edn::of(op.value);
  Edn body = Edn::map();
  for (const auto& [name, value] : op.value.items()) body.with(name, Edn::of(value));
  return body;
}

Edn edn_of_type(const Op& op) {
  if (op.nemesis_value) return Edn::keyword("info");
  return Edn::keyword(op.outcome ? to_string(*op.outcome) : "invoke");
}

Edn edn_of_process(const Op& op) {
  return op.nemesis_value ? Edn::keyword("nemesis") : Edn::number(op.process);
}

}  // namespace

Edn to_edn(const Op& op) {
  Edn map = Edn::map();
  map.with("index", Edn::number(op.index))
      .with("time", Edn::number(op.time.count()))
      .with("type", edn_of_type(op))
      .with("process", edn_of_process(op))
      .with("f", Edn::keyword(op.f))
      .with("value", edn_of_value(op));
  if (op.error) map.with("error", *op.error);
  if (op.is_final) map.with(op.f == "assign" ? "seek-to-beginning?" : "final?", Edn::boolean(true));
  return map;
}

std::string to_text(const Op& op) {
  return fmt::format("{}\t{}\t:{}\t{}{}", edn_of_process(op).line(), edn_of_type(op).line(), op.f,
                     edn_of_value(op).line(), op.error ? "\t" + op.error->line() : "");
}

std::vector<const Op*> completions_by_invocation(const Ops& ops) {
  std::vector<const Op*> completions;
  for (const Op& op : ops) {
    if (op.is_completion()) completions.push_back(&op);
  }
  std::sort(completions.begin(), completions.end(),
            [](const Op* a, const Op* b) { return a->invocation < b->invocation; });
  return completions;
}

Entry entry_of(const Ops& ops, const Op& completion) {
  Entry entry{.id = completion.invocation + 1,
              .client = NodeId{static_cast<uint32_t>(completion.process)},
              .invoked = EventIndex{completion.invocation + 1},
              .returned = EventIndex{completion.index + 1},
              .invoked_at = kStart + ops[completion.invocation].time,
              .returned_at = kStart + completion.time};
  if (completion.ok()) entry.response = Response::done();
  if (completion.outcome == Outcome::kFail) entry.response = Response::fail("refused");
  return entry;
}

}  // namespace seedbed::maelstrom::harness
