#include "protocols/timeline/client_session.h"

#include <limits>
#include <string>

#include "protocols/parts/calls/leader_call.h"
#include "protocols/timeline/client.h"
#include "protocols/timeline/core/actions.h"

namespace seedbed::timeline {
namespace {

constexpr Duration kClientTimeout = 400ms;
constexpr Duration kScrollPause = 10ms;

}  // namespace

template <class Rpc>
Result<typename Rpc::Response> Session::ask_edge(const Operation& what) {
  typename Rpc::Request request;
  request.set_post(what.key);
  const NodeId server = edge_.server();
  auto response = env_.call_adaptive<Rpc>(server, request, {.least = kClientTimeout});
  if (!response) edge_.abandon(server);
  return response;
}

Response Session::attempt(const Operation& what, uint64_t operation) {
  if (is_action(what.function)) return write(what, operation);
  if (what.function == kTimeline || what.function == kSearch) return read_pages(what);
  if (what.function == kLike) return add_like(what, operation);
  if (what.function == kLikes) {
    const auto response = ask_edge<wire::CountLikes>(what);
    if (!response) return Response::fail("the server did not answer");
    return Response::number_is(static_cast<int64_t>(response->likes()));
  }
  if (what.function != kView) {
    return Response::fail("timeline has no operation " + in_quotes(what.function));
  }
  const auto response = ask_edge<wire::View>(what);
  if (!response || !response->served()) return Response::fail("the edge cache has no answer");
  if (!response->has_thread()) return Response::absent();
  std::string text = response->thread().text();
  for (const std::string& comment : response->thread().comments()) text += " | " + comment;
  return Response::found(std::move(text));
}

wire::Origin Session::origin_of(uint64_t operation) const {
  wire::Origin origin;
  origin.set_client(number(env_.self()));
  origin.set_incarnation(number(env_.incarnation()));
  origin.set_operation(operation);
  return origin;
}

Response Session::write(const Operation& what, uint64_t operation) {
  wire::Write::Request request;
  wire::Action& action = *request.mutable_action();
  *action.mutable_origin() = origin_of(operation);
  action.set_function(what.function);
  action.set_key(what.key);
  action.set_argument(what.argument);
  const auto response = calls::call_leader<wire::Write>(env_, store_, request, kClientTimeout);
  if (!response || response->sequence() == 0) return Response::info("the store did not answer");
  return Response::number_is(static_cast<int64_t>(response->sequence()));
}

Response Session::read_pages(const Operation& what) {
  wire::ReadPage::Request request;
  request.set_viewer(what.key);
  request.set_before(std::numeric_limits<uint64_t>::max());
  if (what.function == kSearch) request.set_word(what.argument);
  const NodeId home =
      config_.home_of(request.has_word() ? feed_of_word(what.argument) : feed_of_user(what.key));
  Listing listing;
  for (size_t page = 0; std::cmp_less(page, what.amount) && !listing.is_whole; ++page) {
    if (page > 0) env_.sleep(kScrollPause);
    const auto response =
        env_.call_adaptive<wire::ReadPage>(home, request, {.least = kClientTimeout});
    if (!response || !response->has_page()) return Response::fail("the feed's home has no answer");
    for (const wire::Page::Item& item : response->page().items()) {
      listing.items.push_back({.id = item.id(), .name = item.name(), .page = page});
      request.set_before(config_.rules.cursor_after(item.id()));
    }
    listing.is_whole = !response->page().more();
  }
  return response_of(listing);
}

// All attempts go to one server, since no other can recognise the retry.
Response Session::add_like(const Operation& what, uint64_t operation) {
  wire::Like::Request request;
  request.set_post(what.key);
  *request.mutable_origin() = origin_of(operation);
  const NodeId server = config_.servers[(number(env_.self()) + operation) % config_.servers.size()];
  const auto response = env_.call_adaptive<wire::Like>(server, request, {.least = kClientTimeout});
  return response && response->counted() ? Response::done()
                                         : Response::info("the like was not acknowledged");
}

}  // namespace seedbed::timeline
