#include "tools/cli/common/json.h"

#include <fmt/format.h>

#include "sim/driver/replay/reproduction.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed {
namespace {

// The values of these members are a program's own, even if they are a single word.
bool is_output_of_program(const std::string& key) {
  return key == "stdout" || key == "stderr" || key == "output";
}

void mask_quotes_in(Json& value) {
  if (value.is_string()) value = masked_quote(value.get<std::string>());
  for (auto member = value.begin(); value.is_structured() && member != value.end(); ++member) {
    if (value.is_object() && member->is_string() && is_output_of_program(member.key())) {
      *member = masked_quote(" " + member->get<std::string>()).substr(1);
    } else {
      mask_quotes_in(*member);
    }
  }
}

}  // namespace

Json to_json(const Tally& tally) {
  Json json = Json::object();
  for (const auto& [name, count] : tally) json[name] = count;
  return json;
}

Json to_json(const OperationCounts& operations) {
  return {{"ok", operations.ok}, {"fail", operations.fail}, {"info", operations.info}};
}

Json to_json(const Fact& fact) {
  return {{"event", number(fact.event)},
          {"time_ns", nanoseconds(fact.time)},
          {"node", number(fact.node)},
          {"text", fact.text}};
}

Json to_json(const std::vector<CheckResult>& checks) {
  Json json = Json::array();
  for (const CheckResult& check : checks) {
    Json facts = Json::array();
    for (const Fact& fact : check.facts) facts.push_back(to_json(fact));
    json.push_back({{"name", check.name},
                    {"status", to_string(check.status)},
                    {"evaluated", check.evaluated},
                    {"message", check.message},
                    {"facts", std::move(facts)}});
    const Contrast& contrast = check.contrast;
    if (!contrast.actual.empty()) json.back()["actual"] = contrast.actual;
    if (!contrast.expected.empty()) json.back()["expected"] = contrast.expected;
    if (contrast.decided) json.back()["decided"] = to_json(*contrast.decided);
    if (check.status != CheckStatus::kPass)
      json.back() = with_diagnosis(std::move(json.back()), contrast.diagnosis);
  }
  return json;
}

Json to_json(const std::vector<Gap>& gaps) {
  Json json = Json::array();
  for (const Gap& gap : gaps) {
    json.push_back({{"kind", to_string(gap.kind)},
                    {"scenario", gap.scenario},
                    {"subject", gap.subject},
                    {"cause", gap.cause},
                    {"place", gap.place},
                    {"output", gap.output},
                    {"remedy", gap.remedy}});
  }
  return json;
}

namespace {

// Real servers are called n1, n2 and so on.
void add_leaders(Json& json, const LeaderHistory& history) {
  const auto name_of = [](NodeId server) {
    return server == kWorld ? Json() : Json(fmt::format("n{}", number(server)));
  };
  for (const LeaderTenure& tenure : history.tenures) {
    json["leaders"].push_back(
        {{"server", name_of(tenure.server)},
         {"from_ns", nanoseconds(tenure.begin)},
         {"to_ns", tenure.end == kNever ? Json() : Json(nanoseconds(tenure.end))}});
  }
  for (const LostWritesOfServer& lost : history.lost) {
    json["lost_writes"].push_back({{"server", name_of(lost.server)},
                                   {"count", lost.count},
                                   {"from_ns", nanoseconds(lost.first)},
                                   {"to_ns", nanoseconds(lost.last)}});
  }
}

}  // namespace

Json with_diagnosis(Json finding, const Diagnosis& diagnosis) {
  finding.update({{"cause", to_string(diagnosis.cause)},
                  {"role", diagnosis.role},
                  {"place", diagnosis.place},
                  {"output", diagnosis.output},
                  {"process_end", diagnosis.process_end},
                  {"test", diagnosis.test},
                  {"exception", diagnosis.exception},
                  {"site", diagnosis.site}});
  return finding;
}

Json result_json(const RunResult& result, std::string_view revision) {
  Json json{{"scenario", result.scenario},
            {"seed", result.seed},
            {"mutant", result.mutant},
            {"revision", revision},
            {"verdict", verdict_name(result)},
            {"reason", result.reason},
            {"check", result.reason_check},
            {"trace_hash", hash_text(result.trace_hash)},
            {"events", result.events},
            {"simulated_ns", nanoseconds(result.end)},
            {"operations", to_json(result.operations)},
            {"checks", to_json(result.checks)},
            {"probes", to_json(result.probes)},
            {"drawn", result.drawn}};
  add_leaders(json, result.leaders);
  return result.verdict == Verdict::kPass ? json : with_diagnosis(json, result.diagnosis);
}

std::string hash_text(uint64_t hash) { return fmt::format("{:016x}", hash); }

std::string dump(const Json& json) {
  const auto text_of = [](const Json& shown) {
    return shown.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
  };
  if (!knows_secrets()) return text_of(json);
  Json shown = json;
  mask_quotes_in(shown);
  return text_of(shown);
}

Json reproduction_json(const Reproduction& found) {
  using enum Reproduction::Outcome;
  return {{"outcome", found.outcome == kSameRun       ? "same_run"
                      : found.outcome == kSameFailure ? "same_failure"
                                                      : "not_reproduced"},
          {"other_failure", found.outcome == kOtherFailure},
          {"explanation", found.sentence()},
          {"causes", found.causes()},
          {"restored_variables", found.restored},
          {"nearby_runs", found.nearby_runs},
          {"moved_stalls", found.has_moved_stalls}};
}

}  // namespace seedbed
