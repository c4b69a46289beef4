// The workloads of replicated data types: "objects", "editing" and "carts".
#include <fmt/format.h>

#include <array>
#include <utility>

#include "sim/workload/keyed_workload.h"

namespace seedbed::workloads {
namespace {

// Objects that people change without waiting for each other, each of a type that its key names.
// With one key it is a set; each further key is of another type, as far as there are types.
class ObjectsWorkload : public KeyedWorkload {
 public:
  using KeyedWorkload::KeyedWorkload;
  Operation next(uint64_t number) override {
    return next_of(kTypes[(key_index(number) - 1) % kTypes.size()], object_name(number), number);
  }

 protected:
  std::string object_name(uint64_t number) const { return odd().name("k", key_index(number)); }

  Operation next_of(std::string_view type, const std::string& name, uint64_t number) {
    std::string object = fmt::format("{}:{}", type, name);
    if (percent(number) < 25) return Operation::read(std::move(object));
    if (type == "map") return change_field(number, std::move(object));
    if (type == "cart") return change_article(number, std::move(object));
    if (type == "text") return edit(number, std::move(object));
    return change(number, type, std::move(object));
  }

 private:
  static constexpr std::array<std::string_view, 13> kTypes{
      "set",  "cart",        "siblings", "counter", "map",   "register", "strict-set",
      "flag", "strict-flag", "log",      "text",    "total", "once-set"};
  static constexpr std::array<std::string_view, 4> kElements{"red", "green", "blue", "white"};
  static constexpr std::array<std::string_view, 3> kArticles{"apple", "pear", "plum"};

  Operation change(uint64_t number, std::string_view type, std::string object) {
    const bool undoes = draw(kTo, number, 100) < 40;
    Operation operation{.function = "write", .key = std::move(object)};
    if (type.ends_with("set") || type == "log") {
      operation.function = undoes && type != "log" ? kRemove : kAdd;
      operation.argument = kElements[small(number, kElements.size())];
    } else if (type == "flag" || type == "strict-flag") {
      operation.function = undoes ? "disable" : "enable";
    } else if (type == "counter" || type == "total") {
      operation.function = undoes ? kDecrement : kIncrement;
      operation.amount = static_cast<int64_t>(small(number, 5)) + 1;
    } else {
      operation.argument = unique_value(number);
    }
    return operation;
  }

  Operation change_field(uint64_t number, std::string map) {
    static constexpr std::array<std::string_view, 4> kFields{"register", "set", "counter", "flag"};
    const std::string_view type = kFields[draw(kShop, number, kFields.size())];
    std::string field = fmt::format("{}/{}:field", map, type);
    if (draw(kSteps, number, 100) < 30) return Operation::erase(std::move(field));
    return change(number, type, std::move(field));
  }

  // Most type a word somewhere, and go on where they were; some erase a few characters.
  Operation edit(uint64_t number, std::string text) {
    static constexpr std::array<std::string_view, 5> kWords{"an ", "old ", "sea ", "now ", "für "};
    const auto position = static_cast<int64_t>(draw(kStepKey, number, 24));
    if (draw(kTo, number, 100) < 25) {
      return {.function = "erase",
              .key = std::move(text),
              .argument = fmt::format("{}", 1 + draw(kSteps, number, 4)),
              .amount = position};
    }
    return {.function = "insert",
            .key = std::move(text),
            .argument = std::string(kWords[draw(kShop, number, kWords.size())]),
            .amount = position};
  }

  Operation change_article(uint64_t number, std::string cart) {
    if (draw(kShop, number, 100) < 25) {
      return {.function = std::string(kAdd), .key = std::move(cart), .argument = "apple plum"};
    }
    std::string article = fmt::format("{}/{}", cart, kArticles[small(number, kArticles.size())]);
    if (draw(kTo, number, 100) < 30) return Operation::erase(std::move(article));
    return Operation::increment(std::move(article),
                                static_cast<int64_t>(draw(kSteps, number, 3)) + 1);
  }
};

// People who write texts together.
class EditingWorkload final : public ObjectsWorkload {
 public:
  using ObjectsWorkload::ObjectsWorkload;
  Operation next(uint64_t number) override { return next_of("text", object_name(number), number); }
};

// Customers with several devices, who order now and then.
class CartsWorkload final : public ObjectsWorkload {
 public:
  using ObjectsWorkload::ObjectsWorkload;
  Operation next(uint64_t number) override {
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
