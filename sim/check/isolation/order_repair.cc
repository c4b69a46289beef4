#include "sim/check/isolation/order_repair.h"

#include <algorithm>

#include "sim/check/isolation/write_search.h"

namespace seedbed {

ChoiceSearch::Outcome OrderRepair::run(uint64_t max_steps) {
  while (true) {
    const ChoiceSearch::Outcome outcome = search_.run(max_steps);
    if (outcome != ChoiceSearch::Outcome::kFound) return outcome;
    bool is_wrong = false;
    for (const WrittenKey& key : keys_) is_wrong = ask(key) || is_wrong;
    if (!is_wrong) return outcome;
  }
}

bool OrderRepair::ask(const WrittenKey& key) {
  const std::vector<uint32_t>& rank = search_.ranks();
  struct Written {
    uint32_t at = 0;
    uint32_t version = 0;
  };
  struct Reader {
    uint32_t transaction = ~0u;
    uint32_t at = 0;
  };
  std::vector<Written> order;
  order.reserve(key.versions.size());
  for (uint32_t i = 0; i < key.versions.size(); ++i) {
    order.push_back({rank[rule_.arc(0, key.versions[i].writer, EdgeKind::kAnti).to], i});
  }
  std::sort(order.begin(), order.end(),
            [](const Written& a, const Written& b) { return a.at < b.at; });
  bool is_wrong = false;
  for (size_t i = 0; i + 1 < order.size(); ++i) {
    const WrittenKey::Version& version = key.versions[order[i].version];
    // Track the last two distinct readers, because one of them may write the next version.
    Reader last;
    Reader other;
    for (const uint32_t reader : version.readers) {
      const Reader one{reader, rank[rule_.arc(reader, 0, EdgeKind::kAnti).from]};
      if (one.at >= last.at) {
        if (one.transaction != last.transaction) other = last;
        last = one;
      } else if (one.at >= other.at && one.transaction != last.transaction) {
        other = one;
      }
    }
    for (size_t next = i + 1; next < order.size(); ++next) {
      const uint32_t writer = key.versions[order[next].version].writer;
      const Arc behind = rule_.arc(version.writer, writer, EdgeKind::kWrite);
      const uint32_t read = last.transaction == writer ? other.at : last.at;
      if (read < order[next].at && rank[behind.from] < rank[behind.to]) break;
      search_.add(first_of(key, order[i].version, order[next].version, rule_, rank));
      is_wrong = true;
    }
  }
  return is_wrong;
}

}  // namespace seedbed
