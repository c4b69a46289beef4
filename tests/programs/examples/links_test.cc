#include "sim/programs/requests/links.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "sim/core/hash.h"
#include "sim/core/random.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/search/visit.h"
#include "tests/programs/examples/made_requests.h"

namespace seedbed::examples {
namespace {

// Answers by the target and the authorization, and with 404 otherwise.
struct CannedService {
  void send(const Request& example) {
    finder.send(example, [&](const Request& request) {
      ++requests;
      const std::string token(files::header_value(request.header(), "authorization"));
      const auto known = bodies.find(request.target() + (token.empty() ? "" : " " + token));
      return known == bodies.end() ? made_reply(404, "") : made_reply(200, known->second);
    });
  }
  const Request& last() const { return finder.requests().back(); }

  std::map<std::string, std::string> bodies;
  LinkFinder finder = {};
  int requests = 0;
};

Request with_token(Request request, const std::string& token) {
  files::add_header(*request.mutable_header(), "Authorization", "Bearer " + token);
  return request;
}

TEST(Slots, AValueIsEscapedForItsPlace) {
  const Request request = made_request("POST /a/{{x}}?q={{x}}", R"({"s": "{{x}}!", "n": {{n}}})");
  const Request sent = filled(request, {{"x", "a \"b\""}, {"n", "7"}}).value();
  EXPECT_EQ(sent.target(), "/a/a%20%22b%22?q=a%20%22b%22");
  EXPECT_EQ(sent.body(), R"({"s": "a \"b\"!", "n": 7})");
  EXPECT_FALSE(filled(request, {{"x", "1"}}));
}

TEST(Slots, AVariableMayHoldAWholeUrlOrATokenWithItsScheme) {
  const Request request = with_token(made_request("GET {{place}}"), "{{token}}");
  const Request sent =
      filled(request, {{"place", "http://api:80/orders/7"}, {"token", "Bearer abc"}}).value();
  EXPECT_EQ(sent.target(), "/orders/7");
  EXPECT_EQ(sent.header(0).value(), "Bearer abc");
}

TEST(Slots, AnyTextCanBeScannedAndFilled) {
  const std::vector<std::string> pieces{"{{x}}", "{", "}", "\"", "\\", ":", "/", "?",    "&",
                                        "=",     "%", "1", "-",  " ",  "[", "a", "\xff", "<input"};
  uint64_t bits = 0;
  const auto text = [&] {
    std::string made;
    for (uint64_t left = below(scramble(++bits), 12); left > 0; --left)
      made += pieces[below(scramble(++bits), pieces.size())];
    return made;
  };
  for (int round = 0; round < 5000; ++round) {
    const Request request = with_token(made_request("POST /" + text(), text()), text());
    ASSERT_TRUE(filled(request, {{"x", text()}}) || variables_in(request).size() > 1 ||
                !variables_in(request).contains("x"));
    const Reply reply = made_reply(200, request.body());
    for (const ReplyValue& value : values_in(reply)) ASSERT_TRUE(selected(reply, value.selection));
    selected(reply, "$" + text());
  }
}

TEST(Links, ARecordingWithoutItsAuthorizationGetsTheTokenOfAnEarlierReply) {
  LinkFinder finder;
  const auto service = [](const Request& request) {
    const bool is_allowed = request.target() == "/login" ||
                            files::header_value(request.header(), "authorization") == "Bearer abc";
    return made_reply(is_allowed ? 200 : 401, R"({"token": "abc"})");
  };
  finder.send(made_request("POST /login"), service);
  Request recorded = made_request("POST /orders");
  *recorded.mutable_recorded() = made_reply(200, "");
  finder.send(recorded, service);
  EXPECT_EQ(finder.requests().back().recorded().status(), 200);
}

TEST(Links, ATextOfABodyIsAPlaceholderOnlyIfTheServiceRefusesIt) {
  LinkFinder finder;
  const auto service = [](const Request& request) {
    return made_reply(request.body().find("<email>") == std::string::npos ? 200 : 422, "");
  };
  finder.send(made_request("POST /a", R"({"tag": "<b>"})"), service);
  finder.send(made_request("POST /a", R"({"email": "<email>"})"), service);
  EXPECT_EQ(finder.requests()[0].body(), R"({"tag": "<b>"})");
  EXPECT_EQ(finder.requests()[1].body(), R"({"email": "ann@example.com"})");
}

TEST(Links, ASmallNumberIsFollowedOnlyWhereTheNamesAgree) {
  CannedService service{{{"/products", R"({"id": 1, "stock": 5})"}, {"/orders", "{}"}}};
  service.send(made_request("POST /products"));
  service.send(made_request("POST /orders", R"({"product": 1, "quantity": 1, "stock": 7})"));
  EXPECT_EQ(service.last().body(), R"({"product": {{product}}, "quantity": 1, "stock": 7})");
  EXPECT_EQ(service.finder.requests()[0].capture(0).selection(), "$.id");
}

TEST(Links, AnIdThatTheClientHasChosenIsNotFollowed) {
  CannedService service{{{"/accounts", R"({"id": 4})"}, {"/accounts/4", "{}"}}};
  service.send(made_request("POST /accounts", R"({"id": 4})"));
  service.send(made_request("GET /accounts/4"));
  EXPECT_EQ(service.last().target(), "/accounts/4");
}

TEST(Links, TheServiceDecidesWhichValueAnUndefinedVariableHas) {
  CannedService service{
      {{"/login", R"({"token": "wrong", "data": {"jwt": "right"}})"}, {"/me Bearer right", "{}"}}};
  service.send(made_request("POST /login"));
  service.send(with_token(made_request("GET /me"), "{{TOKEN}}"));
  EXPECT_EQ(service.last().recorded().status(), 200);
  const int so_far = service.requests;
  service.send(with_token(made_request("GET /me"), "{{TOKEN}}"));
  EXPECT_EQ(service.requests, so_far + 1);
}

TEST(Links, ARecordedReplySaysWhereAStaleValueCameFrom) {
  CannedService service{{{"/notes", R"({"key": "new-key-1"})"}, {"/notes/new-key-1", "{}"}}};
  Request recorded = made_request("POST /notes");
  *recorded.mutable_recorded() = made_reply(201, R"({"key": "0ld-key-that-is-gone"})");
  service.send(recorded);
  service.send(made_request("DELETE /notes/0ld-key-that-is-gone"));
  EXPECT_EQ(service.last().recorded().status(), 200);
  EXPECT_EQ(service.requests, 2);
}

TEST(Visit, AnotherUserLogsInAnewAndSharesTheEvent) {
  CannedService service{{{"/users", "{}"},
                         {"/login", R"({"token": "t"})"},
                         {"/events Bearer t", R"({"id": 1})"},
                         {"/events/1/seats Bearer t", "{}"}}};
  service.send(made_request("POST /users", R"({"email": "ann@a.example"})"));
  service.send(made_request("POST /login", R"({"email": "ann@a.example"})"));
  service.send(with_token(made_request("POST /events"), "{{token}}"));
  service.send(with_token(made_request("POST /events/1/seats"), "{{token}}"));
  Visit visit({service.finder.requests().begin(), service.finder.requests().end()});
  for (VisitStep& step : visit.steps) step.writes = true;
  visit.steps[0].names = visit.new_texts_of(0, /*of_path=*/false);
  EXPECT_EQ(visit.roots_of(3), (std::vector<size_t>{2, 0}));
  const OtherUser other = visit.other_user(3, {.root = 0}, 1);
  ASSERT_EQ(other.before.size(), 2);
  EXPECT_EQ(other.before[1].body(), R"({"email": "ano@a.example"})");
  EXPECT_EQ(other.tested.target(), "/events/{{event}}/seats");
  EXPECT_EQ(other.tested.header(0).value(), "Bearer {{token_2}}");
}

}  // namespace
}  // namespace seedbed::examples
