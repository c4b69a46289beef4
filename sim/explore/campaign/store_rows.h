// The rows of a store: how campaigns, their runs and the plans of hunts are read and written. The
// caller holds a transaction. Every function may throw DatabaseError.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/explore/campaign.pb.h"
#include "sim/explore/campaign/database.h"
#include "sim/explore/campaign/store.h"

namespace seedbed {

// The start of a query for findings, up to its FROM clause. The columns `more` begin at
// kFindingColumns.
std::string select_findings(Database& database, std::string_view more);
inline constexpr int kFindingColumns = 14;
// From a row of such a query.
CampaignFinding finding_of(const Statement& row);

// The id of a campaign.
std::optional<uint64_t> find_campaign(Database& database, const StoreKey& key);
uint64_t make_campaign(Database& database, const StoreKey& key);

// Without Kept::unfinished. Also reads stores that lack the tables of later releases.
Kept load_campaign(Database& database, uint64_t campaign);
// Makes `kept` all that the store knows of the campaign. `kept` includes what it knew before.
void replace_campaign(Database& database, uint64_t campaign, const Kept& kept,
                      const std::function<std::string(const CampaignFinding&)>& reproduce);

// Adds an element of Kept::controls.
void add_control_row(Database& database, uint64_t campaign, const std::string& record);
// Adds to the sums of the runs that hunts have written to this store.
void add_sums(Database& database, uint64_t campaign, const ScenarioTotals& totals);
// The id of a summary in check_summaries, which gets a row if it has none.
std::string id_of_summary(Database& database, const std::string& summary);

class FindingRows {
 public:
  explicit FindingRows(Database& database);
  // Does nothing if the store has a finding with that seed and verdict.
  void add(uint64_t campaign, const CampaignFinding& finding, const std::string& reproduce);

 private:
  Statement finding_, diagnosis_, program_end_, reproducer_;
};

// Adds them as the last batch. Returns the id of the last row.
uint64_t add_plans(Database& database, const std::vector<explore::HuntPlan>& plans);
// The last batch, and the earlier plans of the same hunts; oldest first.
std::vector<explore::HuntPlan> load_last_plans(Database& database);
bool has_table(Database& database, std::string_view table);

}  // namespace seedbed
