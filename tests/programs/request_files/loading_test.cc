// What the loader makes of example requests: their services, their secrets, and their scenario.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "sim/core/join.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/gate.h"
#include "sim/os/secrets/secrets.h"
#include "tests/programs/request_files/example_project.h"

namespace seedbed::examples {
namespace {

struct ArchiveEntry {
  std::string method;
  std::string target;
  std::string body = {};   // with ' for "
  std::string reply = {};  // likewise
  std::string token = {};
  int status = 200;
};

std::string archive_of(const std::vector<ArchiveEntry>& entries) {
  const auto escaped = [](const std::string& text) {
    std::string json;
    for (const char c : text) json += c == '\'' ? "\\\"" : std::string(1, c);
    return json;
  };
  std::vector<std::string> texts;
  texts.reserve(entries.size());
  for (const ArchiveEntry& entry : entries) {
    texts.push_back(fmt::format(
        R"({{"request": {{"method": "{}", "url": "http://localhost:8080{}",
            "postData": {{"text": "{}"}},
            "headers": [{{"name": "Authorization", "value": "{}"}}]}},
            "response": {{"status": {}, "content": {{"text": "{}"}}}}}})",
        entry.method, entry.target, escaped(entry.body),
        entry.token.empty() ? "" : "Bearer " + entry.token, entry.status, escaped(entry.reply)));
  }
  return R"({"log": {"entries": [)" + join_with(texts, ",") + "]}}";
}

