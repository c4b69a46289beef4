#include "sim/check/isolation/proof/isolation_certificate.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/check/counterexample/certificate_words.h"

namespace seedbed {
namespace {

constexpr std::string_view kTitle = "seedbed isolation certificate 1";

// The names of read anomalies. They are part of the certificate file format.
struct ReadWord {
  AnomalyKind kind{};
  std::string_view word;
};
constexpr std::array<ReadWord, 10> kReadWords = {{
    {AnomalyKind::kThinAirRead, "thin-air-read"},
    {AnomalyKind::kDuplicateElements, "duplicate-elements"},
    {AnomalyKind::kAbortedRead, "aborted-read"},
    {AnomalyKind::kIntermediateRead, "intermediate-read"},
    {AnomalyKind::kFutureRead, "future-read"},
    {AnomalyKind::kIncompatibleOrder, "incompatible-order"},
    {AnomalyKind::kDirtyUpdate, "dirty-update"},
    {AnomalyKind::kOwnWriteMissed, "own-write-missed"},
    {AnomalyKind::kInternal, "two-states"},
    {AnomalyKind::kLostUpdate, "lost-update"},
}};

// The keyword for each ProofStep::Kind.
constexpr std::array<std::string_view, 4> kStepWords = {"first", "unread", "case", "case-read"};

std::string_view word_for(AnomalyKind kind) {
  for (const ReadWord& one : kReadWords) {
    if (one.kind == kind) return one.word;
  }
  return "";
}

std::string circle_text(const std::vector<ProvenEdge>& circle) {
  std::string text;
  for (const ProvenEdge& edge : circle) {
    text += fmt::format("{} {} {}", to_string(edge.kind), edge.from, edge.to);
    if (has_key(edge.kind)) text += ' ' + escaped(edge.key);
    text += '\n';
  }
  return text;
}

class Parser : private CertificateWords {
 public:
  using CertificateWords::CertificateWords;

  IsolationCertificate certificate() {
    IsolationCertificate result;
    if (next_line() != kTitle) fail(fmt::format("expected '{}'", kTitle));
    result.history = text_after("history");
    result.format = text_after("format");
    expect("digest");
    result.digest = number(16);
    done();
    expect("initial");
    if (const std::string_view value = word(); value != "*") result.initial = unescaped(value);
    done();
    const LevelInfo* level = find_level(text_after("level"));
    if (level == nullptr) fail("expected an isolation level");
    result.level = level->level;
    const std::string verdict = text_after("verdict");
    if (verdict != "kept" && verdict != "broken") fail("expected kept or broken");
    result.kept = verdict == "kept";
    for (next_line(); rest() != "end"; next_line()) {
      result.kept ? moment(&result) : step(&result);
      done();
    }
    end();
    return result;
  }

 private:
  void moment(IsolationCertificate* result) {
    const std::string_view what = word();
    if (what == "source") {
      result->sources.push_back({.reader = number(), .step = number(), .writer = number()});
      return;
    }
    if (what != "reads" && what != "writes") fail("expected 'reads', 'writes', 'source' or 'end'");
    result->order.push_back({.id = number(), .reads = what == "reads"});
  }

  void step(IsolationCertificate* result) {
    const std::string_view what = word();
    if (what == "read" && !result->read && result->steps.empty()) {
      const std::string_view name = word();
      for (const ReadWord& one : kReadWords) {
        if (one.word == name) result->read = one.kind;
      }
      if (!result->read) fail("expected what is wrong with a read");
      result->key = unescaped(word());
      if (const std::string_view value = word(); value != "*") result->value = unescaped(value);
      result->one = number();
      result->other = number();
    } else if (const auto known = std::find(kStepWords.begin(), kStepWords.end(), what);
               known != kStepWords.end()) {
      ProofStep& step = result->steps.emplace_back();
      step.key = unescaped(word());
      step.first = number();
      step.second = number();
      step.kind = static_cast<ProofStep::Kind>(known - kStepWords.begin());
      if (step.is_circle()) fail("expected two transactions");
    } else if (what == "circle") {
      result->steps.emplace_back();
    } else {
      edge(what, result);
    }
  }

  void edge(std::string_view what, IsolationCertificate* result) {
    for (const EdgeKind kind : {EdgeKind::kWrite, EdgeKind::kRead, EdgeKind::kAnti,
                                EdgeKind::kSession, EdgeKind::kTime}) {
      if (to_string(kind) != what || result->steps.empty()) continue;
      ProvenEdge& edge = result->steps.back().circle.emplace_back();
      edge.kind = kind;
      edge.from = number();
      edge.to = number();
      if (has_key(kind)) edge.key = unescaped(word());
      return;
    }
    fail("expected a step of a proof, an edge or 'end'");
  }
};

}  // namespace

std::string to_text(const IsolationCertificate& certificate) {
  std::string text =
      fmt::format("{}\nhistory {}\nformat {}\ndigest {:016x}\ninitial {}\nlevel {}\nverdict {}\n",
                  kTitle, escaped(certificate.history), escaped(certificate.format),
                  certificate.digest, certificate.initial ? escaped(*certificate.initial) : "*",
                  to_string(certificate.level), certificate.kept ? "kept" : "broken");
  for (const IsolationCertificate::Moment& moment : certificate.order) {
    text += fmt::format("{} {}\n", moment.reads ? "reads" : "writes", moment.id);
  }
  for (const IsolationCertificate::Source& source : certificate.sources) {
    text += fmt::format("source {} {} {}\n", source.reader, source.step, source.writer);
  }
  if (certificate.read) {
    text += fmt::format(
        "read {} {} {} {} {}\n", word_for(*certificate.read), escaped(certificate.key),
        certificate.value ? escaped(*certificate.value) : "*", certificate.one, certificate.other);
  }
  for (const ProofStep& step : certificate.steps) {
    text += step.is_circle()
                ? "circle\n"
                : fmt::format("{} {} {} {}\n", kStepWords[static_cast<size_t>(step.kind)],
                              escaped(step.key), step.first, step.second);
    text += circle_text(step.circle);
  }
  return text + "end\n";
}

bool is_isolation_certificate(std::string_view text) { return text.starts_with(kTitle); }

IsolationCertificate parse_isolation_certificate(std::string_view text, std::string_view place) {
  return Parser(text, place).certificate();
}

}  // namespace seedbed
