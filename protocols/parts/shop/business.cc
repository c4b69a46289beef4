#include "protocols/parts/shop/business.h"

#include <utility>

namespace seedbed::saga {
namespace {

using services::Action;
using services::Actions;
using services::Answer;
using services::Draft;
using services::Request;

// An action that moves one unit from the pool `kind`/`from` to the saga's own row, and back on
// undo.
Action take_one(const std::string& kind, const std::string& from) {
  const auto to = [kind](const Request& request) { return kind + "/" + request.work; };
  return {.perform =
              [=](const Request& request, Draft& rows) {
                rows.move(kind + "/" + from, to(request), 1);
                return Answer::done();
              },
          .undo = [=](const Request& request,
                      Draft& rows) { rows.move(to(request), kind + "/" + from, 1); }};
}

}  // namespace

Order order_of(const Request& request) { return order_from(request.input).value_or(Order()); }

Actions inventory(int64_t pieces, bool locks) {
  const auto held = [](const Order& order, const Request& request) {
    return order.item + "/held/" + request.work;
  };
  const auto reserve = [=](const Request& request, Draft& rows) {
    const Order order = order_of(request);
    const int64_t left = pieces + rows.at(order.item + "/shelf");
    if (order.pieces > left) {
      const bool may_come_back = order.pieces <= left + rows.sum(order.item + "/held/");
      return locks && may_come_back ? Answer::later() : Answer::refuse("out of stock");
    }
    rows.move(order.item + "/shelf", held(order, request), order.pieces);
    return Answer::done();
  };
  const auto release = [=](const Request& request, Draft& rows) {
    const Order order = order_of(request);
    rows.move(held(order, request), order.item + "/shelf", order.pieces);
  };
  const auto hand_over = [=](const Request& request, Draft& rows) {
    const Order order = order_of(request);
    rows.move(held(order, request), order.item + "/sold/" + request.work, order.pieces);
    return Answer::done();
  };
  return {{"reserve", {.perform = reserve, .undo = release}},
          {"hand_over", {.perform = hand_over}}};
}

Actions payment() {
  const auto charge = [](const Request& request, Draft& rows) {
    rows.move("money/owed", "money/charged/" + request.work, order_of(request).price());
    return Answer::done();
  };
  const auto pay_back = [](const Request& request, Draft& rows) {
    rows.move("money/charged/" + request.work, "money/owed", order_of(request).price());
  };
  return {{"charge", {.perform = charge, .undo = pay_back, .outside = true}}};
}

Actions shipping(Chance undeliverable) {
  Action book = take_one("slots", "free");
  book.perform = [reserve = book.perform, undeliverable](const Request& request, Draft& rows) {
    return undeliverable() ? Answer::refuse("no courier goes there") : reserve(request, rows);
  };
  Action dispatch = take_one("parcels", "depot");
  dispatch.undo = nullptr;
  dispatch.perform = [send = dispatch.perform, undeliverable = std::move(undeliverable)](
                         const Request& request, Draft& rows) {
    return undeliverable() ? Answer::refuse("no such address") : send(request, rows);
  };
  return {{"book", book}, {"dispatch", dispatch}};
}

Actions notification() {
  Action notify = take_one("mails", "blank");
  notify.undo = nullptr;
  return {{"notify", notify}};
}

Actions provider(Chance declines) {
  const auto charge = [declines = std::move(declines)](const Request& request, Draft& rows) {
    const Order order = order_of(request);
    const std::string account = "money/" + order.customer;
    if (declines()) return Answer::refuse("declined");
    if (kFunds + rows.at(account) < order.price()) return Answer::refuse("too little money");
    rows.move(account, "money/shop/" + request.work, order.price());
    return Answer::done();
  };
  const auto pay_back = [](const Request& request, Draft& rows) {
    const Order order = order_of(request);
    rows.move("money/shop/" + request.work, "money/" + order.customer, order.price());
  };
  return {{"charge", {.perform = charge, .undo = pay_back}}};
}

}  // namespace seedbed::saga
