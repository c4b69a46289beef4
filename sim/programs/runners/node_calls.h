// Finds the runner behind a command of Node.js, which may be a script of npm or a call of npx.
// NODE_OPTIONS loads a plugin into each process of the command. That plugin knows the program of a
// runner by the package.json above it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/runners/test_runner.h"

namespace seedbed::runners {

// True if a word of the request's command is a program of that package of npm.
bool runs_package(const SuiteRequest& request, std::string_view package);

// Blocks. Runs the command natively, but ends each runner at once, and lists the tests of its call.
std::vector<SuiteTest> list_tests_of_node_command(const SuiteRequest& request);
SuiteTest watch_node_command(const SuiteRequest& request);

// The position of the runner's program in a `call` that TestRunner::list_call has got. The options
// of Node.js precede it.
size_t position_of_script(const SuiteRequest& call);

// Blocks. The tests of a runner like Jest, whose plugin lists those of all files in one run.
// `command_for` adds the runner's own options to the call, for a test alone if it gets no order.
using NodeCommandFor = CommandWords (*)(const SuiteRequest& call, const TestOrder* order);
std::vector<SuiteTest> list_tests_in_files(const SuiteRequest& call, const std::string& runner,
                                           NodeCommandFor command_for);

}  // namespace seedbed::runners
