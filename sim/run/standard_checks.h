// The checks of what clients see, declared once for all protocols. Each runs with the workloads
// that it can judge.
//
//   spec.checks = checks_of_workloads(spec.workloads);       // all that apply, and Progress
//   spec.checks.push_back(standard_check("Linearizable", [](const Setup& setup, const auto& make) {
//     return promises_it(setup) ? make() : nullptr;
//   }));
//
//   workload                   checks
//   register, lookup, append   Linearizable
//   list_append                Lists, StrictSerializable
//   registers                  StrictSerializable
//   bank                       Conservation, NoNegative, Backing, PaidOnce
//   books                      Books
//   foreign_keys               ForeignKeys, Unique, Gone
//   orders                     Orders, AsAsked
//   any                        Progress
#pragma once

#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/protocol.h"

namespace seedbed {

// Adapts a standard check to a protocol, in runs whose workload the check can judge. `make()`
// returns a new standard checker. The adapter returns it, wrapped in an excuse for a documented
// weakness if need be; or a checker of its own; or nullptr if these options make no such promise.
using MakeChecker = std::function<std::unique_ptr<Checker>()>;
using CheckAdapter =
    std::function<std::unique_ptr<Checker>(const Setup& setup, const MakeChecker& make)>;

// Both throw ConfigError if a name is not in the table above.
CheckSpec standard_check(std::string_view name, const CheckAdapter& adapt = nullptr);
std::vector<CheckSpec> standard_checks(std::initializer_list<std::string_view> names,
                                       const CheckAdapter& adapt = nullptr);
// The checks that can judge one of `workloads`, and then Progress, which is not adapted.
std::vector<CheckSpec> checks_of_workloads(const std::vector<std::string>& workloads,
                                           const CheckAdapter& adapt = nullptr);

// Concatenates lists of checks. Of several checks that fail in a run, the first names the verdict.
std::vector<CheckSpec> join_checks(std::initializer_list<std::vector<CheckSpec>> lists);
// Makes the checks called `names` rest on `assumption`; all checks, if there are no names.
void add_assumption(std::vector<CheckSpec>& checks, Assumption assumption,
                    std::initializer_list<std::string_view> names = {});

}  // namespace seedbed
