#include "protocols/evidence/client.h"

#include <charconv>
#include <chrono>
#include <string>
#include <utility>

#include "protocols/evidence/statements.h"
#include "protocols/evidence/verifier.h"
#include "protocols/parts/calls/leader_call.h"
#include "protocols/parts/crypto/crypto.h"
#include "protocols/parts/crypto/random_bytes.h"

namespace seedbed::evidence {
namespace {

constexpr Site kClientKey("evidence.client_key", ChoiceClass::kAmbient);
constexpr Duration kCallTimeout = 200ms;
constexpr Duration kLeaderTimeout = 500ms;
constexpr int kMaxConflicts = 6;  // in one attempt

class EvidenceClient final : public VerifyingClient {
 public:
  EvidenceClient(Env& env, const std::vector<NodeId>& servers, const wire::Options& options,
                 Rules rules)
      : env_(env),
        rules_(rules),
        self_(clocks::replica_of(env.self(), number(env.incarnation()))),
        key_(crypto::random_bytes(env, kClientKey, crypto::kKeyBytes)),
        verifier_(servers, std::chrono::milliseconds(options.ttl_ms()), rules,
                  static_cast<size_t>(options.cached_signatures())),
        leader_(servers),
        reader_(servers) {
    reader_.presume(number(env.self()));
    verifier_.trust(number(self_), key_.public_key());
  }

  Response attempt(const Operation& what, uint64_t operation) override {
    if (what.function == kGet) return get(what.key);
    if (what.function == kGetArchived) return fetch(what);
    if (what.function == kPut || what.function == kDelete) return write(what, operation);
    return Response::fail("the store has no such operation");
  }

  bool retries_are_safe() const override { return true; }
  const wire::Evidence& last_evidence() const override { return last_evidence_; }

 private:
  // Asks the client's own server first, and the leader if that has no evidence that holds.
  Response get(const std::string& key) {
    wire::Access::Request request;
    request.set_key(key);
    const NodeId server = reader_.server();
    const auto near = env_.call_adaptive<wire::Access>(server, request, {.least = kCallTimeout});
    if (!near || !near->served() || !accept(key, near->evidence(), server)) {
      if (!near || near->served()) reader_.abandon(server);
      const auto far = calls::call_leader<wire::Access>(env_, leader_, request, kLeaderTimeout);
      if (!far) return Response::fail("no server has evidence");
      const NodeId asked = leader_.server();
      if (!accept(key, far->evidence(), asked)) {
        leader_.abandon(asked);
        return Response::fail("the evidence was rejected");
      }
    }
    return accepted_value();
  }

  Response fetch(const Operation& what) {
    uint64_t writer = 0;
    std::from_chars(what.argument.data(), what.argument.data() + what.argument.size(), writer);
    wire::Fetch::Request request;
    request.set_key(what.key);
    request.mutable_write()->set_writer(writer);
    request.mutable_write()->set_operation(static_cast<uint64_t>(what.amount));
    const auto reply = calls::call_leader<wire::Fetch>(env_, reader_, request, kCallTimeout);
    if (!reply) return Response::fail("no server answered");
    if (!reply->has_evidence()) return Response::fail("the archive lacks the version");
    wire::Verified question;
    *question.mutable_archived() = request.write();
    if (accept(what.key, reply->evidence(), reader_.server(), question)) return accepted_value();
    return Response::fail("the evidence was rejected");
  }

  Response accepted_value() const {
    const wire::Record& record = last_evidence_.leaf().record();
    return record.has_value() ? Response::found(record.value()) : Response::absent();
  }

  // The write is done once verified evidence has it in its version vector. A refusal is never a
  // failure, because the network may deliver a copy of the request later.
  Response write(const Operation& what, uint64_t operation) {
    const clocks::Dot own{self_, operation};
    clocks::VersionVector version = verifier_.accepted_version(what.key);
    for (int conflicts = 0; conflicts <= kMaxConflicts; ++conflicts) {
      version.add(own);
      const auto reply =
          calls::call_leader<wire::Access>(env_, leader_, sign(what, version), kLeaderTimeout);
      if (!reply) return Response::info("no leader answered");
      if (reply->bad_signature()) return Response::info("the signature was rejected");
      if (reply->has_evidence()) {
        wire::Verified question;
        question.mutable_receipt_for()->set_writer(number(self_));
        question.mutable_receipt_for()->set_operation(operation);
        const bool is_proven = accept(what.key, reply->evidence(), leader_.server(), question) &&
                               verifier_.accepted_version(what.key).contains(own);
        return is_proven ? Response::done() : Response::info("the receipt was rejected");
      }
      version = version_of(reply->conflict());
    }
    return Response::info("too many concurrent writes");
  }

  wire::Access::Request sign(const Operation& what, const clocks::VersionVector& version) const {
    wire::Access::Request request;
    request.set_key(what.key);
    request.set_public_key(key_.public_key());
    wire::Record& record = *request.mutable_write();
    record.set_key(what.key);
    if (what.function == kPut) record.set_value(what.argument);
    record.set_owner(number(self_));
    for (const auto& [writer, operation] : version.entries()) {
      wire::Dot& dot = *record.add_version();
      dot.set_writer(number(writer));
      dot.set_operation(operation);
    }
    record.set_signature(key_.sign(owner_statement(record, rules_)));
    return request;
  }

  // Blocks if it must fetch public keys from `server`. `verified` names the write that the
  // evidence is a receipt for, or an archived version of.
  bool accept(const std::string& key, const wire::Evidence& evidence, NodeId server,
              wire::Verified verified = {}) {
    const auto verify = [&] {
      *verified.mutable_now() = to_wire(env_.interval_now());
      verified.set_verdict(verified.has_archived()
                               ? verifier_.verify_archived(key, verified.archived(), evidence)
                               : verifier_.verify(key, evidence, verified.now()));
    };
    verify();
    if (verified.verdict() == wire::UNKNOWN_SIGNER) {
      const auto listed =
          env_.call_adaptive<wire::Keys>(server, wire::Keys::Request(), {.least = kCallTimeout});
      if (!listed) return false;
      for (const wire::PublicKey& one : listed->keys()) verifier_.trust(one.signer(), one.key());
      verify();
    }
    verified.set_key(key);
    *verified.mutable_evidence() = evidence;
    env_.probe(verified);
    if (verified.verdict() != wire::ACCEPTED) return false;
    last_evidence_ = std::move(*verified.mutable_evidence());
    return true;
  }

  Env& env_;
  Rules rules_;
  clocks::ReplicaId self_;
  crypto::SigningKey key_;  // of this incarnation
  Verifier verifier_;
  calls::PresumedLeader leader_;
  calls::PresumedLeader reader_;  // any server that answers
  wire::Evidence last_evidence_;
};

}  // namespace

Operation get_archived(std::string key, const wire::Dot& write) {
  return {.function = std::string(kGetArchived),
          .key = std::move(key),
          .argument = std::to_string(write.writer()),
          .amount = static_cast<int64_t>(write.operation())};
}

std::unique_ptr<VerifyingClient> make_client(Env& env, const std::vector<NodeId>& servers,
                                             const wire::Options& options,
                                             std::string_view mutant) {
  const Rules rules(find_planted(mutants(), mutant).value_or(Mutant::kNone));
  return std::make_unique<EvidenceClient>(env, servers, options, rules);
}

}  // namespace seedbed::evidence
