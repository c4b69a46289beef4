#include "protocols/calvin/procedures/procedure.h"

#include <gtest/gtest.h>

#include "protocols/calvin/core/encoding.h"
#include "protocols/calvin/procedures/interpreter.h"
#include "protocols/calvin/procedures/operation.h"
#include "protocols/calvin/procedures/reference.h"
#include "sim/history/customers.h"
#include "sim/history/orders.h"

namespace seedbed::calvin {
namespace {

// The read and write sets are declared from the current contents of the table.
Request declared(uint64_t number, const Operation& operation, const Data& data) {
  const Request request{.name = {.client = 7, .number = number},
                        .home = partition_of(home_key(operation), 2),
                        .procedure = encode(operation),
                        .footprint = {}};
  const auto result = declare(request, [&](const std::vector<std::string>& keys) {
    std::vector<Value> found;
    for (const std::string& key : keys) {
      const auto place = data.find(key);
      found.push_back(place == data.end() ? std::nullopt : Value(place->second));
    }
    return Result<std::vector<Value>>(found);
  });
  EXPECT_TRUE(result.has_value());
  return *result;
}

Values reads_of(const Request& request, const Data& data) {
  Values reads;
  for (const std::string& key : request.footprint.reads) {
    const auto place = data.find(key);
    reads.emplace(key, place == data.end() ? std::nullopt : Value(place->second));
  }
  return reads;
}

TEST(Procedure, AServerAndTheInterpreterReachTheSameState) {
  Interpreter interpreter(2);
  Data data;
  const std::vector<Operation> operations = {
      Operation::transfer("a1", "a2", 30),
      Operation::transfer("a1", "a2", 300),
      Operation::put("x", "1"),
      claim("customer1", "mail1"),
      refer("order1", "customer1"),
      Operation::erase("x"),
      claim("customer1", "mail2"),
      Operation::read_all({"a1", "a2"}),
      shop::new_order(
          {.reference = "c7.1", .customer = "w1.d2.c3", .lines = {{"w1.i4", 5}, {"w2.i1", 2}}}),
      shop::pay({.reference = "c7.2", .customer = "w1.d2.Ash", .amount = 30}, "w2.d1"),
      shop::deliver("w1", 6),
      shop::inspect(shop::warehouses(2))};
  uint64_t number = 0;
  for (const Operation& operation : operations) {
    const Request request = declared(++number, operation, data);
    const Outcome outcome =
        run(request, reads_of(request, data), {.self = request.home, .partitions = 2});
    EXPECT_FALSE(outcome.restarts) << to_string(operation);
    for (const auto& [key, value] : outcome.writes) {
      data.erase(key);
      if (value) data.emplace(key, *value);
    }
    EXPECT_EQ(interpreter.run(request).answer, outcome.answer);
    EXPECT_EQ(interpreter.data(), data) << to_string(operation);
  }
}

TEST(Procedure, AServerAndTheChecksPlaceKeysAlike) {
  for (const char* key :
       {"", "7", "@", "@5", "a@", "a@x1", "w1.d2", "w1.d2@4", "a@99999999999", "\xff"}) {
    EXPECT_EQ(partition_of(key, 3), reference::partition_of(key, 3)) << key;
  }
}

TEST(Procedure, ARequestThatIsLoggedTwiceIsExecutedOnce) {
  Interpreter interpreter(2);
  const Request request = declared(1, Operation::transfer("a1", "a2", 30), {});
  const auto answer = interpreter.run(request).answer;
  const Data once = interpreter.data();
  EXPECT_EQ(interpreter.run(request).answer, answer);
  EXPECT_EQ(interpreter.data(), once);
}

// The customer's address has changed since the read and write sets were declared.
TEST(Procedure, OnlyRecordsARestartIfItsKeysHaveChanged) {
  Interpreter interpreter(2);
  interpreter.run(declared(1, claim("customer1", "mail1"), {}));
  const Request stale = declared(2, claim("customer1", "mail3"), interpreter.data());
  interpreter.run(declared(2, claim("customer1", "mail2"), interpreter.data()));
  const Data before = interpreter.data();
  Request late = stale;
  late.name.number = 3;
  const Outcome outcome = run(late, reads_of(late, before), {.self = late.home, .partitions = 2});
  EXPECT_TRUE(outcome.restarts);
  ASSERT_EQ(outcome.writes.size(), 1u);
  const auto again = decode_request(*outcome.writes.begin()->second);
  ASSERT_TRUE(again.has_value());
  EXPECT_EQ(again->name.restarts, 1u);
  EXPECT_EQ(interpreter.run(late).again, again->name);
  const Data waiting = interpreter.data();
  EXPECT_EQ(waiting.size(), before.size() + 1);
  // A duplicate of the request does not cause a second restart.
  EXPECT_TRUE(
      run(late, reads_of(late, waiting), {.self = late.home, .partitions = 2}).writes.empty());
  EXPECT_EQ(interpreter.run(late).again, std::nullopt);
  EXPECT_EQ(interpreter.data(), waiting);
}

}  // namespace
}  // namespace seedbed::calvin
