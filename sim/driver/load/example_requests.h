// The loader's part in example requests. See docs/reference/request_files.md. A lean program has
// stand-ins for all functions but the first.
#pragma once

#include <string>
#include <vector>

#include "sim/driver/load/loader.h"
#include "sim/driver/load/settings.h"

namespace seedbed {

// Reads the files of options.examples, in a draft without defaults. Returns true if they are all
// that its runs are to send, because it has no other client and no faults of its own. Throws
// ConfigError.
bool add_example_requests(Draft& draft, const Adjustments& adjustments);

// If a file of requests has a runner, runs all files once in a simulation, so that the draft gets
// their requests when it is completed. Blocks. Throws ConfigError.
void record_requests(const Draft& draft, const LoadRequest& request);

// Throws ConfigError if the examples of a completed draft are impossible.
void require_valid_examples(const Draft& draft);

// Why requests of the files are missing, in sentences.
std::vector<std::string> left_out_requests(const Scenario& scenario);

// Of the contents of the files of requests that `draft` names; 0 without any.
uint64_t digest_of_request_files(const Draft& draft);

}  // namespace seedbed
