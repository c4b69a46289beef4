// Replies, and the requests that a stand-in has accepted, as the records that outcomes consist of.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

// The value of a header such as Idempotency-Key. Empty if there is none.
std::string idempotency_key_of(const Request& request);

// True for HTML and XML.
bool is_page(const Reply& reply);

// One record with the subject `name`, and one for each element of a list, whose order therefore
// does not count. A refusal has only its status, and so has a page of HTML.
std::vector<Record> records_of_reply(const std::string& name, const Reply& reply);
// The `name` from which a subject of those records was made.
std::string_view name_in_subject(std::string_view subject);

// The requests that got a success and may have had an effect. A repetition counts once if the
// method is idempotent, or if it has the same key for idempotency.
std::vector<Record> records_of_accepted(const std::string& role,
                                        const std::vector<Request>& requests);

// The records of `after` that `before` lacks, and those of `before` that are gone.
std::vector<Record> changes_between(const std::vector<Record>& before, std::vector<Record> after);

}  // namespace seedbed::examples
