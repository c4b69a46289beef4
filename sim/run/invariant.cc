#include "sim/run/invariant.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "sim/check/payload.h"
#include "sim/check/text.h"
#include "sim/core/join.h"
#include "sim/world/published_text.h"

namespace seedbed {
namespace {

// Thrown through the user's function.
struct MisreadVariable {
  std::string what;
};

}  // namespace

const PublishedValue* PublishedNode::find(std::string_view name) const {
  if (!names_read_->contains(name)) names_read_->emplace(name);
  const auto found = variables_.find(name);
  return found == variables_.end() ? nullptr : &found->second.value;
}

bool PublishedNode::has(std::string_view name) const {
  const PublishedValue* const value = find(name);
  return value != nullptr && !(value->numbers.empty() && value->texts.empty());
}

int64_t PublishedNode::number(std::string_view name) const {
  const std::vector<int64_t>& all = numbers(name);
  return all.empty() ? 0 : all.front();
}

std::string PublishedNode::text(std::string_view name) const {
  const std::vector<std::string>& all = texts(name);
  return all.empty() ? std::string() : all.front();
}

// Reading a text as a number would make an invariant that cannot fail.
const std::vector<int64_t>& PublishedNode::numbers(std::string_view name) const {
  static const std::vector<int64_t> none;
  const PublishedValue* const value = find(name);
  if (value != nullptr && !value->texts.empty())
    throw MisreadVariable{fmt::format("it reads `{}` as a number, but that is a text", name)};
  return value == nullptr ? none : value->numbers;
}

const std::vector<std::string>& PublishedNode::texts(std::string_view name) const {
  static const std::vector<std::string> none;
  const PublishedValue* const value = find(name);
  if (value != nullptr && !value->numbers.empty())
    throw MisreadVariable{fmt::format("it reads `{}` as a text, but that is a number", name)};
  return value == nullptr ? none : value->texts;
}

bool PublishedNode::is(std::string_view name, const PublishedValue& value) const {
  if (find(name) == nullptr) return false;
  if (!value.numbers.empty()) return numbers(name) == value.numbers;
  if (!value.texts.empty()) return texts(name) == value.texts;
  return !has(name);
}

size_t PublishedNodes::count(std::string_view name, const PublishedValue& value) const {
  return static_cast<size_t>(std::ranges::count_if(
      nodes_, [&](const PublishedNode& node) { return node.is(name, value); }));
}

class InvariantChecker final : public Checker {
 public:
  // Returns the nodes that break the invariant; none if it holds.
  using Judge = std::function<std::vector<const PublishedNode*>(const PublishedNodes& nodes)>;

  InvariantChecker(std::string name, const Setup& setup, Judge judge)
      : Checker(std::move(name)), clients_(setup.clients), judge_(std::move(judge)) {}

