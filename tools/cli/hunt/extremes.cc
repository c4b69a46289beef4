#include "tools/cli/hunt/extremes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>
#include <vector>

#include "sim/explore/expectation.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

using Subject = Extreme::Subject;

// A point at which a node may crash: its JSON field, the two lines of its column heading, and the
// label for the rows that never had such a crash.
struct MomentColumn {
  std::string_view field;
  std::string_view upper, lower;
  std::string_view never;
};

// One table.
struct Section {
  Subject subject;
  std::string_view field;
  std::string_view name, times, longest;
  bool has_copies;
  std::vector<MomentColumn> moments;
};

const std::vector<Section>& sections() {
  static const std::vector<Section> kSections{
      {Subject::kMessage,
       "message",
       "message",
       "sent",
       "slowest",
       true,
       {{"after_sending", "after", "sending", "No machine died soon after sending"},
        {"before_receiving", "before", "receiving", "No machine died while it was sent"},
        {"after_receiving", "after", "receiving", "No machine died soon after receiving"}}},
      {Subject::kDisk,
       "disk",
       "disk operation",
       "times",
       "slowest",
       false,
       {{"during", "while", "it ran", "No machine died during"},
        {"after", "after", "it", "No machine died soon after"},
        {"unsynced", "before", "a sync", "No machine died before this was synced:"}}},
      {Subject::kTimer,
       "timer",
       "timer of a server",
       "set",
       "latest",
       false,
       {{"during", "while", "it ran", "No machine died while this ran:"},
        {"after", "after", "it fired", "No machine died soon after this fired:"}}},
  };
  return kSections;
}

constexpr size_t kNameWidth = 38;
constexpr size_t kMomentWidth = 12;

std::string short_text(Duration duration) {
  const auto us = static_cast<double>(duration.count()) / 1000;
  if (us < 5) return "0 ms";
  if (us < 1000) return fmt::format("{:.2f} ms", us / 1000);
  if (us < 1'000'000) return fmt::format("{:.0f} ms", us / 1000);
  return fmt::format("{:.1f} s", us / 1'000'000);
}

// The number of crashes at this point or, if there was none, the distance of the nearest crash.
std::string death_text(const Deaths& deaths) {
  if (!deaths.nearest) return "never";
  if (deaths.times > 0) return count_text(deaths.times);
  return fmt::format("({})", short_text(*deaths.nearest));
}

// Whether the column applies to the row. Only disk operations that modify can be unsynced.
bool applies(const Section& section, size_t moment, const Extreme& extreme) {
  if (section.subject != Subject::kDisk || moment != Extreme::kUnsynced) return true;
  const auto begins = [&](std::string_view kind) { return extreme.name.starts_with(kind); };
  return begins("write") || begins("truncate") || begins("rename") || begins("remove");
}

// Counts the situations that never occurred for `extreme`.
size_t gaps(const Section& section, const Extreme& extreme) {
  size_t count = section.has_copies && !extreme.oldest_copy ? 1 : 0;
  for (size_t i = 0; i < section.moments.size(); ++i) {
    count += applies(section, i, extreme) && extreme.deaths[i].times == 0 ? 1 : 0;
  }
  return count;
}

std::vector<const Extreme*> rows_of(const Section& section, const Extremes& extremes) {
  std::vector<const Extreme*> rows;
  for (const Extreme& extreme : extremes) {
    if (extreme.subject == section.subject) rows.push_back(&extreme);
  }
  std::stable_sort(rows.begin(), rows.end(), [&](const Extreme* a, const Extreme* b) {
    const size_t gaps_of_a = gaps(section, *a), gaps_of_b = gaps(section, *b);
    return gaps_of_a != gaps_of_b ? gaps_of_a > gaps_of_b : a->longest < b->longest;
  });
  return rows;
}

void add_heading(Page& page, const Section& section) {
  std::string upper = fmt::format("  {:<{}}{:>9}{:>9}{:>9}", "", kNameWidth - 2, "", "",
                                  section.has_copies ? "oldest" : "");
  std::string lower = fmt::format("  {:<{}}{:>9}{:>9}{:>9}", section.name, kNameWidth - 2,
                                  section.times, section.longest, section.has_copies ? "copy" : "");
  for (const MomentColumn& moment : section.moments) {
    upper += fmt::format("{:>{}}", moment.upper, kMomentWidth - 1);
    lower += fmt::format("{:>{}}", moment.lower, kMomentWidth - 1);
  }
  page.blank();
  page.line(upper);
  page.line(lower);
}

