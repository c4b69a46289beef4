#include "tests/commands/exports/format_rules.h"

#include <google/protobuf/unknown_field_set.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "sim/history/formats/utf8.h"
#include "tests/pattern/pattern.h"

namespace seedbed {
namespace {

// The fields of a protobuf message, by number.
struct Fields {
  explicit Fields(const std::string& bytes) {
    using google::protobuf::UnknownField;
    google::protobuf::UnknownFieldSet set;
    EXPECT_TRUE(set.ParseFromString(bytes));
    for (int i = 0; i < set.field_count(); ++i) {
      const UnknownField& field = set.field(i);
      if (field.type() == UnknownField::TYPE_VARINT) numbers[field.number()] = field.varint();
      if (field.type() == UnknownField::TYPE_FIXED64)
        ids[field.number()].push_back(field.fixed64());
      if (field.type() == UnknownField::TYPE_LENGTH_DELIMITED)
        texts[field.number()].push_back(field.length_delimited());
    }
  }
  std::string text(int number) { return texts[number].empty() ? "" : texts[number].front(); }

  std::map<int, uint64_t> numbers;
  std::map<int, std::vector<uint64_t>> ids;
  std::map<int, std::vector<std::string>> texts;
};

class PerfettoReader {
 public:
  void add_track(Fields track) {
    const uint64_t parent = track.numbers[5];
    EXPECT_TRUE(parent == 0 || names_.contains(parent));
    EXPECT_TRUE(names_.emplace(track.numbers[1], track.text(2)).second);
    paths_[track.numbers[1]] = (parent == 0 ? "" : names_[parent]) + "/" + track.text(2);
  }

  void add_event(Fields event, uint64_t time) {
    const uint64_t track = event.numbers[11];
    ASSERT_TRUE(paths_.contains(track));
    const PerfettoItem item{paths_[track], event.text(23), time, time};
    EXPECT_TRUE(is_utf8(item.name));
    for (const std::string& annotation : event.texts[4])
      EXPECT_TRUE(is_utf8(Fields(annotation).text(6)));
    if (event.numbers[9] == 3) return add_instant(event, item);
    EXPECT_GE(time, latest_[track]) << "slices overlap on " << item.track;
    latest_[track] = time;
    if (event.numbers[9] == 1) {
      EXPECT_TRUE(open_.emplace(track, item).second);
      return;
    }
    ASSERT_EQ(event.numbers[9], 2U);
    auto begun = open_.extract(track);
    ASSERT_FALSE(begun.empty());
    begun.mapped().end = time;
    view_.slices.push_back(begun.mapped());
  }

  PerfettoView finish() {
    EXPECT_TRUE(open_.empty());
    EXPECT_TRUE(sources_.empty());
    return view_;
  }

 private:
  void add_instant(Fields& event, const PerfettoItem& item) {
    view_.instants.push_back(item);
    for (const uint64_t flow : event.ids[47]) EXPECT_TRUE(sources_.emplace(flow, item).second);
    for (const uint64_t flow : event.ids[48]) {
      const auto source = sources_.extract(flow);
      ASSERT_FALSE(source.empty()) << "a flow ends that has not begun";
      EXPECT_LE(source.mapped().begin, item.begin);
      view_.flows.push_back(source.mapped().track + " -> " + item.track);
    }
  }

