// The workloads of replicated data types: "objects", "editing" and "carts".
#include <fmt/format.h>

#include <array>
#include <bit>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/random.h"
#include "sim/workload/keyed_workload.h"

namespace seedbed::workloads {
namespace {

// Scope: the client; ordinal: the operation.
constexpr Site kOddOperation("workload.odd_operation", ChoiceClass::kAmbient);
// Scope: the run. The offset into the tables of types and odd names.
constexpr Site kObjectRotation("workload.object_rotation", ChoiceClass::kAmbient);

constexpr std::array<std::string_view, 13> kObjectTypes{
    "set",  "cart",        "siblings", "counter", "map",   "register", "strict-set",
    "flag", "strict-flag", "log",      "text",    "total", "once-set"};
constexpr std::array<std::string_view, 4> kElements{"red", "green", "blue", "white"};
constexpr std::array<std::string_view, 3> kArticles{"apple", "pear", "plum"};
constexpr std::array<std::string_view, 4> kFieldTypes{"register", "set", "counter", "flag"};
constexpr std::array<std::string_view, 5> kTypedWords{"an ", "old ", "sea ", "now ", "für "};

// Odd data. Neighbours in a table are easy to confuse, and a run uses a few neighbours only, so
// that clients meet. "*" stands for a long name. Articles and fields have no space and no slash.
constexpr std::array<std::string_view, 10> kOddElements{
    "", "re", "reds", "Red", "+red", "-red", R"(red", "green\)", "*", "*z", "rötlich 赤"};
constexpr std::array<std::string_view, 7> kOddArticles{"",          "app", "apples", "apple=1",
                                                       "Äpfel林檎", "*",   "*z"};
constexpr std::array<std::string_view, 6> kOddFieldNames{"", "f", "field2", "field-", "größe", "*"};
constexpr std::array<std::string_view, 6> kOddFieldTypes{"set",      "strict-set",  "once-set",
                                                         "siblings", "strict-flag", "log"};
constexpr std::array<std::string_view, 7> kOddWords{"", "a", "aaa", "東京", "é😀", R"("\)", "*"};

std::string spelled_out(std::string_view name) {
  constexpr size_t kLong = 140;  // its length needs two bytes as a varint
  return name.starts_with('*') ? std::string(kLong, 'x').append(name.substr(1)) : std::string(name);
}

// Objects that people change without waiting for each other, each of a type that its key names.
// With one key it is a set; each further key is of another type, as far as there are types. With
// odd data, the first type differs from run to run.
class ObjectsWorkload : public KeyedWorkload {
 public:
  ObjectsWorkload(Choices& choices, std::string_view client, uint64_t keys, const Habits& habits)
      : KeyedWorkload(choices, client, keys, habits), odd_percent_(habits.odd_data) {
    constexpr uint64_t kRotations = 2730;  // a multiple of the size of every table
    if (odd().is_on()) {
      rotation_ =
          below(choices.ambient_again(kObjectRotation, choices.scope("run"), 0), kRotations);
    }
  }

  Operation next(uint64_t number) final {
    std::optional<Operation> insert = std::exchange(reinsert_, std::nullopt);
    if (insert && odd().reinserts(number)) return *std::move(insert);
    return draw_operation(number);
  }

 protected:
  virtual Operation draw_operation(uint64_t number) {
    const uint64_t type = (key_index(number) - 1 + rotation_) % kObjectTypes.size();
    Operation operation = next_of(kObjectTypes[type], object_name(number), number);
    // Only here may the quantity of an article fall: for the workload "carts", an article is in a
    // cart until it is deleted.
    if (kObjectTypes[type] == "cart" && operation.function == kIncrement &&
        is_odd(number, Part::kShape)) {
      operation.function = kDecrement;
    }
    return operation;
  }

  std::string object_name(uint64_t number) const { return odd().name("k", key_index(number)); }

  Operation next_of(std::string_view type, const std::string& name, uint64_t number) {
    std::string object = fmt::format("{}:{}", type, name);
    if (percent(number) < 25) return Operation::read(std::move(object));
    if (type == "map") return change_field(number, object);
    if (type == "cart") return change_article(number, std::move(object));
    if (type == "text") return edit(number, std::move(object));
    return change(number, type, std::move(object));
  }

 private:
  // The parts of an operation that are odd or plain independently.
  enum class Part : uint8_t { kDatum, kField, kShape, kDepth };

  uint64_t odd_bits(uint64_t number, Part part) const {
    return draw_again(kOddOperation, number * 4 + static_cast<uint64_t>(part), uint64_t{100} << 16);
  }
  bool is_odd(uint64_t number, Part part) const {
    return odd_percent_ > 0 && odd_bits(number, part) % 100 < odd_percent_;
  }
  // `plain`, or one of three neighbours in `table`.
  template <size_t N>
  std::string perhaps_odd(std::string_view plain, const std::array<std::string_view, N>& table,
                          uint64_t number, Part part) const {
    if (!is_odd(number, part)) return std::string(plain);
    return spelled_out(table[(rotation_ + odd_bits(number, part) / 100 % 3) % N]);
  }
  // Returns `removal`. The next operation may be `insert`.
  Operation remove_before(Operation removal, Operation insert) {
    if (odd().is_on()) reinsert_ = std::move(insert);
    return removal;
  }

