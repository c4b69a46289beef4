// The store's lifecycle, and the verifier on the store's evidence, without a world.
#include "protocols/evidence/store.h"

#include <gtest/gtest.h>

#include <vector>

#include "protocols/evidence/forger.h"
#include "protocols/evidence/statements.h"
#include "protocols/evidence/verifier.h"
#include "protocols/parts/crypto/crypto.h"
#include "tests/random.h"

namespace seedbed::evidence {
namespace {

constexpr uint64_t kWriter = 4;

wire::Interval at(Duration time) { return to_wire({WallTime(time), WallTime(time + 2ms)}); }

class EvidenceStore : public ::testing::Test {
 protected:
  EvidenceStore() {
    Random random(1);
    for (int i = 0; i < 6; ++i) keys.emplace_back(random.bytes(crypto::kKeyBytes));
  }

  void apply(wire::Command command, Duration time) {
    *command.mutable_now() = at(time);
    store.apply(command.SerializeAsString());
  }
  void write(const std::string& key, uint64_t operation, uint64_t signer = kWriter) {
    wire::Command command;
    wire::Record& record = *command.mutable_write();
    record.set_key(key);
    record.set_value("value");
    record.set_owner(kWriter);
    record.add_version()->set_writer(kWriter);
    record.mutable_version(0)->set_operation(operation);
    record.set_signature(keys[signer].sign(owner_statement(record, Rules())));
    apply(command, 0ms);
  }
  void certify(Duration time, const std::vector<uint64_t>& signers = {1, 3}) {
    wire::Command command;
    wire::Head& head = *command.mutable_certify();
    head.set_size(store.tree().size());
    head.set_root(store.tree().root(head.size()));
    for (const uint64_t signer : signers) {
      wire::Cosignature& added = *head.add_cosignatures();
      added.set_signer(kServerSigner | signer);
      added.set_signature(keys[signer].sign(head_statement(head.size(), head.root())));
    }
    apply(command, time);
  }
  void renew(const std::string& key, Duration time) {
    wire::Command command;
    command.set_renew(key);
    apply(command, time);
    certify(time);
  }
  // Each command is followed by a restart from a snapshot.
  wire::Stage stage_at(Duration time, const wire::Command& command = {}) {
    apply(command, time);
    EXPECT_TRUE(store.restore(store.bytes()));
    return store.item("k").stage();
  }

  Verifier verifier(Mutant mutant = Mutant::kNone) const {
    Verifier made({NodeId{1}, NodeId{2}, NodeId{3}}, 900ms, Rules(mutant));
    for (uint64_t signer = 1; signer < keys.size(); ++signer) {
      made.trust(signer == kWriter ? signer : kServerSigner | signer, keys[signer].public_key());
    }
    return made;
  }
  wire::Evidence evidence() const { return store.evidence_of(store.item("k")); }

