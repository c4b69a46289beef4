#include "protocols/servers/invariants/queries.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "protocols/servers/invariants/sql_client.h"
#include "sim/check/payload.h"
#include "sim/core/join.h"
#include "sim/programs/channels/late_looks.h"
#include "sim/programs/checks/records_view.h"
#include "sim/programs/node/member_host.h"
#include "sim/programs/node/node_setup.h"
#include "sim/programs/node/role_rules.h"
#include "sim/programs/records/values.h"
#include "sim/run/evidence/evidence_codec.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::servers {
namespace {

constexpr Duration kDelayAfterFaults = 1ms;
constexpr Duration kFirstPause = 250ms;
constexpr Duration kMaxPause = 2s;
constexpr Duration kMinSettleTime = 1s;

struct FinishedClients {
  std::set<NodeId> nodes;
};

// What the queries have read. No event shows it, so it is empty when a trace is judged.
struct ExaminedTables {
  std::set<NodeId> pending;                           // the nodes that are being examined
  std::map<int, std::vector<QueriedTable>> by_query;  // of all nodes
};

const auto& queries_of(const Setup& setup) { return setup.options_as<wire::Options>().no_rows(); }

std::string name_of(const wire::Query& query) {
  return programs::clean_name(query.name().empty() ? "no rows: " + query.sql() : query.name());
}

std::vector<std::string> cells_of(std::string_view row) {
  constexpr std::string_view kBar = " | ";
  std::vector<std::string> cells;
  for (size_t end = 0; (end = row.find(kBar)) != std::string_view::npos;) {
    cells.emplace_back(row.substr(0, end));
    row.remove_prefix(end + kBar.size());
  }
  cells.emplace_back(row);
  return cells;
}

// "id = c5n4, count = 2". A row whose values contain a bar stays as it is.
std::string with_column_names(const std::string& row, const wire::QueryAnswer& answer) {
  const std::vector<std::string> names = cells_of(answer.columns());
  std::vector<std::string> cells = cells_of(row);
  if (row == kFurtherRows || answer.columns().empty() || cells.size() != names.size()) return row;
  for (size_t i = 0; i < cells.size(); ++i) {
    // Some versions of MariaDB's client pad the names.
    cells[i].insert(0, names[i].substr(0, names[i].find_last_not_of(' ') + 1) + " = ");
  }
  return join_with(cells, ", ");
}

// Blocks until the faults are over and the clients are done.
void await_settling_time(programs::Machine& server) {
  const Setup& setup = server.setup();
  server.shared().await_healing(kDelayAfterFaults);
  const auto finished = setup.views->get<FinishedClients>();
  while (finished->nodes.size() < setup.clients.size()) server.shared().node_got_ready.wait();
}

// Blocks.
std::shared_ptr<programs::Job> run_sql_client(programs::Machine& server, const wire::Query& query,
                                              std::string script) {
  programs::JobOptions options = job_of_role(server, query.client());
  options.line += options_of_sql_client(options.line);
  options.input = std::move(script);
  options.is_logged = false;
  return server.run(std::move(options));
}

// Blocks.
wire::QueryAnswer ask(programs::Machine& server, int index) {
  const wire::Query& query = queries_of(server.setup())[index];
  wire::QueryAnswer answer;  // a node that is no member has no rows
  if (programs::await_certain_membership(server))
    answer = answer_of(*run_sql_client(server, query, script_of_query(query.sql())));
  answer.set_query(index);
  answer.set_is_asked_again(
      !answer.row().empty() &&
      server.shared().looks->may_look_again(server.shared().end_of_faults()) &&
      !server.shared().looks->has_wrong_history());
  server.env().probe(answer);
  return answer;
}

// Blocks until each query has its last answer. Returns true if one has rows.
bool ask_until_answered(programs::Machine& server, std::vector<int> open) {
  bool has_rows = false;
  std::set<int> late;
  // The database may still be recovering.
  for (Duration pause = kFirstPause;; pause = std::min(2 * pause, kMaxPause)) {
    std::erase_if(open, [&](int index) {
      const wire::QueryAnswer answer = ask(server, index);
      if (answer.is_asked_again()) {
        const std::string name = name_of(queries_of(server.setup())[index]);
        if (late.insert(index).second)
          programs::reach_with_detail(server.env(), programs::kLateLookProbe, "the query " + name);
        return false;
      }
      has_rows |= !answer.row().empty();
      return answer.failure().empty();
    });
    if (open.empty()) return has_rows;
    const programs::LateLooks& looks = *server.shared().looks;
    const bool all_have_rows =
        std::ranges::all_of(open, [&](int one) { return late.contains(one); });
    server.env().sleep(all_have_rows ? looks.long_pause_after(server.shared().end_of_faults())
                                     : looks.pause_after(server.shared().end_of_faults(), pause));
  }
}

// Blocks.
void examine_tables(programs::Machine& server, const std::vector<int>& queries) {
  if (!programs::await_certain_membership(server)) return;
  const auto examined = server.setup().views->get<ExaminedTables>();
  examined->pending.insert(server.env().self());
  for (const int index : queries) {
    const wire::Query& query = queries_of(server.setup())[index];
    const std::string script = script_of_tables(server.filled(query.client()), query.sql());
    for (QueriedTable& table : tables_of(*run_sql_client(server, query, script)))
      examined->by_query[index].push_back(std::move(table));
  }
  examined->pending.erase(server.env().self());
}

class QueriesCheck final : public programs::RecordsCheck {
 public:
  explicit QueriesCheck(const Setup& setup)
      : RecordsCheck("NoRows", setup),
        looks_(setup.views->get<programs::LateLooks>(setup)),
        examined_(setup.views->get<ExaminedTables>()) {
    for (int i = 0; i < queries_of(setup).size(); ++i) {
      results_.push_back({.name = name_of(queries_of(setup)[i]), .status = CheckStatus::kPass});
      for (const NodeId server : setup.servers) {
        if (role_of(*setup.scenario, server)->name() == queries_of(setup)[i].role())
          unanswered_[{i, server}] = "the run ended first; is limits.settle_ms long enough?";
      }
    }
  }

