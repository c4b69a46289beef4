// Merge: the stores of several shards as one hunt.
//
//   Merger merger;
//   for (const std::string& path : paths) merger.add(read_last_hunt(path), path);
//   const StoredHunt whole = merger.take();
//   const std::vector<Shortfall> missing = shortfalls_of(whole);
//
// The result does not change if a store is added twice, or together with an earlier merge of it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/explore/campaign.pb.h"
#include "sim/explore/campaign/kept.h"
#include "sim/explore/campaign/seed_set.h"
#include "sim/explore/campaign/store.h"

namespace seedbed {

// Begins the part of StoreKey::revision that is random, because the files of a program are unknown.
inline constexpr std::string_view kUnknownProgram = "+unknown-";
// Begins the last part of StoreKey::revision: the digest of a program's environment. The shards of
// a hunt may differ in it. Their merged results belong to no environment, so no hunt goes on from
// them.
inline constexpr std::string_view kProgramEnvironment = "+env-";

// The last hunt of a store, with all that the store knows of its scenarios.
struct StoredHunt {
  std::vector<explore::HuntPlan> plans;  // one for each start of a shard; none in an empty store
  std::vector<explore::HuntPlan::Target> targets;  // of all plans, each once
  std::vector<Kept> kept;                          // one for each target
};

// Throws ConfigError if the file is no store. For a store of a release that kept no plans, the
// campaigns of its last revision are taken.
StoredHunt read_last_hunt(const std::string& path);

// The command that shows a finding again.
using ReproduceTarget =
    std::function<std::string(const explore::HuntPlan::Target&, const CampaignFinding&)>;

// Adds the hunt to the store, which is made if it does not exist. Returns it together with the
// store's last hunt if the two can be merged, and with what the store knew of its scenarios.
// Throws ConfigError or StoreError; then nothing is written.
StoredHunt merge_into(const std::string& path, StoredHunt hunt, const ReproduceTarget& reproduce);

// Whether the plans are of the same hunt, perhaps of different shards of it.
bool is_same_hunt(const explore::HuntPlan& a, const explore::HuntPlan& b);

class Merger {
 public:
  // Why `hunt` cannot be merged with those before, such as "another revision"; empty if it can.
  std::string conflict_with(const StoredHunt& hunt) const;
  // `hunt` has no conflict.
  void add(StoredHunt hunt);
  StoredHunt take();

 private:
  std::map<std::string, explore::HuntPlan> plans_;  // by their bytes
  std::vector<explore::HuntPlan::Target> targets_;
  std::vector<KeptUnion> unions_;  // one for each target
};

// What the shards of one hunt were to do and have not done.
struct Shortfall {
  uint64_t shards = 0;    // the N of --shard K/N; 0: the hunt had none
  SeedSet absent_shards;  // no store is theirs
  SeedSet unfinished_shards;
  std::map<size_t, SeedSet> seeds;  // that were not run, by target
};

// Only of hunts that lack something.
std::vector<Shortfall> shortfalls_of(const StoredHunt& hunt);

}  // namespace seedbed
