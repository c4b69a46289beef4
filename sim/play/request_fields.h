// The fields of the page's requests. Each function throws BadRequest if its field is missing or has
// another type.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

#include "sim/play/host.h"

namespace seedbed::play {

class BadRequest : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Both ends are included. By default, any number of microseconds in it fits into a Duration.
struct IntegerRange {
  int64_t min = 0;
  int64_t max = 1'000'000'000'000'000;
};

const Json& field(const Json& object, const char* name);
int64_t integer_field(const Json& object, const char* name, IntegerRange range = {});
std::string text_field(const Json& object, const char* name);
// The list must not be empty.
std::vector<std::string> texts_field(const Json& object, const char* name);
// A missing flag is false.
bool flag_field(const Json& object, const char* name);

}  // namespace seedbed::play
