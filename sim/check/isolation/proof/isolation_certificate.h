// Isolation certificates: a verdict about transactions, with the evidence needed to verify it.
//
//   const auto certificate = prove_isolation(history, IsolationLevel::kSnapshot);
//   verify(*certificate, history).status;              // kTrue: verified
//
// A satisfied level is proven by an order of the transactions. A violation is proven by an
// anomalous read, or by a tree of cases on which of two writers of a key came first, each ending in
// a cycle that the level forbids. The verifier (sim/check/isolation/verifier) is small and
// independent of the search that found the verdict.
//
// docs/reference/certificates.md describes the text format.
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

// A dependency between two transactions, identified by their ids in the history.
struct ProvenEdge {
  EdgeKind kind{};
  uint64_t from = 0;
  uint64_t to = 0;
  std::string key;  // set for kWrite, kRead and kAnti
};

// A proof step, listed before the steps that depend on it. A step without a key is a cycle that
// closes the innermost open case and so refutes its assumption.
struct ProofStep {
  enum class Kind : uint8_t {
    kFirst,     // `first` wrote the key before `second`; the opposite closes the cycle
    kUnread,    // `second` did not read the key from `first`; the opposite closes the cycle
    kCase,      // supposes that `first` wrote the key before `second`
    kCaseRead,  // supposes that `second` read the key from `first`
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

  // If the level holds: the order of snapshot and commit points. Levels below kPrefix have only
  // commit points.
  struct Moment {
    uint64_t id = 0;
    bool reads = false;
  };
  std::vector<Moment> order;

  // If the level is violated: an anomalous read, or proof steps that end in a cycle.
  std::optional<AnomalyKind> read;
  std::string key;
  std::optional<std::string> value;  // nullopt: no value
  uint64_t one = 0, other = 0;       // the writer and the reader
  std::vector<ProofStep> steps;

  // If a level below kPrefix holds: the writer that each read of a repeated value observed.
  struct Source {
    uint64_t reader = 0;
    uint64_t step = 0;  // 0-based index among the reader's steps
    uint64_t writer = 0;
  };
  std::vector<Source> sources;
};

// Returns nullopt if the level is undecided or the proof would be too long. The caller sets the
// name of the history file.
std::optional<IsolationCertificate> prove_isolation(const History& history, IsolationLevel level,
                                                    uint64_t max_steps = 200'000'000);

std::string to_text(const IsolationCertificate& certificate);
bool is_isolation_certificate(std::string_view text);
// Throws ConfigError, with `place` and the line, if the text is not a certificate.
IsolationCertificate parse_isolation_certificate(std::string_view text, std::string_view place);

Verification verify(const IsolationCertificate& certificate, History history);

}  // namespace seedbed
