// When an anomaly of the store can excuse a finding of the system in front of it.
#include <gtest/gtest.h>

#include "protocols/parts/backing/invariants_store.h"
#include "sim/history/history.pb.h"

namespace seedbed::backing {
namespace {

class StoreAnomalies : public ::testing::Test {
 protected:
  // Returns the invocation.
  EventIndex put(const char* value) {
    return perform(Operation::put("k", value), Response::done());
  }
  void get(const char* value) { perform(Operation::get("k"), Response::found(value)); }
  bool has_anomaly_since(EventIndex since) {
    return history_.anomaly("k", {.since = since, .until = EventIndex{events_}}).has_value();
  }

 private:
  EventIndex perform(const Operation& operation, const Response& response) {
    history::Operation asked;
    store(operation, &asked);
    history::Operation answered;
    store(response, &answered);
    TraceEvent event{.kind = EventKind::kInvoke,
                     .node = NodeId{4},
                     .id = events_,
                     .name = operation.function,
                     .payload = &asked};
    const EventIndex invoked = event.index = EventIndex{++events_};
    history_.follow(event);
    event.index = EventIndex{++events_};
    event.kind = EventKind::kReturn;
    event.value = static_cast<uint64_t>(response.outcome);
    event.payload = &answered;
    history_.follow(event);
    return invoked;
  }

  StoreHistory history_;
  uint64_t events_ = 0;
};

TEST_F(StoreAnomalies, ALostWriteExplainsNothingAboutALaterWrite) {
  put("old");
  const EventIndex lost = put("lost");
  get("old");
  const EventIndex later = put("later");
  get("later");
  EXPECT_TRUE(has_anomaly_since(lost));
  EXPECT_FALSE(has_anomaly_since(later));
  get("old");
  EXPECT_TRUE(has_anomaly_since(later));
}

}  // namespace
}  // namespace seedbed::backing