  EventKinds interests() const override { return EventKinds(EventKind::kProbe); }
  bool needs(Topic topic) const override { return is_about<wire::QueryAnswer>(topic); }
  bool has_settled() const override { return unanswered_.empty() && examined_->pending.empty(); }

  void on_event(const TraceEvent& event) override {
    const auto* answer = payload_as<wire::QueryAnswer>(event);
    if (answer == nullptr) return;
    const auto open = unanswered_.find({answer->query(), event.node});
    if (open == unanswered_.end()) return;
    if (!answer->failure().empty()) {
      open->second = answer->failure();
      return;
    }
    if (answer->is_asked_again()) {
      open->second = "it had rows, and the run ended before the next look";
      asked_again_.insert(answer->query());
      return;
    }
    unanswered_.erase(open);
    CheckResult& result = results_[answer->query()];
    ++result.evaluated;
    if (answer->row().empty() || result.status != CheckStatus::kPass) return;
    result.status = CheckStatus::kViolation;
    std::vector<std::string> rows;
    for (const std::string& row : answer->row()) rows.push_back(with_column_names(row, *answer));
    result.message = fmt::format("on {} the query returned {}", run().name_with_role(event.node),
                                 join_with(rows, "; "));
    if (asked_again_.contains(answer->query())) result.message += looks_->mention_of_patience();
    result.event = event.index;
    result.facts = {fact(event, "has the row " + rows.front())};
    result.contrast.expected = "no rows";
    result.contrast.diagnosis = {.role = run().role(event.node),
                                 .output = join_with(answer->row(), "\n")};
  }

  std::vector<CheckResult> results() const override {
    std::vector<CheckResult> all = results_;
    for (const auto& [query, reason] : unanswered_) {
      CheckResult& result = all[query.first];
      if (result.status != CheckStatus::kPass) continue;
      result.status = CheckStatus::kInconclusive;
      result.message = fmt::format("the query got no answer on {}: {}",
                                   run().name_with_role(query.second), reason);
    }
    return all;
  }