  PerfettoView view_;
  std::map<uint64_t, std::string> names_;
  std::map<uint64_t, std::string> paths_;
  std::map<uint64_t, uint64_t> latest_;
  std::map<uint64_t, PerfettoItem> open_;
  std::map<uint64_t, PerfettoItem> sources_;
};

void expect_one_line_in_javascript(const std::string& line) {
  EXPECT_TRUE(is_utf8(line));
  for (const char* end : {"\r", "\u2028", "\u2029"}) EXPECT_EQ(line.find(end), std::string::npos);
}

std::string decode_mermaid(const std::string& text) {
  static const Regex kPart(R"(#(\d+);|<br>|[^#;<>&%$`@])");
  expect_one_line_in_javascript(text);
  EXPECT_EQ(text.find("¶"), std::string::npos);
  std::string decoded;
  size_t matched = 0;
  for (const RegexMatch& part : kPart.search_all(text)) {
    matched += part[0].size();
    if (part[1].empty()) {
      decoded += part[0] == "<br>" ? "\n" : part[0];
    } else {
      append_code_point(&decoded, static_cast<uint32_t>(std::stoi(part[1])));
    }
  }
  EXPECT_EQ(matched, text.size()) << "a reserved character in " << text;
  return decoded;
}

}  // namespace

::testing::AssertionResult some_line_has(const std::vector<std::string>& lines,
                                         const std::string& part) {
  for (const std::string& line : lines) {
    if (line.find(part) != std::string::npos) return ::testing::AssertionSuccess();
  }
  return ::testing::AssertionFailure() << part << " is not in " << ::testing::PrintToString(lines);
}

PerfettoView read_perfetto(const std::string& bytes) {
  PerfettoReader reader;
  Fields trace(bytes);
  for (const std::string& packet_bytes : trace.texts[1]) {
    Fields packet(packet_bytes);
    EXPECT_NE(packet.numbers[10], 0U) << "no sequence";
    if (packet.texts.contains(60)) reader.add_track(Fields(packet.text(60)));
    if (packet.texts.contains(11)) reader.add_event(Fields(packet.text(11)), packet.numbers.at(8));
  }
  return reader.finish();
}

std::vector<ShivizLine> read_shiviz(const std::string& log) {
  std::istringstream lines(log);
  std::string line;
  std::getline(lines, line);
  // Regex has no named groups, and takes a brace for a repetition.
  const std::string numbered = Regex(R"(\?<\w+>)").replace(line, "");
  const Regex parser(Regex("[{}]").replace(numbered, "\\$&"));
  EXPECT_TRUE(std::getline(lines, line) && line.empty()) << "no delimiter of executions";
  std::vector<ShivizLine> events;
  std::map<std::string, std::vector<std::map<std::string, uint64_t>>> clocks;  // by host
  for (RegexMatch match; std::getline(lines, line);) {
    expect_one_line_in_javascript(line);
    if (!parser.matches(line, &match)) {
      ADD_FAILURE() << "the parser skips " << line;
      continue;
    }
    ShivizLine event{.host = match[1], .text = match[6]};
    nlohmann::json::parse(match[2]).get_to(event.clock);
    auto& own = clocks[event.host];
    const auto expect_to_cover = [&](const std::map<std::string, uint64_t>& earlier) {
      for (const auto& [host, count] : earlier) EXPECT_GE(event.clock[host], count) << line;
    };
    if (!own.empty()) expect_to_cover(own.back());
    own.push_back(event.clock);
    EXPECT_EQ(event.clock[event.host], own.size()) << line;
    for (const auto& [host, count] : own.back()) expect_to_cover(clocks[host].at(count - 1));
    events.push_back(event);
  }
  return events;
}

std::vector<std::string> read_mermaid(const std::string& diagram) {
  static const Regex kParticipant(R"(  participant (p\d+) as (.+))");
  static const Regex kStatement(R"( +(Note over |)(p\d+)(?:(,|->>|--x|--\))(p\d+))?: (.+))");
  EXPECT_LE(diagram.size(), 50'000U) << "Mermaid's maxTextSize";
  std::istringstream lines(diagram);
  std::string line;
  EXPECT_TRUE(std::getline(lines, line) && line == "sequenceDiagram");
  std::map<std::string, std::string> names{{"", ""}};
  std::vector<std::string> statements;
  int open_blocks = 0;
  for (RegexMatch match; std::getline(lines, line);) {
    if (kParticipant.matches(line, &match)) {
      names[match[1]] = decode_mermaid(match[2]);
    } else if (kStatement.matches(line, &match)) {
      statements.push_back(match[1] + names.at(match[2]) + match[3] + names.at(match[4]) + ": " +
                           decode_mermaid(match[5]));
    } else {
      EXPECT_TRUE(line.starts_with("  rect rgba(") || line == "  end") << line;
      open_blocks += line == "  end" ? -1 : 1;
    }
  }
  EXPECT_EQ(open_blocks, 0);
  return statements;
}

}  // namespace seedbed
