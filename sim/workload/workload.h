// Workloads: what clients ask, as choices. An operation is a function of the run's seed, the client
// and its number; what the system answered changes nothing, so leaving one out moves no other.
//
//   register     get, put, cas and delete on a few keys
//   lookup       twelve gets for each put on a few keys
//   append       append and get on a few keys: every value shows its whole history
//   counter      increment, decrement and read
//   list_append  transactions of one to four steps, which append to lists and read them
//   registers    transactions of one to four steps, which write registers and read them
//   bank         transfers between as many accounts as there are keys, withdrawals from others, and
//                reads of all of them
//   books        payments with fees, and interest, between as many accounts as there are keys, and
//                audits of all of them (sim/history/books.h)
//   foreign_keys as many customers as there are keys, whose e-mail addresses are unique, rows that
//                refer to them, and reads of all of them (sim/history/customers.h)
//   orders       a shop with as many warehouses as there are keys: orders, payments, deliveries,
//                and reads of all there is (sim/history/orders.h)
//   purchases    orders of as many items as there are keys, some of them in haste
//                (sim/history/purchases.h)
//   objects      sets, carts, counters and others, as many as there are keys, which several people
//                change at once (protocols/crdt/core/objects.h)
//   editing      texts, as many as there are keys, which several people edit at once
//   carts        shopping carts of as many customers as there are keys, who have several devices
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/choice.h"
#include "sim/history/operation.h"

namespace seedbed {

// Generates the operations of one client.
class Workload {
 public:
  virtual ~Workload() = default;
  // The client's operation of that number, from 1. Each number is asked for once.
  virtual Operation next(uint64_t number) = 0;
  // Whether it comes at once after the one before, about the same key.
  virtual bool follows_at_once(uint64_t number) const {
    (void)number;
    return false;
  }
};

// What users do now and then and code does not expect, in a hundred operations.
struct Habits {
  uint64_t odd_values = 0;  // of the puts: of nothing, of what others put too, of up to 48 KiB
  uint64_t at_once = 0;     // follow the one before at once, about the same key
  // Of the keys and of the values, those that are odd (odd_data.h); and of the deletes, those that
  // an insert of the same key follows.
  uint64_t odd_data = 0;
};

// The accounts of the bank, if there are so many.
std::vector<std::string> bank_accounts(uint64_t count);

struct WorkloadKind {
  std::string_view name;
  std::string_view meaning;
};
const std::vector<WorkloadKind>& workload_kinds();

// `client` ("c1") is the scope of its choices. `kind` must be one of workload_kinds().
std::unique_ptr<Workload> make_workload(std::string_view kind, Choices& choices,
                                        std::string_view client, uint64_t keys,
                                        const Habits& habits = {});

}  // namespace seedbed
