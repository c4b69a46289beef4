// The streams of a connection as HTTP, and the requests that a project's tests send.
#include <gtest/gtest.h>
#include <zlib.h>

#include "sim/core/hash.h"
#include "sim/driver/load/named_programs.h"
#include "sim/programs/requests/files/recording.h"
#include "sim/programs/requests/http_stream.h"
#include "tests/programs/request_files/example_project.h"

namespace seedbed::examples {
namespace {

constexpr std::string_view kFromClient =
    "POST /a HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\nA: b\r\n\r\n"
    "2;x\r\nab\r\n1\r\nc\r\n0\r\nT: 1\r\n\r\n"
    "HEAD /b HTTP/1.1\r\n\r\n"
    "PUT /c HTTP/1.0\r\nContent-Length: 2\r\n\r\nde";
constexpr std::string_view kFromServer =
    "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 201 Created\r\nContent-Length: 1\r\n\r\nx"
    "HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\n"
    "HTTP/1.0 404\r\n\r\nuntil the end";

TEST(HttpStream, PairsTheRequestsOfAConnectionWithTheirFinalReplies) {
  std::vector<size_t> offsets;
  std::string lines;
  for (const Request& one : requests_in({kFromClient, kFromServer}, &offsets))
    lines += std::to_string(one.recorded().status()) + one.recorded().body() + " " + line_of(one);
  EXPECT_EQ(lines, "201x POST :0/a | A: b | abc\n200 HEAD :0/b\n404until the end PUT :0/c | de\n");
  EXPECT_EQ(offsets.at(1), kFromClient.find("HEAD"));
}

TEST(HttpStream, ATruncatedStreamHasItsCompleteRequests) {
  const std::vector<Request> requests =
      requests_in({kFromClient.substr(0, kFromClient.size() - 1), kFromServer.substr(0, 80)});
  ASSERT_EQ(requests.size(), 2);
  EXPECT_EQ(requests[0].host(), "h");
  EXPECT_FALSE(requests[1].has_recorded());
}

TEST(HttpStream, DecodesACompressedReply) {
  const std::vector<Bytef> plain(10'000, 'a');
  std::vector<Bytef> buffer(200);
  uLongf size = buffer.size();
  ASSERT_EQ(compress(buffer.data(), &size, plain.data(), plain.size()), Z_OK);
  const std::string packed(buffer.data(), buffer.data() + size);
  const std::string reply = "HTTP/1.1 200 OK\r\nContent-Encoding: deflate\r\n\r\n" + packed;
  EXPECT_EQ(requests_in({"GET / HTTP/1.1\r\n\r\n", reply}).at(0).recorded().body(),
            std::string(plain.size(), 'a'));
}

TEST(HttpStreamFuzz, NoMutationAddsARequest) {
  uint64_t draws = 0;
  const auto mutated = [&](std::string_view original) {
    constexpr std::string_view kBytes = "\r\n :09f-\xff";
    std::string text(original);
    const size_t at = scramble(++draws) % text.size();
    text[at] = kBytes[scramble(++draws) % kBytes.size()];
    return text.substr(0, scramble(++draws) % (2 * text.size()));
  };
  for (int round = 0; round < 5000; ++round) {
    const std::string from_client = mutated(kFromClient);
    const std::string from_server = mutated(kFromServer);
    ASSERT_LE(requests_in({from_client, from_server}).size(), 3);
  }
}

TEST(RequestsOfTests, AreRecordedOnceAndInTheirOrder) {
  const ExampleProject project;
  const std::string services = R"(services:
  api: {command: python3 -m http.server 8000, expose: [8000]}
x-seedbed: {requests: tests, tests: )";
  project.write("compose.yaml", services + "python3 check.py}");
  project.write("page", std::string(100'000, 'x'));
  project.write("check.py", R"(import http.client, time
first, second = (http.client.HTTPConnection("api", 8000) for _ in "12")
first.connect()
for connection, path in (second, "/page"), (first, "/absent"):
    connection.request("GET", path)
    connection.getresponse().read()
    time.sleep(200)
)");
  const Scenario scenario = project.load().scenario;
  if (const auto missing = missing_for_servers(scenario)) GTEST_SKIP() << missing->what;
  const Examples all = *examples_of(with_requests_of_tests(resolve(scenario, 1), 1));
  ASSERT_EQ(all.request_size(), 2);
  EXPECT_EQ(line_of(all.request(0)) + line_of(all.request(1)),
            "GET api:8000/page\nGET api:8000/absent\n");
  EXPECT_EQ(all.request(0).recorded().body(), std::string(100'000, 'x'));
  EXPECT_EQ(all.request(1).recorded().status(), 404);
  EXPECT_FALSE(all.from_tests());

  project.write("compose.yaml", services + "'true'}");
  EXPECT_THROW(with_requests_of_tests(resolve(project.load().scenario, 1), 1), ConfigError);
}

}  // namespace
}  // namespace seedbed::examples