  Tally gap_signs() const override {
    RunEvidence evidence;
    for (int i = 0; i < std::ssize(results_); ++i) {
      const wire::Query& query = queries_of(run().setup())[i];
      ++evidence.queries[results_[i].name].declared;
      ++evidence.roles[query.role()].judges;
      const auto tables = examined_->by_query.find(i);
      if (results_[i].status == CheckStatus::kViolation) {
        ++evidence.queries[results_[i].name].seeing[""];
      } else if (examined_->pending.empty() && tables != examined_->by_query.end()) {
        count_tables(query, tables->second, evidence);
      }
    }
    return encode_evidence(evidence);
  }

 private:
  static void count_tables(const wire::Query& query, const std::vector<QueriedTable>& tables,
                           RunEvidence& evidence) {
    bool is_blind = selects_some_rows(query.sql(), tables);
    std::vector<std::string> names;
    for (const QueriedTable& table : tables) {
      is_blind &= !table.has_rows && !table.had_rows;
      TableCounts& counts = evidence.tables[table.name];
      ++(table.has_rows ? counts.filled : counts.empty);
      if (std::ranges::count(names, table.name) == 0) names.push_back(table.name);
    }
    QueryCounts& counts = evidence.queries[name_of(query)];
    ++(is_blind ? counts.blind : counts.seeing)[join_with(names, ", ")];
  }

  std::shared_ptr<programs::LateLooks> looks_;
  std::set<int> asked_again_;
  std::shared_ptr<ExaminedTables> examined_;
  std::vector<CheckResult> results_;                          // of each query
  std::map<std::pair<int, NodeId>, std::string> unanswered_;  // with the latest reason
};

}  // namespace

ClientTask awaited_by_queries(ClientTask task, NodeId client, const Setup& setup,
                              const std::shared_ptr<programs::SharedRun>& run) {
  if (queries_of(setup).empty()) return task;
  task.finished = [finished = task.finished, client, &setup, run] {
    setup.views->get<FinishedClients>()->nodes.insert(client);
    run->node_got_ready.notify_all();
    finished();
  };
  return task;
}

void ask_queries_at_end(programs::Machine& server) {
  std::vector<int> open;
  for (int i = 0; i < queries_of(server.setup()).size(); ++i) {
    if (queries_of(server.setup())[i].role() == server.role().name()) open.push_back(i);
  }
  if (open.empty()) return;
  server.env().spawn("queries", [&server, open] {
    await_settling_time(server);
    if (!ask_until_answered(server, open)) examine_tables(server, open);
  });
}

CheckSpec check_of_queries() {
  return {"NoRows", "in the end, no query of options.no_rows returns a row", Evidence::kWorld,
          [](const Setup& setup) -> std::unique_ptr<Checker> {
            return queries_of(setup).empty() ? nullptr : std::make_unique<QueriesCheck>(setup);
          }};
}

std::optional<Objection> objection_to_queries(const Setup& setup) {
  programs::TextRules rules(setup, setup.servers.front());
  const auto& roles = setup.scenario->role();
  for (int i = 0; i < queries_of(setup).size(); ++i) {
    const wire::Query& query = queries_of(setup)[i];
    const std::string field = fmt::format("options.no_rows[{}]", i);
    const auto role = std::ranges::find(roles, query.role(), &run::Role::name);
    if (role == roles.end() || role->client() || count_of(*role) == 0)
      rules.object(field, fmt::format("'{}' is no role of servers", query.role()));
    if (query.sql().empty()) rules.object(field, "give the query in `sql`");
    if (!query.client().empty()) rules.command(field, query.client());
    if (rules.first) break;
    if (query.client().empty() || options_of_sql_client(query.client()).empty())
      rules.object(field, "`client` must be a command of psql, mariadb or mysql");
    if (settle_time(*setup.scenario) < kMinSettleTime)
      rules.object(field, "queries run in limits.settle_ms, which must be at least 1000");
  }
  return rules.first;
}

}  // namespace seedbed::servers