bool has_part(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

std::string error_of_loading(const ExampleProject& project,
                             std::vector<std::string> settings = {}) try {
  project.load(std::move(settings));
  return "";
} catch (const ConfigError& error) {
  return error.what();
}

TEST(RequestHosts, AUrlFindsItsService) {
  const ExampleProject project;
  for (const char* const host : {"api:8000", "shop:8000", "API:8080", "localhost:8080",
                                 "[::1]:8000", "127.0.0.1:3000", "{{base}}", "{{host}}:{{port}}"})
    EXPECT_EQ(project.read(fmt::format("GET http://{}/a", host)), "GET api:8000/a\n") << host;
  EXPECT_EQ(project.examples("GET {{base}}/a").request(0).host(), "localhost:8080");
}

TEST(RequestHosts, OtherHostsAreLeftOutAndNamed) {
  const ExampleProject project;
  project.write("compose.yaml", R"(services:
  a: {command: "true", ports: [{target: 80, published: "81"}]}
  b: {command: "true", ports: ["127.0.0.1:90-91:70-71/tcp"], expose: [81]}
x-seedbed: {requests: requests, hosts: {pay.example: {replies: {/a: b}}}})");
  const Examples all = project.examples(
      "GET localhost:81/\nGET localhost:91/\nGET localhost:5/\nGET pay.example/a\nGET "
      "pay.example/b");
  EXPECT_EQ(line_of(all.request(0)) + line_of(all.request(1)), "GET a:80/\nGET b:71/\n");
  EXPECT_EQ(all.outside_role(0), "pay_example");
  EXPECT_EQ(join_with(all.left_out(), "\n"),
            "a request to localhost:5 is left out, because no `ports` tell which service is meant "
            "(requests:3)\n2 requests to pay.example are left out, because that is none of the "
            "services (requests:4, requests:5)");
  EXPECT_TRUE(
      project.read("GET {{base}}/a").starts_with("compose.yaml:4: no example request is left"));
}

TEST(ExampleScenario, OnlyAFileWithoutClientsAndFaultsSendsTheRequests) {
  const ExampleProject project;
  project.write("requests", "GET /a");
  const LoadedScenario loaded = project.load({"options.examples.wait_ms=5", "limits.setup_ms=77"});
  EXPECT_TRUE(sends_examples(loaded.scenario));
  EXPECT_TRUE(configured_faults(loaded.scenario.data).empty());
  EXPECT_TRUE(loaded.optional_faults.empty());
  EXPECT_EQ(examples_of(loaded.scenario)->wait_ms(), 5);
  EXPECT_EQ(loaded.scenario.data.limits().setup_ms(), 77);
  EXPECT_FALSE(sends_examples(project.load({"faults.dose[kill].slots=1"}).scenario));
  for (const std::string more : {"tests: 'true'", "faults: {dose: [{fault: kill}]}"}) {
    project.write("compose.yaml",
                  "services: {api: {command: 'true', expose: [1]}}\n"
                  "x-seedbed: {requests: {files: requests, accept: a}, accept: b, " +
                      more + "}");
    const Scenario scenario = project.load().scenario;
    EXPECT_FALSE(sends_examples(scenario));
    EXPECT_EQ(examples_of(scenario)->accept_size(), 2);
  }
}

TEST(ExampleScenario, ATextFileNamesItsRequestsToo) {
  const ExampleProject project;
  project.write("in/a.http", "GET localhost:5000/a");
  project.write("in/a.textproto", R"(protocol: "servers" role { name: "app" command: "true" }
                                     options { examples { file: "a.http" } })");
  const Scenario scenario = project.load({}, "in/a.textproto").scenario;
  EXPECT_EQ(line_of(examples_of(scenario)->request(0)), "GET app:5000/a\n");
  project.write("again.textproto", to_text(scenario));
  EXPECT_TRUE(sends_examples(project.load({}, "again.textproto").scenario));
}

TEST(ExampleScenario, ImpossibleExamplesAreRefused) {
  const ExampleProject project;
  EXPECT_PRED2(has_part, error_of_loading(project), "requests cannot be read");
  project.write("requests", "GET /a");
  EXPECT_PRED2(has_part, error_of_loading(project, {"options.examples.request[0].role=x"}),
               "'x' is no role");
  EXPECT_PRED2(has_part, error_of_loading(project, {"options.examples.trial.way=HOLD"}),
               "too few requests");
  project.write("compose.yaml", "services: {a: {command: 'true'}}\nx-seedbed: {requests: tests}");
  EXPECT_PRED2(has_part, error_of_loading(project), "name their command in `tests`");
  project.write("compose.yaml",
                "services: {requests: {command: a}}\nx-seedbed: {requests: requests}");
  EXPECT_PRED2(has_part, error_of_loading(project), "another name");
}

TEST(RequestSecrets, WhatTheApplicationMayKnowStaysRealAndIsStoredAsAReference) {
  const ExampleProject project;
  project.write("http-client.private.env.json", R"({"dev": {"tenant": "Tenant 77x"}})");
  project.write("requests", R"(POST /login?api_key=Query%2F77x&t={{tenant}}
Authorization: Basic ann Basic77x
Cookie: sid=Cookie77x; theme=dark
X-Api-Key: Header77x
Idempotency-Key: Public88x

{"user": {"newPassword": "Body 77x", "password": "zzqqy", "key": "Public99x"}})");
  const std::string text = to_text(project.load().scenario);
  const std::string stored = concealed_fields(text);
  for (const char* const secret : {"77x", "zzqqy", "YW5u"}) {
    EXPECT_PRED2(has_part, text, secret);
    EXPECT_FALSE(has_part(stored, secret)) << stored;
  }
  for (const char* const kept : {"theme=dark", "Public88x", "Public99x"})
    EXPECT_PRED2(has_part, stored, kept);
  EXPECT_EQ(resolved_fields(stored), text);
}

TEST(RequestSecrets, WhatARecordedReplyGaveIsMadeUpInAllPlaces) {
  const Examples all = ExampleProject().examples(
      archive_of({{.method = "POST", .target = "/login", .reply = "{'data': 'Given/55x='}"},
                  {.method = "GET", .target = "/a?t=Given%2F55x%3D", .token = "Given/55x="}}));
  const std::string token = all.request(1).header(0).value().substr(7);
  EXPECT_NE(token, "Given/55x=");
  EXPECT_EQ(concealed(token), token);
  EXPECT_EQ(all.request(0).recorded().body(), "{\"data\": \"" + token + "\"}");
  EXPECT_EQ(all.request(1).target(),
            "/a?t=" + token.substr(0, 5) + "%2F" + token.substr(6, 3) + "%3D");
}

TEST(RequestSecrets, RequestsGetTheMadeUpSecretsOfTheProject) {
  const ExampleProject project;
  project.write(".env", "SHOP_TOKEN=Real33xy\nSHOP_PASSWORD=wwkkv\n");
  project.write("compose.yaml", R"(services: {api: {command: sleep 9, expose: [1], env_file: .env}}
x-seedbed: {requests: requests, options: {show_stderr: false}, setup: [absent-program]})");
  project.write("requests", "GET /{{$dotenv SHOP_TOKEN}}/Real33xy?password=wwkkv");
  const Scenario scenario = project.load().scenario;
  Variables given;
  apply_changes({scenario.data.role(0).env().begin(), scenario.data.role(0).env().end()}, given);
  EXPECT_NE(given["SHOP_TOKEN"], "Real33xy");
  EXPECT_EQ(examples_of(scenario)->request(0).target(),
            fmt::format("/{0}/{0}?password={1}", given["SHOP_TOKEN"], given["SHOP_PASSWORD"]));
}

TEST(LongRecording, KeepsOneRequestOfEachShapeAndThoseThatItNeeds) {
  std::vector<ArchiveEntry> entries{
      {.method = "POST", .target = "/login", .body = "{'name': 'x'}", .status = 401}};
  for (int i = 1; i <= 300; ++i) {
    const std::string name = fmt::format("{{'name': 'user{}'}}", i);
    const std::string token = fmt::format("token-{}", i);
    entries.push_back({"POST", "/users", name});
    entries.push_back({"POST", "/login", name, "{'token': '" + token + "'}"});
    entries.push_back({"POST", "/carts", "", fmt::format("{{'id': {}}}", i), token});
    entries.push_back({"POST", fmt::format("/carts/{}/items", i), "{'count': 1}", "", token});
    if (i >= 7)
      entries.push_back(
          {"POST", fmt::format("/carts/{}/pay", i), "", "", token, i == 7 ? 500 : 200});
  }
  const Examples all = ExampleProject().examples(archive_of(entries));
  std::string targets;
  for (const Request& request : all.request()) targets += request.target() + " ";
  EXPECT_EQ(
      targets,
      "/users /login /carts /carts/1/items /users /login /carts /carts/8/items /carts/8/pay ");
  EXPECT_EQ(all.request(4).body(), R"({"name": "user8"})");
  EXPECT_TRUE(all.left_out(0).starts_with("1486 of the 1495 requests"));
}

TEST(LongRecording, AWrittenFileStaysWholeUpToItsLimit) {
  std::string text;
  for (int i = 0; i < 200; ++i) text += "GET /a\n###\n";
  const ExampleProject project;
  EXPECT_EQ(project.examples(text).request_size(), 200);
  EXPECT_PRED2(has_part, project.read(text + "GET /a"), "201 requests, and a scenario takes 200");
}

}  // namespace
}  // namespace seedbed::examples
