#include "sim/history/formats/bank_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/history/balances.h"
#include "sim/history/formats/bad_input.h"
#include "sim/history/formats/jepsen/edn_parser.h"

namespace seedbed {
namespace {

// Gives an account the same name whether JSON has it as a number or as a string.
std::string account_name(const Datum& datum) {
  return datum.is_name() ? std::string(datum.text()) : canonical_text(datum);
}

// Calls use(key, value) for each entry of the EDN map in `text`. Returns false if it is not a map.
template <class Use>
bool for_each_pair(const std::string& text, Use use) {
  if (!text.starts_with('{')) return false;
  Form form;
  try {
    EdnParser parser(text, Notation::kEdn);
    if (!parser.next(&form) || !form.root().is(DatumKind::kMap)) return false;
  } catch (const BadInput&) {
    return false;
  }
  Datum::Iterator at = form.root().begin();
  while (at != form.root().end()) {
    const Datum key = *at;
    ++at;
    use(key, *at);
    ++at;
  }
  return true;
}

// {:from 0 :to 1 :amount 5}
bool read_transfer(Operation* operation) {
  Operation transfer{.function = std::string(kTransfer)};
  int parts = 0;
  const bool map = for_each_pair(operation->argument, [&](const Datum& key, const Datum& value) {
    const std::string_view name = key.is_name() ? key.text() : std::string_view();
    const bool amount = name == "amount" && value.is(DatumKind::kInteger);
    if (amount) transfer.amount = value.integer();
    if (name == "from") transfer.key = account_name(value);
    if (name == "to") transfer.argument = account_name(value);
    parts += amount || name == "from" || name == "to" ? 1 : 0;
  });
  if (!map || parts != 3) return false;
  *operation = std::move(transfer);
  return true;
}

// Parses the balances that reads returned.
class Statements {
 public:
  // Parses {0 10 1 90}. An account without a balance, or one absent from the first read, is
  // reported in the response's output. Returns false if the value is not a map of balances.
  bool read(Response* response) {
    std::vector<Balance> balances;
    std::string wrong;
    bool numbers = true;
    const bool map = response->output &&
                     for_each_pair(*response->output, [&](const Datum& key, const Datum& value) {
                       const std::string account = account_name(key);
                       numbers = numbers && (value.is_nil() || value.is(DatumKind::kInteger));
                       if (value.is(DatumKind::kInteger)) {
                         balances.push_back({account, value.integer()});
                       }
                       if (value.is_nil()) wrong = account + " holds no number";
                       if (!first_.empty() && first_.count(account) == 0) {
                         wrong = account + " was not there before";
                       }
                     });
    if (!map || !numbers) return false;
    if (first_.empty()) {
      for (const Balance& balance : balances) first_.insert(balance.account);
    }
    if (!wrong.empty()) response->output = std::string(kWrongAccounts) + wrong;
    response->balances = std::move(balances);
    return true;
  }
  bool any() const { return !first_.empty(); }

 private:
  std::set<std::string> first_;  // accounts of the first read
};

// The total balance that most reads returned.
std::optional<std::string> usual_sum(const HistoryParts& parts) {
  std::map<__int128, size_t> times;
  for (const Entry& entry : parts.entries) {
    if (entry.response.balances.empty()) continue;
    __int128 sum = 0;
    for (const Balance& balance : entry.response.balances) {
      sum += balance.amount;
    }
    ++times[sum];
  }
  const auto most = std::max_element(
      times.begin(), times.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  if (most == times.end()) return std::nullopt;
  return fmt::format("{}", most->first);
}

}  // namespace

bool speaks_of_accounts(const HistoryParts& parts) {
  bool transfers = false;
  bool maps = false;
  for (const Entry& entry : parts.entries) {
    const std::string& function = entry.operation.function;
    if (function != kRead && function != kTransfer) return false;
    transfers = transfers || function == kTransfer;
    if (function == kRead && entry.ok() && entry.response.output) {
      if (!entry.response.output->starts_with('{')) return false;
      maps = true;
    }
  }
  return transfers || maps;
}

std::optional<std::string> open_bank(HistoryParts* parts) {
  std::vector<Entry> entries = parts->entries;
  Statements statements;
  bool read = false;
  for (Entry& entry : entries) {
    const bool transfer = entry.operation.function == kTransfer;
    if (!entry.operation.key.empty()) return std::nullopt;
    if (transfer && !read_transfer(&entry.operation)) return std::nullopt;
    if (transfer || !entry.ok() || !entry.response.output) continue;
    if (!statements.read(&entry.response)) return std::nullopt;
    read = true;
  }
  if (read && !statements.any()) return std::nullopt;
  parts->entries = std::move(entries);
  if (parts->convention.initial) return "";
  parts->convention.initial = usual_sum(*parts);
  if (!parts->convention.initial) return "";
  return fmt::format("all accounts together hold {}, as most reads found",
                     *parts->convention.initial);
}

}  // namespace seedbed
