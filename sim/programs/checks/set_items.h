// The items of a set, one by one: which of them a read has twice, has invented, or lacks, and
// whether a missing item was late or is lost.
//
//   if (const auto items = SetItems::of(operations)) report(items->worst_anomaly());
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/programs/checks/records_view.h"

namespace seedbed::programs {

struct ItemAnomaly {
  enum class Kind { kDuplicate, kPhantom, kLost, kLate };  // the worst first

  Kind kind = Kind::kLost;
  std::string message;  // begins with the item
  std::vector<Fact> facts;
  std::string expected;
  const RecordedOperation* doubled = nullptr;  // the add of a duplicate
};

class SetItems {
 public:
  using ItemCounts = std::map<std::string, int>;
  // The results of one run's reads, by the event that ended each.
  using ParsedReads = std::map<EventIndex, std::shared_ptr<const ItemCounts>>;

  // Nothing unless all operations are adds, and reads that return lists. They must outlive the
  // result. A caller that asks again during the run keeps `parsed`, so each read is parsed once.
  static std::optional<SetItems> of(const RecordsView& run,
                                    const std::vector<const RecordedOperation*>& operations,
                                    ParsedReads* parsed = nullptr);

  // Which reads have the last word on a missing item.
  enum class LastReads {
    kAny,    // those of the final turns, or else the last one that ended ok
    kFinal,  // only the former, and only about the adds before the final turns
  };
  std::optional<ItemAnomaly> worst_anomaly(LastReads last_reads) const;

  // True if the latest final turns of `client` lack an item that was acknowledged before them.
  bool lacks_items(NodeId client) const;
  // The acknowledged items that a final read could show, and a key that has some but no such read.
  uint64_t judged_items() const;
  std::optional<std::string> unread_key() const;

 private:
  struct Read {
    const RecordedOperation* operation = nullptr;
    std::shared_ptr<const ItemCounts> counts;
  };
  struct Set {
    std::multimap<std::string, const RecordedOperation*> adds;  // by item; none has failed
    std::vector<Read> reads;                                    // that ended ok
  };

  explicit SetItems(const RecordsView& run) : run_(&run) {}

  std::optional<ItemAnomaly> surplus_in(const Set& set) const;
  std::optional<ItemAnomaly> missing_in(const Set& set, LastReads last_reads) const;
  // True if the reads have stopped growing at the size of `read`, although further adds succeeded.
  static bool looks_like_page(const Set& set, const Read& read);
  ItemAnomaly loss(const Set& set, const RecordedOperation& add, const Read& read) const;
  ItemAnomaly delay(const RecordedOperation& add, const Read& without, const Read& with) const;
  // "an answer with c4.2 and c5.1": the acknowledged items that `read` lacks.
  static std::string with_missing_items(const Set& set, const Read& read);
  std::string words_for(const RecordedOperation& read) const;

  const RecordsView* run_;
  std::map<std::string, Set> sets_;  // by key
};

}  // namespace seedbed::programs
