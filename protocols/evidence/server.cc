#include "protocols/evidence/server.h"

#include <chrono>
#include <optional>
#include <utility>

#include "protocols/evidence/statements.h"
#include "protocols/parts/calls/quorum.h"
#include "protocols/parts/crypto/random_bytes.h"

namespace seedbed::evidence {
namespace {

constexpr Site kServerKey("evidence.server_key", ChoiceClass::kAmbient);
constexpr Duration kCosignTimeout = 200ms;
constexpr Duration kLongestWait = 180ms;  // for evidence; less than the timeout of a client's call

void add_key(wire::Command& command, uint64_t signer, const std::string& key) {
  wire::PublicKey& added = *command.add_keys();
  added.set_signer(signer);
  added.set_key(key);
}

}  // namespace

Server::Server(Env& env, const raft::GroupOptions& group, const wire::Options& options, Rules rules)
    : env_(env),
      rules_(rules),
      servers_(group.config.voters),
      seal_interval_(std::chrono::milliseconds(options.seal_ms())),
      ttl_(std::chrono::milliseconds(options.ttl_ms())),
      key_(crypto::random_bytes(env, kServerKey, crypto::kKeyBytes)),
      tampering_(env, rules,
                 options.leaked_keys() ? std::optional(Forger(servers_, rules)) : std::nullopt),
      changed_(env.scheduler()),
      machine_(env, group,
               Store(std::chrono::milliseconds(options.ttl_ms()), rules,
                     static_cast<size_t>(options.archived_versions()))) {}

void Server::start() {
  machine_.on_change([this] {
    changed_.notify_all();
    const wire::Applied& applied = store().last_applied();
    if (applied.position() <= reported_) return;
    reported_ = applied.position();
    env_.probe(applied);
  });
  env_.serve<wire::Access>([this](NodeId from, const wire::Access::Request& request) {
    Reply reply = request.has_write() ? put(from, request) : await_evidence(request.key(), true);
    reply.set_leader(number(machine_.presumed_leader()));
    reply.set_position(store().position());
    if (reply.has_evidence()) tampering_.on_reply(*reply.mutable_evidence());
    return reply;
  });
  env_.serve<wire::Fetch>([this](NodeId, const auto& request) { return fetch(request); });
  env_.serve<wire::Cosign>([this](NodeId, const auto& request) { return cosign(request); });
  env_.serve<wire::Keys>([this](NodeId, const auto&) {
    wire::Keys::Response response;
    for (const auto& [signer, key] : store().public_keys()) {
      wire::PublicKey& listed = *response.add_keys();
      listed.set_signer(signer);
      listed.set_key(key);
    }
    tampering_.on_keys(response);
    return response;
  });
  env_.spawn("sealer", [this] { keep_sealing(); });
  machine_.run();
}

std::string Server::stamped(wire::Command& command) {
  *command.mutable_now() = to_wire(env_.interval_now());
  return command.SerializeAsString();
}

// The proof leads to the latest head, so a version needs no signature from its own time.
wire::Fetch::Response Server::fetch(const wire::Fetch::Request& request) {
  const wire::Item* item = store().archived(request.key(), request.write());
  wire::Fetch::Response response;
  *response.mutable_request() = request;
  response.set_served(item != nullptr || machine_.leads());
  response.set_leader(number(machine_.presumed_leader()));
  response.set_position(store().position());
  if (item == nullptr) return response;
  *response.mutable_evidence() = store().evidence_of(*item);
  tampering_.on_reply(*response.mutable_evidence());
  return response;
}

// The version vector shows whether a write has been executed, so a retry needs no table of answers.
Server::Reply Server::put(NodeId from, wire::Access::Request request) {
  tampering_.on_write(request, store());
  wire::Command command;
  const wire::Record& record = *command.mutable_write() = request.write();
  const clocks::ReplicaId owner{record.owner()};
  const clocks::VersionVector written = version_of(record.version());
  Reply reply;
  while (machine_.leads()) {
    const Dots& dots = store().item(record.key()).leaf().record().version();
    const clocks::VersionVector latest = version_of(dots);
    if (latest.of(owner) >= written.of(owner)) return await_evidence(record.key(), false);
    if (!rules_.follows(written, latest, owner)) {
      *reply.mutable_conflict() = dots;
      reply.set_served(true);
      break;
    }
    if (rules_.validates_writes() && !is_signed_by_owner(from, record, request.public_key())) {
      env_.reached("evidence.write_rejected");
      reply.set_bad_signature(true);
      reply.set_served(true);
      break;
    }
    if (!store().public_keys().contains(record.owner())) {
      add_key(command, record.owner(), request.public_key());
    }
    if (!machine_.execute(stamped(command))) break;
  }
  return reply;
}

// A writer registers its key with its first write, which must come from the writer's own node.
bool Server::is_signed_by_owner(NodeId from, const wire::Record& record,
                                const std::string& offered_key) const {
  if ((record.owner() & kServerSigner) != 0) return false;
  const auto known = store().public_keys().find(record.owner());
  const bool is_new = known == store().public_keys().end();
  if (is_new && clocks::node_of(clocks::ReplicaId{record.owner()}) != from) return false;
  return crypto::verify(is_new ? offered_key : known->second, owner_statement(record, rules_),
                        record.signature());
}

bool Server::is_overdue(const wire::Item& item) {
  if (item.stage() != wire::ACTIVE && item.stage() != wire::STALE) return false;
  return nanoseconds(env_.interval_now().latest) - item.leaf().issued().earliest() > ttl_.count();
}

// The receipt of a write is not a use, so the evidence stays VALIDATED until it is read.
Server::Reply Server::await_evidence(const std::string& key, bool is_use) {
  Reply reply;
  for (const NodeTime deadline = env_.now() + kLongestWait; env_.now() < deadline;) {
    const wire::Item& item = store().item(key);
    const wire::Stage stage = item.stage();
    if (stage != wire::ACTIVE && !machine_.leads()) break;
    wire::Command command;
    // Only commands age evidence, and the sealer sends none while its rounds of signatures fail.
    if (machine_.leads() && is_overdue(item)) {
      if (!machine_.execute(stamped(command))) break;
      continue;
    }
    if (stage == wire::VALIDATED && is_use) {
      command.set_use(key);
    } else if (stage == wire::STALE || stage == wire::EXPIRED || stage == wire::ARCHIVED) {
      if (!item.has_renewal()) command.set_renew(key);
    }
    const bool proposes = command.action_case() != wire::Command::ACTION_NOT_SET;
    if (stage == wire::ACTIVE || stage == wire::STALE || (stage == wire::VALIDATED && !is_use)) {
      // Stale evidence is still valid, so the reader does not wait for its renewal.
      if (proposes && !machine_.propose(stamped(command))) env_.probe(wire::RenewalRefused());
      *reply.mutable_evidence() = store().evidence_of(item);
      reply.set_served(true);
      break;
    }
    if (!proposes) {
      changed_.wait_for(deadline - env_.now());
    } else if (!machine_.execute(stamped(command))) {
      break;
    }
  }
  return reply;
}

// Raft lets a member apply a committed entry before its own disk has it.
wire::Cosign::Response Server::cosign(const wire::Cosign::Request& request) {
  const raft::EntryId entry{.index = request.index(), .term = raft::Term{request.term()}};
  wire::Cosign::Response response;
  if (!machine_.await_applied(entry.index, kCosignTimeout) ||
      (rules_.awaits_sync_before_signing() && !machine_.await_durable(entry, kCosignTimeout)) ||
      request.size() > store().tree().size()) {
    return response;
  }
  const std::string root = store().tree().root(request.size());
  wire::Cosignature& cosignature = *response.mutable_cosignature();
  const clocks::ReplicaId self = clocks::replica_of(env_.self(), number(env_.incarnation()));
  cosignature.set_signer(kServerSigner | number(self));
  cosignature.set_signature(key_.sign(head_statement(request.size(), root)));
  response.set_public_key(key_.public_key());
  wire::Signed fact;
  fact.set_size(request.size());
  env_.probe(fact);
  return response;
}

void Server::keep_sealing() {
  for (;;) {
    machine_.await_leadership();
    env_.sleep(seal_interval_);
    if (store().tree().size() > store().head().size()) {
      seal();
    } else if (store().is_due(to_wire(env_.interval_now()))) {
      wire::Command tick;
      (void)machine_.execute(stamped(tick));
    }
  }
}

// One round of signatures covers all leaves since the last one.
void Server::seal() {
  wire::Cosign::Request request;
  request.set_size(store().tree().size());
  request.set_index(machine_.last_applied().index);
  request.set_term(number(machine_.last_applied().term));
  // These heartbeats tell the followers what is committed, so that they can apply it.
  if (!machine_.confirm()) return;
  const auto ask = [this, request](NodeId server) -> std::optional<wire::Cosign::Response> {
    auto answer = server == env_.self() ? Result<wire::Cosign::Response>(cosign(request))
                                        : env_.call_adaptive<wire::Cosign>(
                                              server, request, {.least = kCosignTimeout});
    if (!answer || !answer->has_cosignature()) return std::nullopt;
    return *std::move(answer);
  };
  const size_t quorum = calls::majority_of(servers_);
  auto answers = calls::gather(env_, "cosign", servers_, quorum, ask);
  if (!answers) return;
  answers->resize(quorum);
  wire::Command command;
  wire::Head& head = *command.mutable_certify();
  head.set_size(request.size());
  head.set_root(store().tree().root(request.size()));
  for (const wire::Cosign::Response& answer : *answers) {
    *head.add_cosignatures() = answer.cosignature();
    const uint64_t signer = answer.cosignature().signer();
    if (!store().public_keys().contains(signer)) add_key(command, signer, answer.public_key());
  }
  (void)machine_.execute(stamped(command));
}

}  // namespace seedbed::evidence
