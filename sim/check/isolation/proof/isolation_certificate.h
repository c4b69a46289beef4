// Certificates of isolation: a verdict about transactions, with all that is needed to believe it.
//
//   const auto certificate = prove_isolation(history, IsolationLevel::kSnapshot);
//   verify(*certificate, history).status;              // kTrue: proven again
//
// That a level is kept is proven by an order of the transactions; that it is broken, by a read that
// no level explains, or by a tree of cases. Of two transactions that wrote the same key one came
// first: in each case there is a circle that the level forbids. The verifier
// (isolation_verify.cc) is small and uses nothing of what found the verdict.
//
// docs/reference/certificates.md has the text.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/counterexample/certificate.h"
#include "sim/check/isolation/anomaly.h"
#include "sim/check/isolation/isolation_level.h"
#include "sim/check/isolation/order_graph.h"
#include "sim/history/history.h"

namespace seedbed {

// One transaction came before another. They are known by their ids in the history.
struct ProvenEdge {
  EdgeKind kind{};
  uint64_t from = 0;
  uint64_t to = 0;
  std::string key;  // of kWrite, kRead and kAnti
};

// A step of a proof, which stands before those that rest on it. Without a key it is a circle, which
// ends the innermost case that is open: so what the case supposed is wrong.
struct ProofStep {
  enum class Kind : uint8_t {
    kFirst,     // `first` wrote the key before `second`, or else there would be the circle
    kUnread,    // `second` did not find what `first` wrote there, or else ...
    kCase,      // supposes that `first` wrote the key before `second`
    kCaseRead,  // supposes that `second` found what `first` wrote there
  };

  std::string key;
  uint64_t first = 0;
  uint64_t second = 0;
  std::vector<ProvenEdge> circle;
  Kind kind = Kind::kFirst;

  bool is_circle() const { return first == second; }
};

struct IsolationCertificate {
  std::string history;  // the file, as the user named it
  std::string format;
  uint64_t digest = 0;  // digest_of the history
  std::optional<std::string> initial;
  IsolationLevel level{};
  bool kept = false;

  // If it is kept: a moment at which a transaction read, or at which its writes appeared. Levels
  // below kPrefix have the latter only.
  struct Moment {
    uint64_t id = 0;
    bool reads = false;
  };
  std::vector<Moment> order;

  // If not: a read that is wrong by itself, or steps of which the last is a circle.
  std::optional<AnomalyKind> read;
  std::string key;
  std::optional<std::string> value;  // nullopt: nothing
  uint64_t one = 0, other = 0;       // who wrote, and who read it
  std::vector<ProofStep> steps;

  // If a level below kPrefix is kept: whose write a read of a repeated value has found.
  struct Source {
    uint64_t reader = 0;
    uint64_t step = 0;  // of the reader, from 0
    uint64_t writer = 0;
  };
  std::vector<Source> sources;
};

// nullopt: the verdict is in doubt, or its proof would be too long. The certificate names no file
// yet.
std::optional<IsolationCertificate> prove_isolation(const History& history, IsolationLevel level,
                                                    uint64_t max_steps = 200'000'000);

std::string to_text(const IsolationCertificate& certificate);
bool is_isolation_certificate(std::string_view text);
// Throws ConfigError, with `place` and the line, if the text is not a certificate.
IsolationCertificate parse_isolation_certificate(std::string_view text, std::string_view place);

Verification verify(const IsolationCertificate& certificate, History history);

}  // namespace seedbed