  Operation change(uint64_t number, std::string_view type, std::string object) {
    const bool undoes = draw(kTo, number, 100) < 40;
    Operation operation{.function = "write", .key = std::move(object)};
    if (type.ends_with("set") || type == "log") {
      operation.function = kAdd;
      operation.argument = perhaps_odd(kElements[small(number, kElements.size())], kOddElements,
                                       number, Part::kDatum);
      if (!undoes || type == "log") return operation;
      Operation removal = operation;
      removal.function = kRemove;
      return remove_before(std::move(removal), std::move(operation));
    }
    if (type == "flag" || type == "strict-flag") {
      operation.function = "enable";
      if (undoes) return remove_before({.function = "disable", .key = operation.key}, operation);
    } else if (type == "counter" || type == "total") {
      operation.function = undoes ? kDecrement : kIncrement;
      const auto amount = static_cast<int64_t>(small(number, 5)) + 1;
      operation.amount = odd().is_empty(number) ? 0 : odd().amount(amount, number);
    } else {
      operation.argument = odd().is_on() ? value(number) : unique_value(number);
    }
    return operation;
  }

  // The maps within `map` that lead to the operation's field, the outermost first. Maps nest to any
  // depth, and each further level is half as likely.
  std::vector<std::string> nested_maps(uint64_t number, std::string map,
                                       const std::string& name) const {
    if (!is_odd(number, Part::kDepth)) return {};
    std::vector<std::string> maps(1 + std::countr_one(odd_bits(number, Part::kDepth) / 100));
    for (std::string& nested : maps) nested = map.append("/map:").append(name);
    return maps;
  }

  Operation change_field(uint64_t number, const std::string& map) {
    const std::string type = perhaps_odd(kFieldTypes[draw(kShop, number, kFieldTypes.size())],
                                         kOddFieldTypes, number, Part::kShape);
    const std::string name = perhaps_odd("field", kOddFieldNames, number, Part::kField);
    const std::vector<std::string> maps = nested_maps(number, map, name);
    const std::string field = fmt::format("{}/{}:{}", maps.empty() ? map : maps.back(), type, name);
    const uint64_t what = draw(kSteps, number, 100);
    if (what >= 30) return change(number, type, field);
    Operation removal =
        Operation::erase(!maps.empty() && what < 15 ? maps[what % maps.size()] : field);
    if (!odd().is_on()) return removal;
    return remove_before(std::move(removal), change(number, type, field));
  }

  // Most type a word somewhere, and go on where they were; some erase a few characters. Odd edits
  // are at the start, at the end or far into the text, and erase nothing or much.
  Operation edit(uint64_t number, std::string text) {
    auto position = static_cast<int64_t>(draw(kStepKey, number, 24));
    if (is_odd(number, Part::kField)) {
      const std::array<int64_t, 3> positions{0, 1'000'000, position * 9};
      position = positions[odd_bits(number, Part::kField) / 100 % positions.size()];
    }
    if (draw(kTo, number, 100) < 25) {
      const uint64_t few = draw(kSteps, number, 4);
      const uint64_t count = is_odd(number, Part::kShape) ? few * few * 20 : 1 + few;
      return remove_before(
          {.function = "erase", .key = text, .argument = fmt::to_string(count), .amount = position},
          {.function = "insert", .key = text, .argument = "again ", .amount = position});
    }
    return {.function = "insert",
            .key = std::move(text),
            .argument = perhaps_odd(kTypedWords[draw(kShop, number, kTypedWords.size())], kOddWords,
                                    number, Part::kDatum),
            .amount = position};
  }

  Operation change_article(uint64_t number, std::string cart) {
    if (draw(kShop, number, 100) < 25) {
      const std::string first = perhaps_odd("apple", kOddArticles, number, Part::kDatum);
      return {.function = std::string(kAdd),
              .key = std::move(cart),
              .argument = first + (is_odd(number, Part::kShape) ? " plum plum" : " plum")};
    }
    const std::string article =
        cart + "/" +
        perhaps_odd(kArticles[small(number, kArticles.size())], kOddArticles, number, Part::kDatum);
    if (draw(kTo, number, 100) < 30) {
      return remove_before(Operation::erase(article), Operation::increment(article, 1));
    }
    const auto amount = static_cast<int64_t>(draw(kSteps, number, 3)) + 1;
    return Operation::increment(article, odd().amount(amount, number));
  }

  uint64_t odd_percent_;
  uint64_t rotation_ = 0;
  std::optional<Operation> reinsert_;  // puts back what the previous operation removed
};

// People who write texts together.
class EditingWorkload final : public ObjectsWorkload {
 public:
  using ObjectsWorkload::ObjectsWorkload;

 private:
  Operation draw_operation(uint64_t number) override {
    return next_of("text", object_name(number), number);
  }
};

// Customers with several devices, who order now and then.
class CartsWorkload final : public ObjectsWorkload {
 public:
  using ObjectsWorkload::ObjectsWorkload;

 private:
  Operation draw_operation(uint64_t number) override {
    const std::string name = object_name(number);
    const uint64_t what = draw(kStepKind, number, 100);
    if (what < 6) return {.function = "checkout", .key = "cart:" + name};
    if (what < 12) return Operation::read("orders:" + name);
    return next_of("cart", name, number);
  }
};

}  // namespace

std::unique_ptr<Workload> make_object_workload(std::string_view kind, Choices& choices,
                                               std::string_view client, uint64_t keys,
                                               const Habits& habits) {
  if (kind == "objects") return std::make_unique<ObjectsWorkload>(choices, client, keys, habits);
  if (kind == "carts") return std::make_unique<CartsWorkload>(choices, client, keys, habits);
  if (kind == "editing") return std::make_unique<EditingWorkload>(choices, client, keys, habits);
  return nullptr;
}

}  // namespace seedbed::workloads
