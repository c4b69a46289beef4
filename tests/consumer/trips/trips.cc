// A user's saga, built outside the repository: a customer who books a trip gets
// a seat, a room and a ticket, or pays nothing.
#include <cstdint>
#include <string>
#include <vector>

#include "protocols/saga/spec_business.h"
#include "tools/cli/cli.h"

using namespace seedbed::saga;
using seedbed::services::Action;
using seedbed::services::Answer;
using seedbed::services::Draft;
using seedbed::services::Request;

namespace {

constexpr int64_t kBeds = 40;
constexpr int64_t kSeats = 30;
constexpr int64_t kMoney = 500;  // of each customer

// ---
// Takes as many as are wanted, if there are so many.
Action take(const std::string& kind, int64_t there) {
  const std::string free = kind + "/free";
  return {.perform =
              [=](const Request& request, Draft& rows) {
                const int64_t wanted = order_of(request).pieces;
                if (there + rows.at(free) < wanted) return Answer::refuse("no " + kind + " left");
                rows.move(free, kind + "/" + request.work, wanted);
                return Answer::done();
              },
          .undo =
              [=](const Request& request, Draft& rows) {
                rows.move(kind + "/" + request.work, free, order_of(request).pieces);
              }};
}
// ---

// A customer who books many trips runs out of money.
Answer pay(const Request& request, Draft& rows) {
  const Order trip = order_of(request);
  const std::string account = "money/" + trip.customer;
  if (kMoney + rows.at(account) < trip.price()) return Answer::refuse("too little money");
  rows.move(account, "money/" + request.work, trip.price());
  return Answer::done();
}

Answer print(const Request& request, Draft& rows) {
  rows.move("tickets/blank", "tickets/" + request.work, 1);
  return Answer::done();
}

// ---
Business trips() {
  Business trips{.name = "trips", .summary = "a seat, a room, and the money for both"};
  trips.saga = Definition("trip")
                   .compensatable("seat", {.by = "airline"})
                   .compensatable("room", {.by = "hotel"})
                   .pivot("pay", {.by = "bank", .after = {"seat", "room"}})
                   .retriable("ticket", {.by = "agency", .after = {"pay"}});
  trips.actions = {{"seat", take("seats", kSeats)},
                   {"room", take("beds", kBeds)},
                   {"pay", {.perform = pay}},
                   {"ticket", {.perform = print}}};
  trips.stock = {{"seats/free", kSeats}, {"beds/free", kBeds}};
  return trips;
}
// ---

}  // namespace

// ---
int main(int argc, char** argv) {
  const std::vector<seedbed::ProtocolSpec> protocols{spec_of(trips())};
  return seedbed::run_command_line(argc, argv, protocols, {.name = "trips"});
}
// ---
