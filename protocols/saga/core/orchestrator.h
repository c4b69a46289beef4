// Orchestrator: carries sagas through. Pure: what clients want and services answer goes in; records
// for the log and requests to services come out. Records go to the log first, and only then are the
// services asked. The log is all that there is to know: who takes over reads it, and goes on.
//
//   Orchestrator orchestrator(order);
//   orchestrator.recover(checkpoint, records);
//   Effects effects = orchestrator.take_over(token);
//   Effects more = orchestrator.start({.client = 7, .number = 1}, "two apples");
//   Effects then = orchestrator.answered(more.asks[0], {.done = true});
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/saga/core/plan.h"
#include "protocols/saga/core/records.h"
#include "protocols/saga/core/saga.h"
#include "protocols/saga/definition.h"
#include "protocols/saga/rules.h"
#include "protocols/services/field_list.h"

namespace seedbed::saga {

// What a service must be asked, until it answers.
struct Ask {
  SagaId saga;
  uint32_t step = 0;
  bool undo = false;

  auto operator<=>(const Ask&) const = default;
};

struct Effects {
  std::vector<Record> records;  // to be appended to the log, in that order
  std::vector<Ask> asks;        // to be asked once the log has them
};

struct ServiceAnswer {
  bool done = false;  // false: it never will be
  std::string why = {};
};

// What is certain of a saga, whatever happens from now on.
enum class Fate : uint8_t {
  kOpen,       // nothing
  kCompletes,  // it is behind its pivot
  kTurned,     // it is taken back
  kForgotten,  // its client has gone on to another one
};
struct Outcome {
  Fate fate = Fate::kOpen;
  std::string why;  // kTurned
};

class Orchestrator {
 public:
  // `definition`: of the sagas that begin from now on.
  explicit Orchestrator(Definition definition, Rules rules = Rules())
      : today_(plan_of(std::move(definition))), rules_(rules) {}

  // --- The log, as it was left ---

  // False, and it must not serve, if no orchestrator has written that.
  bool recover(std::string_view checkpoint, const std::vector<Record>& records);
  // The same for one more record.
  bool take(const Record& record);
  // First of all: from now on it leads, under a token that nobody had before. Whatever had begun
  // goes on: services are asked again.
  Effects take_over(uint64_t token);
  // What all records amount to, for a checkpoint.
  std::string bytes() const;
  // The same state from memory, without the encoder.
  services::FieldList fields() const;
  bool has_state_of(const Orchestrator& other) const {
    return token_ == other.token_ && open_ == other.open_ && clients_ == other.clients_;
  }

  // --- What happens ---

  // Nothing if that saga has begun already, or its client has gone on.
  Effects start(const SagaId& id, const std::string& input);
  Effects answered(const Ask& ask, const ServiceAnswer& answer);
  // It should turn back. Nothing if it is too late for that, or has turned.
  Effects turn(const SagaId& id, const std::string& why);
  // Its service does not do what it must: an operator should know.
  Effects escalate(const Ask& ask);
  // Marks every escalated step that is still pending as resolved by an operator.
  Effects write_off();

  // --- What is so ---

  // Whether the service must still be asked.
  bool wants(const Ask& ask) const;
  Outcome outcome(const SagaId& id) const;
  uint64_t token() const { return token_; }
  const std::map<SagaId, Saga>& open() const { return open_; }

 private:
  // What is remembered of a client: it goes on to another saga when it knows enough of one.
  struct Client {
    uint64_t begun = 0;  // the last that has
    uint64_t ended = 0;
    bool completed = false;
    std::string why;

    bool operator==(const Client&) const = default;
  };

  void write(Effects& effects, Record record);
  // Whatever the log says comes next.
  void go_on(Effects& effects, const SagaId& id);

  PlanPtr today_;
  PlanReader plans_;
  Rules rules_;
  uint64_t token_ = 0;
  std::map<SagaId, Saga> open_;
  std::map<uint32_t, Client> clients_;
};

}  // namespace seedbed::saga
