#include "protocols/crdt/checks/names.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/crdt/checks/disks.h"
#include "protocols/crdt/checks/true_history.h"
#include "protocols/crdt/crdt.pb.h"
#include "protocols/crdt/wire.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/convergence.h"

namespace seedbed::crdt {
namespace {

class UnwipedConverge final : public ConvergenceChecker {
 public:
  UnwipedConverge(DigestOf digest, const std::map<NodeId, Fact>& wiped)
      : ConvergenceChecker("Converged", std::move(digest)), wiped_(wiped) {}

 private:
  bool takes_part(NodeId node) const override { return !wiped_.contains(node); }

  const std::map<NodeId, Fact>& wiped_;
};

}  // namespace

NamesGivenTwice::NamesGivenTwice(std::unique_ptr<Checker> converged,
                                 std::shared_ptr<ShownStates> shown)
    : ExcusedChecker(std::move(converged)), shown_(std::move(shown)) {
  unaffected_ = std::make_unique<UnwipedConverge>(
      [this](const TraceEvent& event) { return unaffected_digest(event); }, wiped_);
}

void NamesGivenTwice::on_event(const TraceEvent& event) {
  shown_->follow(event);
  ExcusedChecker::on_event(event);
  unaffected_->on_event(event);
  if (is_wipe(event)) wiped_.try_emplace(event.node, fact(event, "loses its disk"));
  if (const auto* made = payload_as<wire::Made>(event)) note_update(event, *made);
}

void NamesGivenTwice::note_update(const TraceEvent& event, const wire::Made& made) {
  const clocks::Dot dot = dot_from(made.name());
  const std::string owner = name_of(made.request().key());
  const auto [earlier, is_new] = owners_.try_emplace(dot, owner);
  if (is_new) return;
  // Without a wipe, the earlier update was lost in a crash before any other replica had it.
  if (wiped_.contains(event.node)) {
    affected_.insert({earlier->second, owner});
    if (!first_reuse_) {
      first_reuse_ =
          fact(event, fmt::format("reuses the dot {} of an earlier update", to_string(dot)));
    }
  }
  earlier->second = owner;
}

std::optional<std::string> NamesGivenTwice::unaffected_digest(const TraceEvent& event) const {
  if (shown_->latest() == nullptr) return std::nullopt;
  const ShownState& state = shown_->of(event.node);
  std::string digest = to_string(state.seen);
  for (const auto& [key, value] : state.values) {
    if (!affected_.contains(name_of(key))) digest += fmt::format("; {}={}", key, value);
  }
  return digest;
}

std::optional<Excuse> NamesGivenTwice::excuse(const CheckResult& /*broken*/) {
  unaffected_->finish();
  if (wiped_.empty() || unaffected_->violated()) return std::nullopt;
  std::vector<Fact> facts;
  for (const auto& [replica, wipe] : wiped_) facts.push_back(wipe);
  if (first_reuse_) facts.push_back(*first_reuse_);
  std::sort(facts.begin(), facts.end(),
            [](const Fact& a, const Fact& b) { return a.event < b.event; });
  return Excuse{.weakness = "CRDT-A1",
                .because = "a replica that had lost its disk kept its old name",
                .facts = std::move(facts)};
}

}  // namespace seedbed::crdt
