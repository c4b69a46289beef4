// seedbed check --verify: verifies a certificate.
#include <fmt/format.h>

#include "sim/check/counterexample/certificate.h"
#include "sim/check/isolation/proof/isolation_certificate.h"
#include "sim/check/isolation/translation.h"
#include "sim/history/formats/model_words.h"
#include "sim/report/text.h"
#include "tools/cli/check/history.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/text.h"

namespace seedbed {
namespace {

History read_again(const HistoryFile& file, const std::string& format) {
  if (format == kTraceFormat) return history_of_trace(file);
  HistoryReading reading = read_history(file.input(), format_of(file, format));
  if (reading.history) return std::move(*reading.history);
  for (const Finding& finding : reading.findings) {
    if (finding.fatal()) throw ConfigError(to_string(finding));
  }
  throw ConfigError(fmt::format("{}: not a history", file.path()));
}

std::string_view word_for(VerifyStatus status) {
  switch (status) {
    case VerifyStatus::kTrue: return "pass";
    case VerifyStatus::kRefused: return "violation";
    case VerifyStatus::kTooLarge: break;
  }
  return "inconclusive";
}

std::string_view result_text(VerifyStatus status) {
  switch (status) {
    case VerifyStatus::kTrue: return "true";
    case VerifyStatus::kRefused: return "refused";
    case VerifyStatus::kTooLarge: break;
  }
  return "too-large";
}

std::string claim(const Certificate& certificate) {
  if (certificate.valid) {
    return fmt::format("{}: every key has an order that explains it", certificate.history);
  }
  return fmt::format("{}: {} of {} cannot be put into any order", certificate.history,
                     count_text(certificate.kept.size(), "operation"),
                     certificate.key.empty() ? "it" : certificate.key);
}

std::string effort(const Certificate& certificate, const Verification& result) {
  const std::string_view noun = certificate.valid ? "operation" : "configuration";
  return fmt::format("{} by the model {}", count_text(result.evaluated, noun), certificate.model);
}

// The claim of a certificate and the result of verifying it.
struct Proven {
  std::string history;
  std::string model;
  bool valid = false;
  std::string claim;
  std::string effort;
  Verification result;
};

Proven prove_model(const HistoryFile& text, const std::optional<std::string>& history) {
  const Certificate certificate = parse_certificate(text.bytes(), text.path());
  const HistoryFile file(history.value_or(certificate.history));
  History judged = read_again(file, certificate.format);
  if (certificate.format != kTraceFormat) judged = in_model_words(std::move(judged)).history;
  const Verification result = verify(certificate, std::move(judged));
  return {.history = file.path(),
          .model = certificate.model,
          .valid = certificate.valid,
          .claim = claim(certificate),
          .effort = effort(certificate, result),
          .result = result};
}

// The history that the certificate covers: as read, or translated for a model or into transactions.
History judged_by(const IsolationCertificate& certificate, const HistoryFile& file) {
  History history = read_again(file, certificate.format);
  Convention convention = history.convention();
  convention.initial = certificate.initial;
  history.set_convention(std::move(convention));
  if (digest_of(history) == certificate.digest) return history;
  if (certificate.format != kTraceFormat) history = in_model_words(std::move(history)).history;
  if (digest_of(history) == certificate.digest) return history;
  std::optional<History> translated = as_transactions(history);
  return translated ? std::move(*translated) : std::move(history);
}

Proven prove_isolation_again(const HistoryFile& text, const std::optional<std::string>& history) {
  const IsolationCertificate certificate = parse_isolation_certificate(text.bytes(), text.path());
  const HistoryFile file(history.value_or(certificate.history));
  const Verification result = verify(certificate, judged_by(certificate, file));
  const std::string_view level = to_string(certificate.level);
  return {.history = file.path(),
          .model = std::string(level),
          .valid = certificate.kept,
          .claim = fmt::format("{} {} {}", certificate.history,
                               certificate.kept ? "keeps" : "breaks", level),
          .effort = count_text(result.evaluated, certificate.kept   ? "transaction"
                                                 : certificate.read ? "read"
                                                                    : "edge"),
          .result = result};
}

}  // namespace

int verify_certificate(const std::string& path, const std::optional<std::string>& history,
                       bool json, const Context& context) {
  const HistoryFile text(path);
  const Proven proven = is_isolation_certificate(text.bytes())
                            ? prove_isolation_again(text, history)
                            : prove_model(text, history);
  const Verification& result = proven.result;
  if (json) {
    fmt::print("{}", dump({{"certificate", path},
                           {"history", proven.history},
                           {"model", proven.model},
                           {"claim", proven.valid ? "valid" : "invalid"},
                           {"result", result_text(result.status)},
                           {"why", result.why},
                           {"evaluated", result.evaluated}}));
  } else {
    Page page;
    page.line(fmt::format("{}  {}: the certificate is {}",
                          verdict_text(word_for(result.status), context.terminal), path,
                          result.status == VerifyStatus::kTooLarge ? "too large to be proven again"
                                                                   : result_text(result.status)));
    page.item("claim", proven.claim);
    if (!result.why.empty()) page.item("because", result.why);
    page.item("tried", proven.effort);
    fmt::print("{}", page.take());
  }
  if (result.status == VerifyStatus::kTrue) return kExitExpected;
  return result.status == VerifyStatus::kRefused ? kExitFinding : kExitInconclusive;
}

}  // namespace seedbed