  EventKinds interests() const override { return EventKinds(EventKind::kProbe, EventKind::kCrash); }
  bool needs(Topic topic) const override { return is_about<world::Published>(topic); }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kCrash) {
      end_step();
      std::erase_if(nodes_.nodes_,
                    [&](const PublishedNode& one) { return one.id() == event.node; });
    } else if (const auto* variable = payload_as<world::Published>(event)) {
      const bool is_same_step = event.node == step_.node && event.time == step_.time &&
                                !names_of_step_.contains(variable->name());
      if (!is_same_step) end_step();
      store(event, *variable);
    }
  }

  void finish() override {
    end_step();
    const auto is_published = [this](const std::string& name) { return published_.contains(name); };
    if (std::ranges::any_of(names_read_, is_published)) return evaluated(steps_);
    conclude(CheckStatus::kInconclusive,
             names_read_.empty()
                 ? "too few nodes have called Env::publish(), so there was nothing to judge"
                 : fmt::format("no node has published `{}`", join_with(names_read_, "` or `")));
  }

  // A hunt then names a variable that no run has published, which is probably misspelt.
  std::vector<std::pair<std::string, uint64_t>> goals() const override {
    std::vector<std::pair<std::string, uint64_t>> all;
    for (const std::string& variable : names_read_) {
      all.emplace_back(fmt::format("reachable: a node publishes `{}` for {}", variable, name()),
                       published_.count(variable));
    }
    return all;
  }

 private:
  void store(const TraceEvent& event, const world::Published& variable) {
    std::vector<PublishedNode>& nodes = nodes_.nodes_;
    auto node = std::ranges::lower_bound(nodes, event.node, {}, &PublishedNode::id);
    if (node == nodes.end() || node->id() != event.node) {
      node = nodes.emplace(node);
      node->id_ = event.node;
      node->names_read_ = &names_read_;
    }
    PublishedNode::Variable& stored = node->variables_[variable.name()];
    stored.value.numbers.assign(variable.number().begin(), variable.number().end());
    stored.value.texts.assign(variable.text().begin(), variable.text().end());
    stored.published = fact(event, published_text(variable));
    step_ = {.index = event.index, .time = event.time, .node = event.node};
    names_of_step_.insert(variable.name());
    published_.insert(variable.name());
  }

  void end_step() {
    if (names_of_step_.empty() || violated()) return;
    names_of_step_.clear();
    try {
      const std::vector<const PublishedNode*> culprits = judge_(nodes_);
      ++steps_;
      if (!culprits.empty()) report(culprits);
    } catch (const MisreadVariable& mistake) {
      conclude(CheckStatus::kInconclusive, mistake.what);
    }
  }

  // The facts are the variables that the invariant reads, the latest ones if there are many.
  void report(const std::vector<const PublishedNode*>& culprits) {
    constexpr size_t kMaxFacts = 8;
    std::vector<Fact> facts;
    for (const PublishedNode* node : culprits) {
      for (const auto& [variable, stored] : node->variables_) {
        if (names_read_.contains(variable)) facts.push_back(stored.published);
      }
    }
    std::ranges::sort(facts, {}, &Fact::event);
    if (facts.size() > kMaxFacts) facts.erase(facts.begin(), facts.end() - kMaxFacts);
    std::map<NodeId, std::vector<std::string>> by_node;
    for (const Fact& one : facts) by_node[one.node].push_back(one.text);
    std::vector<std::string> states;
    for (const auto& [node, variables] : by_node) {
      const bool is_client = std::ranges::find(clients_, node) != clients_.end();
      states.push_back(fmt::format("{} has {}", is_client ? client_name(node) : server_name(node),
                                   join_with(variables, ", ")));
    }
    violate(step_, join_with(states, "; "), std::move(facts));
  }

  std::vector<NodeId> clients_;
  Judge judge_;
  PublishedNodes nodes_;
  TraceEvent step_;  // its last event
  std::set<std::string> names_of_step_;
  std::set<std::string> published_;
  std::set<std::string, std::less<>> names_read_;
  uint64_t steps_ = 0;
};

namespace {

CheckSpec spec_of_invariant(std::string name, std::string promise, InvariantChecker::Judge judge) {
  const auto make = [name, judge = std::move(judge)](const Setup& setup) {
    return std::make_unique<InvariantChecker>(name, setup, judge);
  };
  return {std::move(name), std::move(promise), Evidence::kWorld, make};
}

}  // namespace

CheckSpec invariant(std::string name, std::string promise,
                    std::function<bool(const PublishedNodes& nodes)> holds) {
  const auto judge = [holds = std::move(holds)](const PublishedNodes& nodes) {
    std::vector<const PublishedNode*> culprits;
    if (holds(nodes)) return culprits;
    for (const PublishedNode& node : nodes) culprits.push_back(&node);
    return culprits;
  };
  return spec_of_invariant(std::move(name), std::move(promise), judge);
}

CheckSpec invariant(std::string name, std::string promise,
                    std::function<bool(const PublishedNode& a, const PublishedNode& b)> holds) {
  const auto judge = [holds = std::move(holds)](const PublishedNodes& nodes) {
    for (const PublishedNode& a : nodes) {
      for (const PublishedNode& b : nodes) {
        if (&a != &b && !holds(a, b)) return std::vector{&a, &b};
      }
    }
    return std::vector<const PublishedNode*>();
  };
  return spec_of_invariant(std::move(name), std::move(promise), judge);
}

}  // namespace seedbed
