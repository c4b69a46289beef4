#include "sim/os/image/account.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <sstream>
#include <vector>

#include "sim/core/check.h"

namespace seedbed::container {
namespace {

// A line of passwd(5) or group(5).
using Row = std::vector<std::string>;
enum Column { kName = 0, kId = 2, kGroupOrMembers = 3, kHome = 5, kColumns = 7 };

std::vector<Row> rows_of(const std::string& path, const guest::PackedFiles& files) {
  constexpr size_t kMaxBytes = 1 << 20;
  const auto entry = files.find(canonical_in(files, path).value_or(""));
  if (entry == files.end() || !S_ISREG(entry->second.mode)) return {};
  std::string text(kMaxBytes, '\0');
  text.resize(std::ifstream(entry->second.content).read(text.data(), kMaxBytes).gcount());
  std::istringstream lines(text);
  std::vector<Row> rows;
  for (std::string line; std::getline(lines, line);) {
    if (line.find(':') == std::string::npos) continue;
    std::istringstream fields(line);
    for (std::string& field : rows.emplace_back(kColumns)) std::getline(fields, field, ':');
  }
  return rows;
}

std::optional<uint32_t> id_in(const std::string& text) {
  uint32_t id = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
  if (error != std::errc() || end != text.data() + text.size() || id == UINT32_MAX)
    return std::nullopt;
  return id;
}

// A number needs no line.
Row row_named(std::string name, const std::vector<Row>& rows, std::string_view kind) {
  if (name.empty() || name == "root") name = "0";
  const auto found = std::ranges::find_if(
      rows, [&](const Row& row) { return row[id_in(name) ? kId : kName] == name; });
  if (found != rows.end() && id_in((*found)[kId])) return *found;
  if (!id_in(name)) throw ConfigError(fmt::format("the image has no {} {:?}", kind, name));
  Row row(kColumns);
  row[kId] = name;
  return row;
}

}  // namespace

Account account_of(const std::string& user, const guest::PackedFiles& files) {
  const size_t colon = user.find(':');
  const Row row = row_named(user.substr(0, colon), rows_of("/etc/passwd", files), "user");
  const std::vector<Row> groups = rows_of("/etc/group", files);
  const bool names_group = colon != std::string::npos;
  const uint32_t id = id_in(row[kId]).value_or(0);
  const uint32_t group = id_in(names_group ? row_named(user.substr(colon + 1), groups, "group")[kId]
                                           : row[kGroupOrMembers])
                             .value_or(0);
  Account account{.credentials = {{id, id, id}, {group, group, group}},
                  .home = row[kHome].empty() ? "/" : row[kHome]};
  if (names_group || row[kName].empty()) return account;
  for (const Row& other : groups) {
    const std::optional<uint32_t> other_id = id_in(other[kId]);
    if (other_id &&
        ("," + other[kGroupOrMembers] + ",").find("," + row[kName] + ",") != std::string::npos)
      account.credentials.groups.push_back(*other_id);
  }
  std::ranges::sort(account.credentials.groups);
  return account;
}

}  // namespace seedbed::container
