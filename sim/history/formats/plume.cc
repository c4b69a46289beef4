// The text of Plume, PolySI and IsoVista (Liu et al., OOPSLA 2024; Huang et al., VLDB 2023): a line
// r(key,value,session,transaction) or w(...) for each step. The transaction -1 was aborted; what an
// aborted one read is not known. The value 0 is the initial one.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <unordered_map>

#include "sim/history/formats/bad_input.h"
#include "sim/history/formats/lines.h"
#include "sim/history/formats/readers.h"
#include "sim/history/formats/session_draft.h"
#include "sim/history/formats/utf8.h"

namespace seedbed {
namespace {

constexpr std::string_view kExpected = "r(key,value,session,transaction) or w(...), in numbers";
constexpr int64_t kAborted = -1;

bool parse(std::string_view digits, int64_t* number) {
  return std::from_chars(digits.data(), digits.data() + digits.size(), *number).ec == std::errc();
}

struct PlumeStep {
  bool write = false;
  std::string_view key, value;  // their digits
  int64_t session = 0, transaction = 0;
  uint64_t line = 0;
};

bool parse(std::string_view line, PlumeStep* step) {
  std::string_view rest = trimmed(line);
  if (rest.size() < 3 || std::string_view("rwRW").find(rest[0]) == std::string_view::npos ||
      rest[1] != '(') {
    return false;
  }
  step->write = rest[0] == 'w' || rest[0] == 'W';
  rest.remove_prefix(2);
  std::string_view numbers[4];
  for (std::string_view& number : numbers) {
    rest = trimmed(rest);
    number = take_number(&rest);
    rest = trimmed(rest);
    if (number.empty() || !rest.starts_with(&number == &numbers[3] ? ')' : ',')) return false;
    rest.remove_prefix(1);
  }
  step->key = numbers[0];
  step->value = numbers[1];
  return rest.empty() && parse(numbers[2], &step->session) &&
         parse(numbers[3], &step->transaction) && step->session >= 0 &&
         step->session <= INT64_C(0xffffffff);
}

// The steps of a transaction need not stand together.
class Transactions {
 public:
  Transactions(Findings* findings, size_t lines) : findings_(*findings) {
    steps_.reserve(lines);
    next_.reserve(lines);
  }

  void add(const PlumeStep& step) {
    const auto number = static_cast<uint32_t>(steps_.size());
    if (step.transaction == kAborted) {
      begin(step, number);
    } else if (step.transaction == latest_) {  // mostly
      append(step, &transactions_[latest_at_], number);
    } else {
      const auto [at, fresh] =
          numbers_.try_emplace(step.transaction, static_cast<uint32_t>(transactions_.size()));
      fresh ? begin(step, number) : append(step, &transactions_[at->second], number);
      latest_ = step.transaction;
      latest_at_ = at->second;
    }
    const ValueId key = draft_.number(step.key);
    const ValueId value = draft_.number(step.value);
    steps_.push_back({.kind = step.write ? StepKind::kWrite : StepKind::kRead,
                      .found = step.write ? Found::kUnknown : Found::kValue,
                      .key = key,
                      .value = value});
    next_.push_back(number);
  }

  HistoryParts take() {
    draft_.reserve(transactions_.size(), steps_.size());
    for (const Transaction& one : transactions_) {
      draft_.begin({.session = one.session, .place = one.line});
      for (uint32_t at = one.first;; at = next_[at]) {
        draft_.step(steps_[at]);
        if (at == one.last) break;
      }
      draft_.end(one.aborted ? Outcome::kFail : Outcome::kOk);
    }
    return draft_.take(Places::kLines);
  }

 private:
  struct Transaction {
    uint64_t line = 0;
    uint32_t session = 0;
    uint32_t first = 0;  // of its steps
    uint32_t last = 0;
    bool aborted = false;
  };

  void begin(const PlumeStep& step, uint32_t number) {
    transactions_.push_back({.line = step.line,
                             .session = static_cast<uint32_t>(step.session),
                             .first = number,
                             .last = number,
                             .aborted = step.transaction == kAborted});
  }

  void append(const PlumeStep& step, Transaction* transaction, uint32_t number) {
    if (transaction->session != step.session) {
      findings_.add(
          FindingKind::kSplitTransaction, step.line,
          fmt::format("transaction {} in session {}", step.transaction, step.session),
          fmt::format("session {}, as on line {}", transaction->session, transaction->line));
    }
    next_[transaction->last] = number;
    transaction->last = number;
  }

  Findings& findings_;
  SessionDraft draft_;
  std::vector<Step> steps_;
  std::vector<uint32_t> next_;             // of each step, in its transaction
  std::vector<Transaction> transactions_;  // in the order of their first steps
  std::unordered_map<int64_t, uint32_t> numbers_;
  int64_t latest_ = kAborted;  // of the step before, and its place
  uint32_t latest_at_ = 0;
};

}  // namespace

bool detect_plume(const Input& input) {
  if (input.directory) return false;
  Lines lines(input.files[0].bytes);
  while (lines.next() && trimmed(lines.line()).empty()) continue;
  PlumeStep step;
  return parse(lines.line(), &step);
}

HistoryParts read_plume(const Input& input, Findings* findings) {
  findings->set_places(Places::kLines);
  const std::string_view text = input.files[0].bytes;
  Transactions transactions(findings,
                            static_cast<size_t>(std::count(text.begin(), text.end(), '\n')) + 1);
  for (Lines lines(text); lines.next();) {
    PlumeStep step{.line = lines.number()};
    if (parse(lines.line(), &step)) {
      transactions.add(step);
    } else if (!trimmed(lines.line()).empty()) {
      throw BadInput(FindingKind::kSyntax, lines.offset(), as_utf8(lines.line().substr(0, 40)),
                     std::string(kExpected));
    }
  }
  return transactions.take();
}

}  // namespace seedbed
