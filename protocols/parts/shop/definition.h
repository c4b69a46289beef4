// Definition: the steps of a saga and their dependencies.
//
//   const Definition order = Definition("order")
//       .compensatable("reserve", {.by = "inventory"})
//       .compensatable("charge", {.by = "payment", .after = {"reserve"}})
//       .pivot("dispatch", {.by = "shipping", .after = {"charge"}})
//       .retriable("notify", {.by = "notification", .after = {"dispatch"}});
//
// There are three kinds of step (Richardson, "Microservices Patterns", 2nd edition, section 9.2.2).
// A compensatable step can be undone. The pivot is the point of no return: once it succeeds, the
// saga will complete. A retriable step is retried until it succeeds. A step starts when all its
// dependencies are done, and independent steps run concurrently. If the saga aborts, each step is
// compensated after the steps that depend on it.
//
// The definition is logged with each saga, so a running saga keeps its definition across upgrades
// of the code.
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
  std::string service;  // the service that executes it
  StepKind kind{};
  std::vector<uint32_t> after;  // indices of the steps that it depends on

  bool operator==(const Step&) const = default;
};

// The arguments of a step's declaration.
struct How {
  std::string_view by;                       // the service
  std::vector<std::string_view> after = {};  // its dependencies, which must be declared earlier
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
  // True if the step `later` depends on the step `earlier`, directly or transitively.
  bool waits_for(uint32_t later, uint32_t earlier) const;
  // Returns a sentence that says why the definition is invalid, or an empty string if it is valid.
  std::string mistake() const;

  std::string bytes() const;
  // Decodes a definition. Returns nothing if `bytes` is malformed or the definition is invalid.
  static std::optional<Definition> from(std::string_view bytes);

  bool operator==(const Definition&) const = default;

 private:
  Definition& add(std::string_view step, const How& how, StepKind kind);
  std::string mistake_of(uint32_t step) const;

  std::string name_;
  std::vector<Step> steps_;
};

}  // namespace seedbed::saga
