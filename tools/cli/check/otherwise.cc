#include "tools/cli/check/otherwise.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/model/bank.h"
#include "tools/cli/common/selection.h"

namespace seedbed {
namespace {

class Doubts {
 public:
  Doubts(History* history, const HistoryCheckOptions& options, const Opinion& opinion)
      : history_(*history), options_(options), opinion_(opinion), model_(*opinion.model) {}

  std::string of_violation() {
    std::string text;
    if (model_.name == bank_model().name) text = about_debts();
    if (text.empty() && !options_.initial) text = about_beginning();
    if (text.empty() && !options_.failed_cas) text = about_cas();
    if (text.empty() && !options_.model) text = about_order();
    return text;
  }

  // As in Jepsen, a bank history passes if the total balance is constant.
  std::string of_pass() const {
    if (options_.model || model_.name != bank_model().name) return "";
    if (check_linearizable(history_, accounts_model()).status != CheckStatus::kViolation) return "";
    return "the accounts held as much together whenever they were read, and nothing else was "
           "asked; --model accounts follows each transfer, and finds a contradiction";
  }

 private:
  const Entry& suspect() const { return entry_of(history_, opinion_.example->suspect); }

  static std::string clause(std::string_view condition, std::string_view option,
                            const CheckOutcome& outcome) {
    if (outcome.status != CheckStatus::kPass) return "";
    return fmt::format("if {}, it passes with {}", condition, option);
  }

  bool was_written(const std::optional<std::string>& value) const {
    const auto& entries = history_.entries();
    return std::any_of(entries.begin(), entries.end(), [&](const Entry& entry) {
      return entry.operation.argument == value.value_or("nil");
    });
  }

  // The hint for a read of a value that no earlier operation wrote.
  std::string about_beginning() const {
    const Response& answer = suspect().response;
    const bool reads =
        suspect().operation.function == kRead || suspect().operation.function == kGet;
    if (!reads || !suspect().ok() || suspect().found_collection || model_.holding == nullptr) {
      return "";
    }
    const std::optional<std::string> state =
        answer.output ? model_.holding(*answer.output) : std::optional(model_.initial);
    if (!state) return "";
    const std::string condition =
        (answer.output ? in_quotes(*answer.output) : "nothing") + " was there at first";
    const std::string option = "--initial " + shell_word(answer.output.value_or("nil"));
    const CheckOutcome outcome =
        check_linearizable(history_, model_, {.orders = false, .initial = *state});
    const bool another = outcome.status == CheckStatus::kViolation &&
                         outcome.at != opinion_.outcome.at && model_.name != counter_model().name &&
                         !was_written(answer.output);
    return another ? fmt::format("if {}, there is another contradiction with {}", condition, option)
                   : clause(condition, option, outcome);
  }

  std::string about_debts() const {
    return clause("accounts may hold less than nothing", "--allow-negative-balances",
                  check_linearizable(history_, indebted_bank_model(), {.orders = false}));
  }

  std::string about_cas() {
    Convention other = history_.convention();
    if (other.failed_cas == Convention::FailedCas::kNoEffect) return "";
    other.failed_cas = Convention::FailedCas::kNoEffect;
    const Convention present = history_.convention();
    history_.set_convention(other);
    const CheckOutcome outcome = check_linearizable(history_, model_, {.orders = false});
    history_.set_convention(present);
    return clause("a cas may fail for other reasons", "--failed-cas no-effect", outcome);
  }

  std::string about_order() const {
    if (model_.name != queue_model().name) return "";
    return clause("values may leave in any order", "--model unordered-queue",
                  check_linearizable(history_, unordered_queue_model(), {.orders = false}));
  }

  History& history_;
  const HistoryCheckOptions& options_;
  const Opinion& opinion_;
  const Model& model_;
};

}  // namespace

std::string unless(History* history, const HistoryCheckOptions& options, const Opinion& opinion) {
  if (opinion.model == nullptr || history->parts().format.empty()) return "";
  Doubts doubts(history, options, opinion);
  std::string text;
  if (opinion.example) text = doubts.of_violation();
  if (opinion.verdict == "pass") text = doubts.of_pass();
  return text.empty() || opinion.message.empty() ? text : "; " + text;
}

}  // namespace seedbed
