// Shelf: a store in memory, on which tests carry out operations.
//
//   class OnBooks : public CarryOut {};
//   TEST_F(OnBooks, ...) { EXPECT_EQ(done(pay("a1", "a2", 30)), Response::done()); }
#pragma once

#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/stored_values.h"
#include "sim/workload/transaction.h"

namespace seedbed {

// The test scripts the outcomes of its commits.
struct Shelf {
  using Values = std::map<std::string, std::string>;

  Values values;
  std::deque<Commit> commits;  // outcomes of the next commits; later ones succeed
  bool unknown_is_done = false;
  bool reads_fail = false;
  uint64_t begun = 0;
  uint64_t reads = 0;
  std::vector<std::pair<std::string, Intent>> read;

  void open(const std::string& account, int64_t amount) { values[account] = encode_number(amount); }
  std::optional<int64_t> amount(const std::string& account) const {
    const auto place = values.find(account);
    return place == values.end() ? std::nullopt : decode_number(place->second);
  }
};

class OnShelf final : public Transaction {
 public:
  explicit OnShelf(Shelf& shelf) : shelf_(shelf) { ++shelf.begun; }

  Result<std::vector<Value>> read(const std::vector<std::string>& keys, Intent intent) override {
    if (shelf_.reads_fail) return Error::kTimeout;
    ++shelf_.reads;
    std::vector<Value> found;
    for (const std::string& key : keys) {
      shelf_.read.emplace_back(key, intent);
      const auto own = written_.find(key);
      const auto place = shelf_.values.find(key);
      if (own != written_.end()) {
        found.push_back(own->second);
      } else {
        found.push_back(place == shelf_.values.end() ? std::nullopt : Value(place->second));
      }
    }
    return found;
  }
  void write(std::string key, Value value) override { written_[std::move(key)] = value; }
  Commit commit() override {
    Commit outcome = Commit::kDone;
    if (!shelf_.commits.empty()) {
      outcome = shelf_.commits.front();
      shelf_.commits.pop_front();
    }
    if (outcome == Commit::kDone || (outcome == Commit::kUnknown && shelf_.unknown_is_done)) {
      for (const auto& [key, value] : written_) {
        if (value) {
          shelf_.values.insert_or_assign(key, *value);
        } else {
          shelf_.values.erase(key);
        }
      }
    }
    return outcome;
  }

 private:
  Shelf& shelf_;
  std::map<std::string, Value> written_;
};

class CarryOut : public ::testing::Test {
 protected:
  Response done(const Operation& what) {
    OnShelf transaction(shelf);
    const Result<Response> answer = carry_out(what, transaction);
    EXPECT_TRUE(answer.ok());
    EXPECT_EQ(transaction.commit(), Commit::kDone);
    return *answer;
  }
  Result<Response> once(const Operation& what, uint64_t number, std::string_view client = "c1") {
    OnShelf transaction(shelf);
    Result<Response> answer = carry_out_once(what, number, client, transaction);
    if (answer) {
      EXPECT_EQ(transaction.commit(), Commit::kDone);
    }
    return answer;
  }
  Shelf shelf;
};

}  // namespace seedbed
