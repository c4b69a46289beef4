#include "sim/explore/explorers/coverage.h"

#include <bit>
#include <cmath>
#include <utility>

#include "sim/core/arena/arena.h"

namespace seedbed {
namespace {

// Beyond this, new features are ignored, so that a long hunt keeps a bounded table.
constexpr size_t kMaxFeatures = size_t{1} << 17;
// A step is rare if fewer than one in this many steps are like it.
constexpr uint64_t kRareOneIn = 1000;

}  // namespace

// The first entry takes the hits of features that do not fit in the table.
uint32_t Coverage::add_feature(uint64_t key) {
  if (features_.size() == kMaxFeatures) return 0;
  const RunArena::Outside outside;
  const auto index = static_cast<uint32_t>(features_.size());
  features_.push_back({.key = key});
  touched_.reserve(features_.capacity());
  steps_.reserve(features_.capacity());
  index_[{key | 1, key}] = index;
  return index;
}

Coverage::Feature& Coverage::hit(uint64_t key) {
  const uint32_t* known = index_.find({key | 1, key});
  const uint32_t index = known != nullptr ? *known : add_feature(key);
  Feature& feature = features_[index];
  if (feature.hits_in_run++ == 0) touched_.push_back(index);
  return feature;
}

void Coverage::on_step(const TraceEvent& event, const NodeStep& step) {
  now_ = event.time;
  Feature& single = hit(step.id);
  if (single.action == 0) {
    single.action = step.action;
    steps_.push_back(static_cast<uint32_t>(&single - features_.data()));
  }
  if (event.kind == EventKind::kProbe && single.runs < 2 && protocol_.leads)
    single.leads = protocol_.leads(event).value_or(false);
  const bool is_rare = (single.hits + single.hits_in_run) * kRareOneIn < ++step_hits_;
  hit(mix(step.previous, step.id));
  if (!is_rare) return;
  hit(mix(rare_action_ + (event.node == rare_node_ ? 1 : 0), step.action));
  rare_action_ = step.action;
  rare_node_ = event.node;
}

void Coverage::on_near_miss(NodeId /*node*/, uint64_t name_hash, uint64_t distance) {
  hit(mix(name_hash, distance == 0 ? 1 : 0));
  const RunArena::Outside outside;
  NearMiss& closest = closest_in_run_[name_hash];
  if (distance < closest.distance) closest = {distance, {.time = now_}};
}

void Coverage::hit_counts(const Tally& tally) {
  for (const auto& [name, count] : tally) {
    if (count > 0) hit(hash_bytes(name, std::bit_width(count)));
  }
}

Harvest Coverage::end_run(const std::shared_ptr<const Trial>& trial, const RunResult& result) {
  hit_counts(result.probes);
  hit_counts(result.faults);
  Harvest harvest;
  for (const uint32_t index : touched_) {
    Feature& feature = features_[index];
    const uint32_t added = std::exchange(feature.hits_in_run, 0);
    harvest.gain += std::log1p(static_cast<double>(added) / static_cast<double>(1 + feature.hits));
    feature.hits += added;
    if (++feature.runs <= 3) harvest.rare_features.push_back(feature.key);
  }
  for (auto& [name, miss] : closest_in_run_) {
    if (trial == nullptr) break;
    miss.moment.trial = trial;
    NearMiss& closest = closest_[name];
    if (miss.distance <= closest.distance) closest = miss;
  }
  closest_in_run_.clear();
  touched_.clear();
  rare_action_ = 0;
  return harvest;
}

const Moment* Coverage::choose_closest_moment(TrialDice& dice) const {
  return closest_.empty() ? nullptr : &dice.one_of(closest_).second.moment;
}

std::vector<Coverage::KnownStep> Coverage::steps() const {
  std::vector<KnownStep> known;
  for (const uint32_t index : steps_) {
    const Feature& step = features_[index];
    known.push_back({.id = step.key,
                     .action = step.action,
                     .share = static_cast<double>(step.hits) / static_cast<double>(step_hits_),
                     .leads = step.leads});
  }
  return known;
}

}  // namespace seedbed
