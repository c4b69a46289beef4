// Jepsen's history.edn, and what Knossos, Elle and elle-cli read: maps of operations
// (https://github.com/jepsen-io/jepsen, https://github.com/jepsen-io/knossos,
// https://github.com/jepsen-io/elle).
#include "sim/history/formats/bad_input.h"
#include "sim/history/formats/jepsen/edn_ops.h"
#include "sim/history/formats/lines.h"
#include "sim/history/formats/readers.h"

namespace seedbed {
namespace {

// Whether a text begins with a map whose first key begins with `key`, or with a list of such maps.
bool begins_with_map(std::string_view text, char key) {
  std::string_view after;
  char c = first_character(text, &after);
  if (c == '[' || c == '(') c = first_character(after, &after);
  if (c == '#' && key == ':') {
    after = after.substr(std::min(after.find('{'), after.size()));
    c = first_character(after, &after);
  }
  return c == '{' && first_character(after, &after) == key;
}

// Whether the first operations of clients are those of Porcupine's model, whose keys begin as "":
// get, put and append of strings, with the key in a field of its own.
bool begins_with_string_operations(std::string_view text) {
  constexpr int kLookedAt = 100;
  int count = 0;
  try {
    const OpSource source = edn_operations(text, Notation::kEdn);
    for (JepsenOp op; count < kLookedAt && source(&op);) {
      if (op.process.is_name() && !op.key) continue;  // the nemesis
      const std::string_view function = op.function.is_name() ? op.function.text() : "";
      const bool fits = (function == kGet || function == kPut || function == kAppend) && op.key &&
                        (op.value.is_nil() || op.value.is(DatumKind::kString));
      if (!fits) return false;
      ++count;
    }
  } catch (const BadInput&) {
    return count > 0;  // the reader will say what is wrong
  }
  return count > 0;
}

// Whether a get returned nil, which it cannot where keys begin as "". To parse the whole text once
// more would take as long as to judge it.
bool has_get_of_nil(std::string_view text) {
  constexpr std::string_view kNil = ":value nil";
  for (size_t at = text.find(kNil); at != std::string_view::npos; at = text.find(kNil, at + 1)) {
    const size_t begin = text.find_last_of("{}", at) + 1;
    const size_t end = std::min(text.find_first_of("{}", at), text.size());
    const std::string_view map = text.substr(begin, end - begin);
    if (map.find(":ok") != map.npos && map.find(":get") != map.npos) return true;
    at = end - 1;
  }
  return false;
}

}  // namespace

bool detect_jepsen_edn(const Input& input) {
  return !input.directory && begins_with_map(input.files[0].bytes, ':');
}

HistoryParts read_jepsen_edn(const Input& input, Findings* findings) {
  findings->set_places(Places::kLines);
  const std::string_view text = input.files[0].bytes;
  return read_operations([text] { return edn_operations(text, Notation::kEdn); }, findings);
}

// The tests of Porcupine (https://github.com/anishathalye/porcupine, test_data/kv): the same maps,
// with the key of an operation on its own.
bool detect_porcupine_kv(const Input& input) {
  if (!detect_jepsen_edn(input)) return false;
  const std::string_view text = input.files[0].bytes;
  return begins_with_string_operations(text) && !has_get_of_nil(text);
}

HistoryParts read_porcupine_kv(const Input& input, Findings* findings) {
  findings->set_places(Places::kLines);
  const std::string_view text = input.files[0].bytes;
  return read_operations([text] { return edn_operations(text, Notation::kEdn); }, findings,
                         {.only_strings = true});
}

// elle-cli's JSON (https://github.com/ligurio/elle-cli): the same maps with strings for keywords.
bool detect_jepsen_json(const Input& input) {
  const std::string_view text = input.files[0].bytes;
  return !input.directory && begins_with_map(text, '"') && begins_with_text(text, "\"type\"");
}

HistoryParts read_jepsen_json(const Input& input, Findings* findings) {
  findings->set_places(Places::kLines);
  const std::string_view text = input.files[0].bytes;
  return read_operations([text] { return edn_operations(text, Notation::kJson); }, findings);
}

}  // namespace seedbed
