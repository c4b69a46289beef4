// Invariants:
//  1. Versions and memberships are durable before they leave the server.
//  2. A stored key with an entry in last_dots_ has all versions of that actor, or newer ones. When
//     the key goes, its actor is retired, so no dot is used twice (Riak's per-key actor epochs).
//  3. No object has a version that the certificate of its key supersedes.
//  4. With full_transfers, a copy that has counted as an owner's has no hints. It is therefore
//     handed to all N owners, and no change of the ring leaves a write on fewer than W disks.
//  5. A departed server has no objects.
#include "protocols/dynamo/replica.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/join.h"
#include "sim/world/shown_state.h"

namespace seedbed::dynamo {
namespace {

// clocks::renamed() has this many names for each incarnation.
constexpr uint32_t kActorsPerIncarnation = 1 << 16;

}  // namespace

Replica::Replica(Env& env, const Cluster& cluster, Rules rules)
    : env_(env),
      cluster_(cluster),
      rules_(rules),
      machine_(env, kLogDirectory,
               {.checkpoint_every = static_cast<uint64_t>(cluster.options.checkpoint_every()),
                .recovered = ProbeName("dynamo.recovered"),
                .refused = ProbeName("dynamo.refused_to_start")}),
      actor_(clocks::replica_of(env.self(), number(env.incarnation()))) {}

bool Replica::recover() {
  if (!machine_.recover()) return false;
  membership_ = state().membership;
  rebuild_ring();
  if (!rules_.hands_off_recovered_objects()) foreign_keys_.clear();
  if (shows_details_) {
    for (const auto& [key, object] : state().objects) show_object(key);
  }
  return true;
}

void Replica::show_object(const std::string& key) {
  constexpr size_t kMaxVersions = 8;
  constexpr size_t kMaxVectorBytes = 200;
  const Object& object = state().object(key);
  std::vector<std::string> versions;
  for (const Version& version : object.versions) {
    if (versions.size() == kMaxVersions) break;
    const VersionVector& seen = version.clock.seen;
    versions.push_back(
        fmt::format(R"({{"value":{},"dot":"{}","after":{}}})",
                    shown_string(version.value ? value_text(*version.value) : "tombstone"),
                    to_string(version.clock.dot),
                    shown_string(seen.empty() ? "" : to_string(seen), kMaxVectorBytes)));
  }
  std::vector<std::string> hints;
  for (const NodeId owner : object.hints) hints.push_back(fmt::format(R"("n{}")", number(owner)));
  show_state(env_,
             fmt::format(R"({{"replicated_key":{},"siblings":{},"versions":[{}],"hints":[{}]}})",
                         shown_string(key), object.versions.size(), join_with(versions, ","),
                         join_with(hints, ",")));
}

void Replica::merge_membership(const Counters& changes) {
  Counters merged = membership_;
  if (!raise(&merged, changes)) return;
  machine_.change(kMembershipRecord, counters_record(merged).SerializeAsString());
  machine_.await();
  if (raise(&membership_, merged)) rebuild_ring();
}

void Replica::rebuild_ring() {
  ring_ = cluster_.ring(membership_);
  foreign_keys_.clear();
  trees_.clear();
  for (const auto& [key, object] : state().objects) index(key);
}

std::vector<NodeId> Replica::owners(const std::string& key) const {
  return rules_.preference_list(ring_, key, cluster_.n());
}

void Replica::index(const std::string& key) {
  const Versions& versions = state().object(key).versions;
  const std::vector<NodeId> servers = owners(key);
  if (includes(servers, env_.self())) {
    for (const NodeId peer : servers) {
      if (peer != env_.self()) trees_[peer].set(key, digest_of(versions));
    }
  } else if (versions.empty()) {
    foreign_keys_.erase(key);
  } else {
    foreign_keys_.insert(key);
  }
}

void Replica::log_object(RecordType type, const wire::Object& record) {
  const std::string& key = record.key();
  machine_.change(type, record.SerializeAsString());
  index(key);
  if (shows_details_) show_object(key);
  const auto last = last_dots_.find(key);
  if (last == last_dots_.end() || state().objects.contains(key)) return;
  if (last->second.replica == actor_ && rules_.renews_actor()) {
    actor_ = clocks::renamed(actor_, env_.incarnation());
    if ((clocks::life_of(actor_) + 1) % kActorsPerIncarnation == 0) {
      env_.fail_stop("this incarnation has no more actor names");
    }
  }
  last_dots_.erase(last);
}

Dot Replica::next_dot(const std::string& key) {
  Dot& last = last_dots_.try_emplace(key, Dot{.replica = actor_}).first->second;
  ++last.number;
  return last;
}

uint64_t Replica::generation() const {
  return uint64_t{number(env_.incarnation())} << 32 | certifications_;
}

// All three sets are compared at once. A version can supersede a tombstone without superseding the
// values that the tombstone deleted, if its writer read a replica that had removed the tombstone.
Versions Replica::siblings_with(const std::string& key, const Versions& received) const {
  return newest(united(united(state().object(key).versions, received), state().certificate(key)),
                cluster_.options.conflicts());
}

std::vector<NodeId> Replica::hints_with(const std::string& key, std::optional<NodeId> hint) {
  const Object& held = state().object(key);
  const bool is_for_all_owners = !hint || (!held.versions.empty() && held.hints.empty());
  if (is_for_all_owners && rules_.transfers_in_full(cluster_.options)) return {};
  std::vector<NodeId> hints = held.hints;
  if (hint && !includes(hints, *hint)) {
    hints.insert(std::upper_bound(hints.begin(), hints.end(), *hint), *hint);
    env_.reached("dynamo.hint_stored");
  }
  return hints;
}

void Replica::record_forwarded(const RequestId& write) {
  machine_.change(kSessionsRecord,
                  counters_record({{write.client, write.number}}).SerializeAsString());
  machine_.await();
}

void Replica::create_version(const wire::Put::Request& request, VersionVector context) {
  const std::string& key = request.key();
  const Object& held = state().object(key);
  Version version{.clock = {.dot = next_dot(key)},
                  .write = id_from(request.id()),
                  .timestamp = rules_.timestamp(env_.wall_now().time_since_epoch())};
  if (request.has_value()) version.value = request.value();
  if (cluster_.options.conflicts() == wire::SIBLINGS) {
    version.clock.seen = rules_.context_of_write(std::move(context), held.versions);
  }
  wire::Object record =
      object_record(key, {siblings_with(key, {version}), hints_with(key, std::nullopt)});
  store(version, record.mutable_created());
  log_object(kObjectRecord, record);
}

wire::Store::Request Replica::offer(const std::string& key, wire::Store::Purpose purpose) {
  wire::Store::Request request;
  request.set_purpose(purpose);
  request.set_key(key);
  store(state().object(key).versions, request.mutable_versions());
  store({{env_.self(), generation()}}, request.mutable_generations());
  machine_.await();
  return request;
}

wire::Certify::Request Replica::offer(const std::vector<wire::Object>& tombstones) {
  wire::Certify::Request request;
  request.mutable_tombstones()->Add(tombstones.begin(), tombstones.end());
  store({{env_.self(), generation()}}, request.mutable_generations());
  machine_.await();
  return request;
}

void Replica::drop(const std::string& key) {
  INVARIANT(!includes(owners(key), env_.self()), "an owner drops {}", value_text(key));
  log_object(kObjectRecord, object_record(key, {}));
}

void Replica::drop_certificates() {
  while (!state().certificates.empty()) {
    log_object(kCertificateRecord, object_record(state().certificates.begin()->first, {}));
  }
}

wire::Fetch::Response Replica::on_fetch(const wire::Fetch::Request& request) {
  wire::Fetch::Response response;
  response.set_round(request.round());
  response.set_generation(generation());
  store(state().object(request.key()).versions, response.mutable_versions());
  machine_.await();
  return response;
}

bool Replica::is_fenced(const WireCounters& generations) {
  for (const wire::Counter& source : generations) {
    if (rules_.is_fenced(source.value(), counter_of(state().fences, NodeId{source.node()}))) {
      env_.reached("dynamo.fenced");
      return true;
    }
  }
  return false;
}

wire::Store::Response Replica::on_store(const wire::Store::Request& request) {
  wire::Store::Response response;
  if (is_departed() || is_fenced(request.generations())) return response;
  const std::string& key = request.key();
  const bool is_owner = includes(owners(key), env_.self());
  // Two servers with different rings could otherwise hand a key to each other, and both drop it.
  if (request.purpose() == wire::Store::HANDOFF && !is_owner) return response;
  const Versions received = versions_from(request.versions());
  const NodeId owner{request.owner()};
  const bool is_hinted =
      request.purpose() == wire::Store::WRITE && owner != env_.self() && !is_owner;
  const Object object{
      .versions = rules_.merges(request.purpose()) ? siblings_with(key, received) : received,
      .hints = hints_with(key, is_hinted ? std::optional(owner) : std::nullopt)};
  if (object != state().object(key) && rules_.stores(request.purpose())) {
    log_object(kObjectRecord, object_record(key, object));
  }
  if (rules_.acknowledges_only_durable()) machine_.await();
  response.set_stored(true);
  return response;
}

wire::Certify::Response Replica::on_certify(const wire::Certify::Request& request) {
  wire::Certify::Response response;
  if (is_departed() || is_fenced(request.generations())) return response;
  for (const wire::Object& deleted : request.tombstones()) {
    const std::string& key = deleted.key();
    const Versions tombstones = versions_from(deleted.versions());
    const Object& held = state().object(key);
    const Object object{.versions = siblings_with(key, tombstones), .hints = held.hints};
    if (!held.versions.empty() && object != held) {
      log_object(kObjectRecord, object_record(key, object));
    }
    const Versions certificate = united(state().certificate(key), tombstones);
    if (certificate != state().certificate(key)) {
      log_object(kCertificateRecord, object_record(key, {certificate}));
    }
  }
  ++certifications_;
  response.mutable_generation()->set_node(number(env_.self()));
  response.mutable_generation()->set_value(generation());
  machine_.await();
  return response;
}

wire::Reap::Response Replica::on_reap(const wire::Reap::Request& request) {
  // The log keeps its order, so the fences are durable before a tombstone is gone.
  machine_.change(kFencesRecord,
                  counters_record(counters_from(request.fences())).SerializeAsString());
  for (const wire::Object& deleted : request.tombstones()) log_object(kReapRecord, deleted);
  machine_.await();
  return {};
}

}  // namespace seedbed::dynamo
