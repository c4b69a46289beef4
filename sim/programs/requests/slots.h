// The values within a request: segments of its path, and the values of its query, its headers and
// its body. A request keeps its text as it was written, and only these places change.
//
//   slots_of(request)                    // of "POST /carts/ann {"n": 2}": carts, ann and 2
//   filled(request, {{"id", "7"}})       // "/orders/{{id}}" becomes "/orders/7"
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

struct Slot {
  // kJsonText lies within quotes, and kJsonValue does not. kText is in a body of another type.
  enum class Part { kPath, kQuery, kHeader, kJsonText, kJsonValue, kForm, kText };

  Part part = Part::kPath;
  int header = 0;     // its position, for kHeader
  size_t offset = 0;  // in the target, the header's value, or the body
  size_t size = 0;
  std::string name;  // of its member, parameter or header. In a path: the segment before it
  std::string text;  // without escapes; or the name of the variable
  bool is_variable = false;
};

using VariableValues = std::map<std::string, std::string>;

// In the order of the text. A value that has variables gives a slot for each, and none of its own.
std::vector<Slot> slots_of(const Request& request);
std::set<std::string> variables_in(const Request& request);

// What takes the place of a slot: a value, which is escaped for that place, or a variable.
struct SlotText {
  std::string text;
  bool is_variable = false;
};
// `change` gets each slot with its position in slots_of(), and returns nothing to keep it.
Request with_slots(Request request,
                   const std::function<std::optional<SlotText>(const Slot&, size_t)>& change);
// Nothing if a variable has no value.
std::optional<Request> filled(const Request& request, const VariableValues& values);

// As RFC 9110, section 9.2, defines them.
bool has_safe_method(const Request& request);
bool has_idempotent_method(const Request& request);
// The target without its query.
std::string_view path_of(const Request& request);

// Status 307 and 308 ask for the same request at another place, so it has not been carried out.
inline bool is_success(uint32_t status) {
  return status >= 200 && status < 400 && status != 307 && status != 308;
}
inline bool is_redirect(uint32_t status) { return status / 100 == 3; }

}  // namespace seedbed::examples
