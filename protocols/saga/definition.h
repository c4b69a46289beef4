// Definition: a saga, declared as the business process that it is.
//
//   const Definition order = Definition("order")
//       .compensatable("reserve", {.by = "inventory"})
//       .compensatable("charge", {.by = "payment", .after = {"reserve"}})
//       .pivot("dispatch", {.by = "shipping", .after = {"charge"}})
//       .retriable("notify", {.by = "notification", .after = {"dispatch"}});
//
// Three kinds of steps (Richardson, "Microservices Patterns", 2nd edition, section 9.2.2): what can
// be taken back; the pivot, with which it is decided that the saga will be completed; and what is
// asked for again until it succeeds. A step begins when those are done after which it comes; steps
// that do not wait for each other run at the same time. If the saga turns back, each step is taken
// back after those that came after it.
//
// A definition is a value that goes into the log with the saga: one that has begun ends by the
// definition by which it began, whatever the code says by then.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed::saga {

enum class StepKind : uint8_t { kCompensatable = 1, kPivot, kRetriable };

struct Step {
  std::string name;
  std::string service;  // who does it
  StepKind kind{};
  std::vector<uint32_t> after;  // steps, by their places

  bool operator==(const Step&) const = default;
};

// How a step is declared.
struct How {
  std::string_view by;                       // the service
  std::vector<std::string_view> after = {};  // steps that are declared before it
};

class Definition {
 public:
  static constexpr size_t kMostSteps = 64;

  Definition() = default;
  explicit Definition(std::string name) : name_(std::move(name)) {}

  Definition& compensatable(std::string_view step, const How& how);
  Definition& pivot(std::string_view step, const How& how);
  Definition& retriable(std::string_view step, const How& how);

  const std::string& name() const { return name_; }
  const std::vector<Step>& steps() const { return steps_; }
  // Whether `later` waits for `earlier`, perhaps through others.
  bool waits_for(uint32_t later, uint32_t earlier) const;
  // What makes it no saga, in a sentence; empty if it is one.
  std::string mistake() const;

  std::string bytes() const;
  // Nothing if the bytes are no definition, or one with a mistake.
  static std::optional<Definition> from(std::string_view bytes);

  bool operator==(const Definition&) const = default;

 private:
  Definition& add(std::string_view step, const How& how, StepKind kind);
  std::string mistake_of(uint32_t step) const;

  std::string name_;
  std::vector<Step> steps_;
};

}  // namespace seedbed::saga
