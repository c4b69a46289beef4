// The checks' procedures against the servers', on the operations that the workloads draw.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "protocols/calvin/procedures/interpreter.h"
#include "protocols/calvin/procedures/operation.h"
#include "protocols/calvin/procedures/procedure.h"
#include "sim/history/orders.h"
#include "sim/workload/workload.h"

namespace seedbed::calvin {
namespace {

class ReferenceProcedures : public ::testing::Test {
 protected:
  // Declares the keys that `operation` would access now.
  Request request_for(uint64_t number, const Operation& operation) const {
    const Request request{.name = {.client = 7, .number = number}, .procedure = encode(operation)};
    return declare(request,
                   [&](const std::vector<std::string>& keys) {
                     std::vector<Value> values;
                     values.reserve(keys.size());
                     for (const std::string& key : keys) values.push_back(stored(key));
                     return Result<std::vector<Value>>(values);
                   })
        .value();
  }

  void expect_agreement(const Request& request) {
    SCOPED_TRACE(to_string(decode_operation(request.procedure)));
    Values reads;
    for (const std::string& key : request.footprint.reads) reads[key] = stored(key);
    const Outcome server = run(request, reads, {});
    const Interpreter::End model = interpreter.run(request);
    EXPECT_EQ(model.changes, server.writes);
    EXPECT_EQ(model.answer, server.restarts || server.too_late ? Value() : Value(server.answer));
    if (server.restarts) ++restarts;
  }

  // Each request is declared before its predecessor runs, so that some footprints are stale.
  void expect_agreement(Workload& workload) {
    interpreter = Interpreter(1);
    Request previous = request_for(1, workload.next(1));
    for (uint64_t number = 2; number <= 300 && !HasFailure(); ++number) {
      Request next = request_for(number, workload.next(number));
      expect_agreement(previous);
      if (number % 10 == 0) {
        expect_agreement(next);      // will be repeated
        expect_agreement(previous);  // comes too late
      }
      previous = std::move(next);
    }
  }

  Value stored(const std::string& key) const {
    return interpreter.data().contains(key) ? Value(interpreter.data().at(key)) : Value();
  }

  Interpreter interpreter{1};
  int restarts = 0;
};

TEST_F(ReferenceProcedures, AgreeWithTheServersOnAnswersWritesAndRestarts) {
  for (const char* kind :
       {"bank", "books", "foreign_keys", "orders", "list_append", "registers", "lookup"}) {
    for (uint64_t keys = 1; keys <= 4; ++keys) {
      Choices choices(keys);
      expect_agreement(*make_workload(kind, choices, "c7", keys, {.odd_data = keys % 2 * 60}));
    }
  }
  EXPECT_GT(restarts, 0);
}

// Reconnaissance has seen a speculative execution of the same request, and has declared no row.
TEST_F(ReferenceProcedures, RestartARefusedOrderWhoseRowsAreUndeclared) {
  const Operation order = shop::new_order(
      {.reference = "c7.1", .customer = "w1.d1.c1", .lines = {{shop::missing_from("w1"), 1}}});
  expect_agreement(request_for(1, order));
  const Request copy = request_for(1, order);
  interpreter = Interpreter(1);
  expect_agreement(copy);
  EXPECT_EQ(restarts, 1);
}

}  // namespace
}  // namespace seedbed::calvin