void add_row(Page& page, const Section& section, const Extreme& extreme) {
  const std::string copy = extreme.oldest_copy ? short_text(*extreme.oldest_copy) : "never";
  std::string line = fmt::format(
      "  {:<{}}{:>9}{:>9}{:>9}", cut(plain(extreme.name), kNameWidth - 3), kNameWidth - 2,
      count_text(extreme.times), short_text(extreme.longest), section.has_copies ? copy : "");
  for (size_t i = 0; i < section.moments.size(); ++i) {
    const bool has = applies(section, i, extreme);
    line += fmt::format("{:>{}}", has ? death_text(extreme.deaths[i]) : "", kMomentWidth - 1);
  }
  page.line(line.substr(0, line.find_last_not_of(' ') + 1));
}

void add_gap(Page& page, std::string_view what, const std::vector<std::string>& names) {
  if (!names.empty()) page.hanging("    ", fmt::format("{} {}.", what, enumerate(names)));
}

void add_gaps(Page& page, const Section& section, const std::vector<const Extreme*>& rows) {
  const auto names = [&](auto is_gap) {
    std::vector<std::string> found;
    for (const Extreme* row : rows) {
      if (is_gap(*row)) found.push_back(row->name);
    }
    return found;
  };
  if (section.has_copies) {
    add_gap(page, "Never duplicated:", names([](const Extreme& row) { return !row.oldest_copy; }));
  }
  for (size_t i = 0; i < section.moments.size(); ++i) {
    add_gap(page, section.moments[i].never, names([&](const Extreme& row) {
              return applies(section, i, row) && row.deaths[i].times == 0;
            }));
  }
}

// "raft.wire.Vote.Request" is "Vote.Request" on raft's page.
std::string without_package(std::string_view name, const std::string& protocol) {
  for (const std::string& package : {protocol + ".wire.", protocol + "."}) {
    if (name.starts_with(package)) name.remove_prefix(package.size());
  }
  return std::string(name);
}

// Merges the extremes of all scenarios of each protocol.
std::map<std::string, Extremes> by_protocol(const Hunt& hunt) {
  std::map<std::string, Extremes> all;
  for (size_t i = 0; i < hunt.result.extremes.size(); ++i) {
    const std::string& protocol = hunt.selections[i].scenario.protocol->name;
    Extremes extremes = hunt.result.extremes[i];
    for (Extreme& extreme : extremes) extreme.name = without_package(extreme.name, protocol);
    merge(all[protocol], extremes);
  }
  return all;
}

Json deaths_json(const Deaths& deaths) {
  return {{"times", deaths.times},
          {"nearest_ns", deaths.nearest ? Json(deaths.nearest->count()) : Json(nullptr)}};
}

Json row_json(const Section& section, const Extreme& extreme) {
  Json deaths = Json::object();
  for (size_t i = 0; i < section.moments.size(); ++i) {
    if (!applies(section, i, extreme)) continue;
    deaths[std::string(section.moments[i].field)] = deaths_json(extreme.deaths[i]);
  }
  Json row{{"subject", section.field},
           {"name", extreme.name},
           {"times", extreme.times},
           {"longest_ns", extreme.longest.count()}};
  if (section.has_copies) {
    row["oldest_copy_ns"] =
        extreme.oldest_copy ? Json(extreme.oldest_copy->count()) : Json(nullptr);
  }
  row["deaths"] = std::move(deaths);
  return row;
}

}  // namespace

std::string extremes_text(const Hunt& hunt) {
  Page page;
  for (const auto& [protocol, extremes] : by_protocol(hunt)) {
    page.blank();
    page.paragraph(
        0, fmt::format(
               "What {} has met at most, what is mild first. The columns on the "
               "right count machines that died at such a moment, soon being "
               "within {}; (3 ms) means that none did, and that the nearest came 3 ms from it.",
               protocol, short_text(Extreme::kClose)));
    for (const Section& section : sections()) {
      const std::vector<const Extreme*> rows = rows_of(section, extremes);
      if (rows.empty()) continue;
      add_heading(page, section);
      for (const Extreme* row : rows) add_row(page, section, *row);
      add_gaps(page, section, rows);
    }
  }
  return page.take();
}

Json extremes_json(const Hunt& hunt) {
  Json json = Json::object();
  for (const auto& [protocol, extremes] : by_protocol(hunt)) {
    Json rows = Json::array();
    for (const Section& section : sections()) {
      for (const Extreme* row : rows_of(section, extremes)) {
        rows.push_back(row_json(section, *row));
      }
    }
    json[protocol] = std::move(rows);
  }
  return json;
}

}  // namespace seedbed