  std::vector<crypto::SigningKey> keys;  // by signer
  Store store{900ms, Rules(), 2};
};

TEST(EvidenceLifecycle, IsTotalWhereTheChaptersIsNot) {
  int lost = 0;
  for (int stage = 0; stage < wire::NONE; ++stage) {
    for (int event = 0; event < wire::Event_ARRAYSIZE; ++event) {
      const auto next = [&](Mutant mutant) {
        return Rules(mutant).next_stage(static_cast<wire::Stage>(stage),
                                        static_cast<wire::Event>(event));
      };
      EXPECT_NE(next(Mutant::kNone), wire::NONE);
      lost += next(Mutant::kPartialLifecycle) == wire::NONE ? 1 : 0;
    }
  }
  EXPECT_EQ(lost, 35);
}

TEST_F(EvidenceStore, AValuePassesThroughAllStagesAcrossRestarts) {
  write("k", 1);
  EXPECT_EQ(stage_at(10ms), wire::CREATED);
  certify(20ms);
  EXPECT_EQ(stage_at(30ms), wire::VALIDATED);
  wire::Command use;
  use.set_use("k");
  EXPECT_EQ(stage_at(40ms, use), wire::ACTIVE);
  EXPECT_EQ(stage_at(597ms), wire::ACTIVE);
  EXPECT_EQ(stage_at(598ms), wire::STALE);
  renew("k", 700ms);
  EXPECT_EQ(stage_at(1200ms), wire::ACTIVE);
  EXPECT_EQ(stage_at(1600ms), wire::EXPIRED);
  renew("k", 1700ms);
  EXPECT_EQ(stage_at(1700ms), wire::VALIDATED);
  EXPECT_EQ(stage_at(3500ms), wire::ARCHIVED);
  renew("k", 4000ms);
  EXPECT_EQ(evidence().leaf().record().value(), "value");
  EXPECT_EQ(verifier().verify("k", evidence(), at(4010ms)), wire::ACCEPTED);
}

TEST_F(EvidenceStore, NoFlippedBitAndNoTruncationYieldsOtherEvidenceThatVerifies) {
  for (const char* key : {"a", "b", "k", "c"}) write(key, 1);
  certify(0ms);
  const std::string bytes = evidence().SerializeAsString();
  Verifier one = verifier();
  ASSERT_EQ(one.verify("k", evidence(), at(0ms)), wire::ACCEPTED);
  int parsed = 0;
  const auto expect_rejected = [&](const std::string& altered) {
    wire::Evidence forged;
    if (!forged.ParseFromString(altered)) return;
    forged.DiscardUnknownFields();
    if (forged.SerializeAsString() == bytes) return;
    ++parsed;
    EXPECT_NE(one.verify("k", forged, at(0ms)), wire::ACCEPTED) << forged.DebugString();
  };
  for (size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    std::string flipped = bytes;
    flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ (1 << (bit % 8)));
    expect_rejected(flipped);
    if (bit % 8 == 0) expect_rejected(bytes.substr(0, bit / 8));
  }
  EXPECT_GT(parsed, 2000);
}

TEST_F(EvidenceStore, AQuorumCannotVouchForARecordThatItsOwnerDidNotSign) {
  write("k", 1, 5);
  certify(0ms);
  EXPECT_EQ(verifier().verify("k", evidence(), at(0ms)), wire::NOT_OWNED);
}

wire::Verdict verdict_due_to(Forgery kind) {
  if (kind >= Forgery::kHeadSize) return wire::NO_QUORUM;
  if (kind >= Forgery::kIntervalEnd) return wire::NOT_INCLUDED;
  return kind >= Forgery::kReversedInterval ? wire::TOO_OLD : wire::NOT_OWNED;
}

TEST_F(EvidenceStore, ARecordThatWasSignedForAnotherKeyIsRejected) {
  write("k", 1);
  certify(0ms);
  const Forger forger({NodeId{1}, NodeId{2}, NodeId{3}}, Rules());
  wire::Evidence forged = evidence();
  forger.forge_key("other", forged);
  for (const Mutant mutant : {Mutant::kNone, Mutant::kSkipsOwnerSignature}) {
    Verifier one = verifier(mutant);
    for (const uint64_t signer : forger.signers()) one.trust(signer, forger.public_key());
    EXPECT_EQ(one.verify("other", forged, at(0ms)),
              mutant == Mutant::kNone ? wire::NOT_OWNED : wire::ACCEPTED);
  }
}

TEST_F(EvidenceStore, EachForgeryIsRejectedByItsOwnTestAndAcceptedWithoutIt) {
  for (const char* key : {"a", "k", "c"}) write(key, 1);
  certify(0ms);
  const Forger forger({NodeId{1}, NodeId{2}, NodeId{3}}, Rules());
  for (int i = 1; i <= static_cast<int>(Forgery::kLast); ++i) {
    const auto kind = static_cast<Forgery>(i);
    wire::Evidence forged = evidence();
    SCOPED_TRACE(forger.forge(kind, forged));
    const auto verdict = [&](Mutant mutant) {
      Verifier one = verifier(mutant);
      for (const uint64_t signer : forger.signers()) one.trust(signer, forger.public_key());
      return one.verify("k", forged, at(0ms));
    };
    EXPECT_EQ(verdict(Mutant::kNone), verdict_due_to(kind));
    EXPECT_EQ(verdict(Mutant::kSkipsOwnerSignature) == wire::ACCEPTED, kind <= Forgery::kOwner);
    EXPECT_EQ(verdict(Mutant::kServerMayOwn) == wire::ACCEPTED, kind == Forgery::kServerAsOwner);
    EXPECT_EQ(verdict(Mutant::kCountsSignerTwice) == wire::ACCEPTED,
              kind == Forgery::kTwoIncarnations);
  }
}

TEST_F(EvidenceStore, TheLastVersionsVerifyFromTheArchiveAfterTheirEvidenceHasExpired) {
  const auto dot = [](uint64_t operation) {
    wire::Dot made;
    made.set_writer(kWriter);
    made.set_operation(operation);
    return made;
  };
  for (uint64_t operation = 1; operation <= 3; ++operation) write("k", operation);
  EXPECT_EQ(store.archived("k", dot(2)), nullptr) << "no head covers the version yet";
  certify(0ms);
  Verifier one = verifier();
  ASSERT_EQ(one.verify("k", evidence(), at(0ms)), wire::ACCEPTED);
  ASSERT_EQ(stage_at(1h), wire::ARCHIVED);
  EXPECT_EQ(store.archived("k", dot(1)), nullptr);
  ASSERT_NE(store.archived("k", dot(2)), nullptr);
  const wire::Evidence old = store.evidence_of(*store.archived("k", dot(2)));
  EXPECT_EQ(one.verify_archived("k", dot(2), old), wire::ACCEPTED);
  EXPECT_EQ(one.verify_archived("k", dot(3), old), wire::WRONG_VERSION);
  EXPECT_EQ(one.verify_archived("other", dot(2), old), wire::WRONG_KEY);
  EXPECT_EQ(one.verify("k", old, at(0ms)), wire::ROLLED_BACK);
}

TEST_F(EvidenceStore, OnlyDistinctServersMakeAQuorum) {
  uint64_t operation = 0;
  for (const std::vector<uint64_t>& signers : {std::vector<uint64_t>{1}, {1, 1}, {1, 5}}) {
    write("k", ++operation);
    certify(0ms, signers);
    EXPECT_EQ(verifier().verify("k", evidence(), at(0ms)), wire::NO_QUORUM);
  }
}

TEST_F(EvidenceStore, EvidenceExpiresByTheGreatestAgeThatTheClocksAllow) {
  write("k", 1);
  certify(0ms);
  EXPECT_EQ(verifier().verify("k", evidence(), at(898ms)), wire::ACCEPTED);
  EXPECT_EQ(verifier().verify("k", evidence(), at(899ms)), wire::TOO_OLD);
}

TEST_F(EvidenceStore, AReplacedVersionVerifiesOnlyForAClientThatHasNotSeenALaterOne) {
  write("k", 1);
  certify(0ms);
  const wire::Evidence old = evidence();
  write("k", 2);
  certify(0ms);
  Verifier one = verifier();
  EXPECT_EQ(one.verify("k", old, at(0ms)), wire::ACCEPTED);
  EXPECT_EQ(one.verify("k", evidence(), at(0ms)), wire::ACCEPTED);
  EXPECT_EQ(one.verify("k", old, at(0ms)), wire::ROLLED_BACK);
}

TEST_F(EvidenceStore, AKeyThatWasNeverWrittenIsProvenAbsent) {
  renew("k", 0ms);
  EXPECT_FALSE(evidence().leaf().record().has_value());
  EXPECT_EQ(verifier().verify("k", evidence(), at(0ms)), wire::ACCEPTED);
  EXPECT_EQ(verifier().verify("other", evidence(), at(0ms)), wire::WRONG_KEY);
}

}  // namespace
}  // namespace seedbed::evidence
