#include "protocols/servers/examples/database_rows.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "protocols/servers/examples/database_tables.h"

namespace seedbed::servers {
namespace {

using Texts = std::vector<std::string>;

// "+ db.orders id=1"
std::string line_of(const examples::Record& record) {
  std::string line = (record.is_gone() ? "- " : "+ ") + record.subject();
  for (const examples::Field& field : record.field())
    line += " " + field.name() + "=" + field.value();
  return line;
}

Texts lines_of_changes(const TwoReadings& readings) {
  Texts lines;
  for (const examples::Record& record : changed_rows(readings)) lines.push_back(line_of(record));
  return lines;
}

TEST(DatabaseRows, ObjectsAreFlattenedAlsoWithinStrings) {
  EXPECT_EQ(
      line_of(record_of_row("t", R"({"z": {"b": {}, "a": [1]}, "s": "{\"x\": 1}", "u": "{"})")),
      R"(+ t s.x=1 u="{" z.a=[1] z.b={})");
}

TEST(DatabaseRows, LongValuesAreCutButStillDiffer) {
  const auto value_of = [](const char* end) {
    return record_of_row("t", R"({"a": ")" + std::string(5000, 'x') + end + "\"}").field(0).value();
  };
  EXPECT_LT(value_of("1").size(), 200U);
  EXPECT_NE(value_of("1"), value_of("2"));
}

TEST(DatabaseRows, OnlyInvalidBytesAreReadAsLatin1) {
  EXPECT_EQ(with_valid_encoding("{\"a\":\"\xff\"}"), R"({"a":"\u00ff"})");
  EXPECT_EQ(with_valid_encoding("{\"a\":\"\xc3\xa9\"}"), "{\"a\":\"\xc3\xa9\"}");
}

TEST(DatabaseRows, EqualRowsAreCountedWhateverTheOrderOfTheirMembers) {
  EXPECT_EQ(lines_of_changes({.before = {{"db.t", {R"({"a":1,"b":2})", R"({"a":3})"}}},
                              .after = {{"db.t", {R"({"b":2,"a":1})", R"({"b":2,"a":1})"}}}}),
            (Texts{"+ db.t a=1 b=2", "- db.t a=3"}));
}

TEST(DatabaseRows, UnreadRowsCountAsUnchanged) {
  const DatabaseRows read{{"db.t", {R"({"a":1})"}}, {"db.u", {R"({"a":2})"}}};
  EXPECT_EQ(lines_of_changes({.before = read, .after = {{"db.t", {kUnreadRow}}}}),
            Texts{"- db.u a=2"});
  EXPECT_EQ(lines_of_changes({.before = {{"db", {kUnreadRow}}}, .after = read}), Texts{});
}

TEST(DatabaseRows, OnlyTheNewEntriesOfALogOfChangesCount) {
  const DatabaseRows before{{"db.t", {R"(-{"a":1})", R"({"a":2})"}}};
  const DatabaseRows after{
      {"db.t",
       {R"(-{"a":1})", R"({"a":2})", R"(-{"a":2})", R"({"a":3})", R"(-{"a":3})", R"({"a":4})"}}};
  EXPECT_EQ(lines_of_changes({.before = before, .after = after}),
            (Texts{"- db.t a=2", "+ db.t a=4"}));
  // An entry that was only in the earlier reading is taken back.
  EXPECT_EQ(lines_of_changes({.before = before, .after = {}}), (Texts{"+ db.t a=1", "- db.t a=2"}));
}

std::string listed(const std::string& table, const std::string& members) {
  return R"({"schema": "s", "is_default_schema": 1, "table": ")" + table + "\", " + members + "}";
}

TEST(DatabaseTables, OnlyAWholeIntegerKeyCountsAsGenerated) {
  const SqlCatalog catalog =
      catalog_of({listed("a", R"("column": "id", "type": "bigint", "is_key": 1)"),
                  listed("b", R"("column": "x", "type": "int", "is_key": 1)"),
                  listed("b", R"("column": "y", "type": "int", "is_key": 1)"),
                  listed("c", R"("column": "id", "type": "point", "is_key": 1)"),
                  listed("d", R"("column": "n", "is_generated": true)"), R"({"is_complete": 1})"},
                 "db")
          .value();
  Texts generated;
  for (const SqlTable& table : catalog.tables) {
    for (const SqlColumn& column : table.columns) {
      if (column.is_generated) generated.push_back(table.subject + "." + column.name);
    }
  }
  EXPECT_EQ(generated, (Texts{"db.a.id", "db.d.n"}));
}

TEST(DatabaseTables, ImitatedSequencesAndViewsAreNoTables) {
  const SqlCatalog catalog =
      catalog_of({listed("ids", R"("column": "sequence_name")"),
                  listed("ids", R"("column": "NEXT_VAL")"), listed("view", R"("column": "a")"),
                  listed("view", R"("is_no_table": true)"), R"({"is_complete": true})"},
                 "db")
          .value();
  EXPECT_TRUE(catalog.tables.empty());
  ASSERT_EQ(catalog.counters.size(), 1U);
  EXPECT_EQ(catalog.counters[0].columns.at(0).name, "NEXT_VAL");
}

TEST(DatabaseTables, AnIncompleteListingIsRefused) {
  EXPECT_FALSE(catalog_of({listed("a", R"("column": "id")")}, "db").has_value());
}

}  // namespace
}  // namespace seedbed::servers
