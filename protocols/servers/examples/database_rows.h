// The rows that DatabaseReader has read, and the records of their differences.
//
//   changed_rows({.before = rows, .after = later_rows})
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::servers {

// JSON objects by subject. A subject without a dot stands for all subjects of that role. Instead of
// all its rows, a subject may have those that have come since some earlier time, and those that
// have gone. The latter begin with kMarkOfGoneRow.
using DatabaseRows = std::map<std::string, std::multiset<std::string>>;

inline constexpr char kMarkOfGoneRow = '-';
// The only row of a subject that could not be read.
inline constexpr const char* kUnreadRow = R"json({"(unread)":true})json";

// `row` if it is a JSON object. Otherwise it is returned with its bytes read as Latin-1.
std::string with_valid_encoding(std::string row);

// The fields are sorted by name. The members of an object, also of one within a string, become
// fields such as "column.member". A long value is cut, and ends with a hash.
examples::Record record_of_row(const std::string& subject, const std::string& row);

// True for a key of Redis that expires. Whether it is still there depends on the time of the look.
bool expires(const examples::Record& record);

struct TwoReadings {
  const DatabaseRows& before;
  const DatabaseRows& after;
};
// A record for each row that only one side has, by subject. It leaves out the subjects that either
// side could not read.
std::vector<examples::Record> changed_rows(const TwoReadings& readings);

}  // namespace seedbed::servers
