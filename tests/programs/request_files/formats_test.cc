// Each format of request files, as editors, people and browsers write it.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "sim/core/hash.h"
#include "sim/core/strings.h"
#include "sim/programs/requests/files/http_text.h"
#include "tests/programs/request_files/example_project.h"

namespace seedbed::examples {
namespace {

constexpr const char* kEditorFile = R"(@port = 8080
@host = http://localhost:{{port}}
// A comment.
### Log in
# @name login
POST {{host}}/login HTTP/1.1
Content-Type: application/json
Content-Length: 3

{
  "user": "ann"
}

> {%
  const data = response.body.data;  // it's there
  client.test("ok", function() { client.assert(response.status === 200); });
  client.global.set("auth", "Bearer " + data["access token"]);
  client.global.set('cart', response.headers.valueOf("Location").split("/").pop());
  client.global.set("unused", response.body.unused);
%}

###
@id = {{login.response.body.$.items[0].id}}
{{ host }}/carts/{{cart}}/{{id}}
    ?note=é b
    # &skipped=1
    &by={{login.request.body.$.user}}
Authorization: {{auth}}

###
DELETE {{login.response.headers.Location}}
)";
constexpr const char* kEditorRequests =
    "POST api:8000/login | Content-Type: application/json | {\n  \"user\": \"ann\"\n} | "
    "auth=$.data['access token'] | cart=location:-1 | login.id=$.items[0].id | "
    "login.Location=header:Location\n"
    "GET api:8000/carts/{{cart}}/{{login.id}}?note=%C3%A9%20b&by=ann | "
    "Authorization: Bearer {{auth}}\n"
    "DELETE api:8000{{login.Location}}\n";

constexpr const char* kCommands = R"sh(# Don't run `curl localhost:8080/never`.
export BASE="${BASE:-http://localhost:8080}"
TOKEN=$(curl -sSf "$BASE/login" -d user=ann --data-urlencode 'note=a b' \
  | jq -r '.data.token')
REPLY=`curl -s $BASE/carts -XPOST -H"Authorization: Bearer $TOKEN"`
curl -G -d a=1 -b 'x=1' -c jar --url $BASE/a > out; curl -I $BASE/b && echo "it's done"
curl $BASE/c --data-raw $'it\'s \u00e9\n' -H 'Content-Type: text/plain' -u ann:
- docker compose exec api curl 'localhost:8080/d?e\[f\]=1'
)sh";

constexpr const char* kDescription = R"(openapi: 3.0.3
servers: [{url: "https://shop.example/v1"}]
security: [{bearer: []}]
paths:
  /orders/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: integer}}]
    delete: {}
    get:
      parameters: [{name: view, in: query, required: true, example: a b}, {name: page, in: query}]
  /orders:
    post:
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Order"}}}}
  /login:
    post:
      security: []
      requestBody: {content: {application/x-www-form-urlencoded: {example: {password: password}}}}
  /products:
    post: {requestBody: {content: {application/json: {example: {zip: "01", price: 1.5}}}}}
  /codes:
    put: {requestBody: {content: {application/json: {schema: {type: string, pattern: a}}}}}
components:
  securitySchemes: {bearer: {type: http, scheme: bearer}}
  schemas:
    Order:
      required: [product_id, count, day]
      properties:
        id: {type: integer, readOnly: true, example: 1}
        product_id: {type: integer}
        count: {type: integer, minimum: 2, exclusiveMinimum: true}
        day: {type: string, format: date}
        note: {type: string}
)";

constexpr const char* kArchive = R"({"log": {"version": "1.2", "entries": [
{"startedDateTime": "2024-01-01T00:00:02Z",
 "request": {"method": "GET", "url": "http://localhost:8080/me#top", "headers": [
   {"name": ":path", "value": "/me"}, {"name": "cookie", "value": "a=1"},
   {"name": "cookie", "value": "b=2"}, {"name": "If-None-Match", "value": "x"}]},
 "response": {"status": 0, "_error": "net::ERR_ABORTED", "content": {}}},
{"startedDateTime": "2024-01-01T00:00:01Z", "_resourceType": "fetch",
 "request": {"method": "POST", "url": "http://localhost:8080/login", "headers": [],
   "postData": {"mimeType": "application/x-www-form-urlencoded",
                "params": [{"name": "a", "value": "b c"}, {"name": "d", "value": "e%40f"}]}},
 "response": {"status": 201, "headers": [{"name": "Set-Cookie", "value": "a=1\nb=2"},
                                         {"name": "Content-Encoding", "value": "br"}],
   "content": {"encoding": "base64", "text": "eyJpZCI6IDd9"}}},
{"_resourceType": "script", "request": {"method": "GET", "url": "http://localhost:8080/a.js"}},
{"request": {"method": "GET", "url": "http://localhost:8080/logo"},
 "response": {"status": 200, "content": {"mimeType": "image/png"}}},
{"request": {"method": "OPTIONS", "url": "http://localhost:8080/me",
  "headers": [{"name": "Access-Control-Request-Method", "value": "PUT"}]}},
{"request": {"method": "GET", "url": "ws://localhost:8080/live"}, "response": {"status": 101}},
{"request": {"method": "POST", "url": "https://stats.example/hit"}}]}})";

std::string replaced_everywhere(std::string_view text, char old, std::string_view by) {
  std::string result;
  for (const char& c : text) result += c == old ? by : std::string_view(&c, 1);
  return result;
}

TEST(HttpFile, DeclaredReferencesBecomeCaptures) {
  EXPECT_EQ(ExampleProject().read(kEditorFile), kEditorRequests);
}

TEST(HttpFile, ReadsTheSameHoweverItWasSaved) {
  const ExampleProject project;
  EXPECT_EQ(project.read("\xef\xbb\xbf" + replaced_everywhere(kEditorFile, '\n', "\r\n")),
            kEditorRequests);
  EXPECT_EQ(project.read(replaced_everywhere(kEditorFile, '\n', "\r")), kEditorRequests);
  std::string wide = "\xff\xfe";
  for (const char c : std::string("POST\t/a \r\nA:\tb \r\n \r\nc \r\n\r\n")) wide += {c, '\0'};
  EXPECT_EQ(project.read(wide), "POST api:8000/a | A: b | c\n");
}

TEST(HttpFile, TakesTheLocalEnvironment) {
  const ExampleProject project;
  project.write(
      "http-client.env.json",
      R"({"a": {"host": "shop.example", "v": 1}, "b": {"host": "localhost:8080", "v": 2}})");
  project.write("http-client.private.env.json", R"({"b": {"v": 3}})");
  project.write(".vscode/settings.json", R"({ // note
    "rest-client.environmentVariables": {"$shared": {"w": "//", }, /* more */ }})");
  project.write(".env", "export X='4'\n");
  EXPECT_EQ(project.read("GET {{host}}/{{v}}{{w}}{{$dotenv X}}/{{$processEnv ABSENT_ID}}"),
            "GET api:8000/3//4/{{ABSENT_ID}}\n");
}

TEST(HttpFile, ADynamicValueDependsOnItsPlace) {
  const ExampleProject project;
  const std::string text =
      "@u = {{$uuid}}\nGET /{{u}}/{{u}}/{{$guid}}/{{$guid}}/{{$randomInt 5 6}}";
  const std::vector<std::string> parts = split(project.examples(text).request(0).target(), '/');
  EXPECT_EQ(parts[1].size(), 36);
  EXPECT_EQ(parts[1], parts[2]);
  EXPECT_NE(parts[2], parts[3]);
  EXPECT_NE(parts[3], parts[4]);
  EXPECT_EQ(parts[5], "5");
  EXPECT_EQ(project.read(text), project.read(text));
}

TEST(HttpFile, BuildsEachKindOfBody) {
  const ExampleProject project;
  project.write("body.json", "{\"a\": {{n}}}");
  EXPECT_EQ(
      project.read("@n = 1\nPUT /a\nHost: api:8000\nAuthorization: Basic ann b\n\n< ./body.json"),
      "PUT api:8000/a | Authorization: Basic YW5uOmI= | {\"a\": 1}\n");
  EXPECT_EQ(project.read(
                "POST /a\nContent-Type: application/x-www-form-urlencoded\n\na = 1 &\nb=2\n&c=3"),
            "POST api:8000/a | Content-Type: application/x-www-form-urlencoded | a=1&b=2&c=3\n");
  EXPECT_EQ(project.read("POST /a\nContent-Type: multipart/x\n\n--b\nA: b\n\n# c\n--b--\n\n###"),
            "POST api:8000/a | Content-Type: multipart/x | --b\r\nA: b\r\n\r\n# c\r\n--b--\r\n\n");
  EXPECT_EQ(project.read("GRAPHQL /q\n\n{ a }\n\n{\"b\": 1}"),
            "POST api:8000/q | Content-Type: application/json | "
            "{\"query\": \"{ a }\", \"variables\": {\"b\": 1}}\n");
  EXPECT_EQ(project.read("@n = 1\n###\ncurl -X PUT \\\n {{host}}/{{n}}\n###\nGET /b"),
            "PUT api:8000/1\nGET api:8000/b\n");
}

TEST(HttpFile, AMistakeHasItsLine) {
  const ExampleProject project;
  for (const auto& [text, error] : std::vector<std::pair<std::string, std::string>>{
           {"POST /a\nA: b\n{\"c\": 1}", "requests:3: expected a header"},
           {"GET /a\n###\nNow log in", "requests:3: expected a request"},
           {"GET /a\n\n> {%\n", "requests:3: the script has no closing"},
           {"POST /a\n\n< ./gone", "requests:3: there is no file ./gone"},
           {"@a = {{b}}\n@b = {{a}}\nGET /{{a}}",
            "requests:2: the variable a is defined by itself"},
           {"\ncurl localhost/a -d 'b\n\n", "requests:2: the quote ' is never closed"},
           {"GET /a\n\n{{\nlet a\n}}", "requests:3: this is a script of httpYac"},
           {"GET /a\n\ncaf\xe9", "requests:3: the line is not UTF-8"},
           {std::string("G\0E\0T\0", 6), "requests:1: the line has a zero byte"},
           {"```sh\nhttp POST :8080/a b=c\n```", "requests: it is for HTTPie"},
           {"{\"log\": {\n\"entries\": [", "requests:2: the JSON ends too early"},
           {"{\"__export_format\": 4}", "requests: it is a collection of Insomnia"},
           {"# nothing", "requests: it has no request"}})
    EXPECT_EQ(project.read(text).substr(0, error.size()), error);
}

TEST(HttpFile, RefusesVariablesThatGrowWithoutBounds) {
  std::string text = "@v0 =\n";
  for (int i = 1; i < 30; ++i) text += fmt::format("@v{0} = {{{{v{1}}}}}{{{{v{1}}}}}\n", i, i - 1);
  EXPECT_NE(ExampleProject().read(text + "GET /{{v29}}").find("beyond 16 MiB"), std::string::npos);
}

TEST(HttpFile, DynamicValuesAreThoseOfTheEditors) {
  const ExampleProject project;
  project.write(".env", R"(NOTE="say \"hi\"")");
  for (const auto& [call, value] : std::vector<std::pair<std::string, std::string>>{
           {"$datetime iso8601 1 h", "2030-01-01T13:00:00.000Z"},
           {"$datetime rfc1123 -1 M", "Sat, 01 Dec 2029 12:00:00 GMT"},
           {"$timestamp 30 m", "1893501000"},
           {"$datetime 'DD MMM YYYY[T]H, M/D/YY'", "01 Jan 2030T12, 1/1/30"},
           {"$localDatetime \"yyyy-MM-dd'T'HH:mm\"", "2030-01-01T12:00"},
           {"$random.float(0.5, 0.5)", "0.5"},
           {"$dotenv NOTE", "say \"hi\""}})
    EXPECT_EQ(project.read("PUT /a\n\n{{" + call + "}}"), "PUT api:8000/a | " + value + "\n");
}

TEST(HttpFile, ReadsScriptsAndDialects) {
  EXPECT_EQ(ExampleProject().read(R"(< {% request.variables.set("n", 2 + 3.5 + "x" + 1) %}
POST /a HTTP/2 (Prior Knowledge)

{{n}}

?? status == 200
> {% client.global.headers.set("Key", "k" + response.body.key) %}
###
# @disabled
DELETE /b
###
GET /c)"),
            "POST api:8000/a | 5.5x1 | Key=$.key\nGET api:8000/c | Key: k{{Key}}\n");
}

TEST(BuiltInReaders, NameWhatTheyDoNotUnderstand) {
  const ExampleProject project;
  for (const char* const text :
       {"curl -K options localhost/a", "curl -d a localhost/a --next localhost/b",
        "curl 'localhost/a/[1-3]'", "curl -d \"$(date)\" localhost/a", "curl ${BASE%/}/a",
        "curl -d @- localhost/a < body", "curl \"${JSON[@]}\" localhost/a", "curl -X POST",
        "echo \"x; curl localhost/a -X DELETE \"\"", "run #login\nGET other.example/a",
        "PUT /a\n\n{{$datetime 'Qo'}}", "PUT /a/{{f(1)}}",
        "PUT /a\nContent-Type: application/json\n\n{}\nassert ok"}) {
    const Examples all = project.examples(std::string(text) + "\n###\ncurl localhost/last");
    EXPECT_EQ(all.request_size(), 1) << text;
    ASSERT_EQ(all.unsent_size(), 1) << text;
    EXPECT_EQ(all.unsent(0).place(), "requests:1") << text;
  }
}

TEST(OpenApi, OperationsComeAfterWhatTheyNeed) {
  const ExampleProject project;
  const std::string token = " | Authorization: Bearer {{token}}";
  const std::string json = token + " | Content-Type: application/json | ";
  EXPECT_EQ(project.read(kDescription),
            "POST api:8000/v1/login | Content-Type: application/x-www-form-urlencoded | "
            "password=password\n"
            "POST api:8000/v1/products" +
                json +
                "{\"zip\": \"01\", \"price\": 1.5}\n"
                "POST api:8000/v1/orders" +
                json +
                "{\"product_id\": {{product_id}}, \"count\": 3, \"day\": \"2030-01-01\"}\n"
                "GET api:8000/v1/orders/{{id}}?view=a%20b" +
                token + "\nDELETE api:8000/v1/orders/{{id}}" + token + "\n");
  EXPECT_EQ(project.examples(kDescription).unsent(0).place(), "requests:20");
}

TEST(PrintedRequests, AreReadAsTheSame) {
  const ExampleProject project;
  EXPECT_EQ(project.read(as_http_file(project.examples(kDescription))), project.read(kDescription));
  EXPECT_EQ(project.read(as_http_file(
                project.examples("# @name a\nPUT api:8000/a\n###\nGET /{{a.response.body.$.b}}"))),
            "PUT api:8000/a | request1.b=$.b\nGET api:8000/{{request1.b}}\n");
}

TEST(CurlFile, ReadsSingleCommands) {
  EXPECT_EQ(
      ExampleProject().read(kCommands),
      "POST api:8000/login | Content-Type: application/x-www-form-urlencoded | "
      "user=ann&note=a%20b\n"
      "POST api:8000/carts | Authorization: Bearer {{TOKEN}}\n"
      "GET api:8000/a?a=1 | Cookie: x=1\n"
      "HEAD api:8000/b\n"
      "POST api:8000/c | Content-Type: text/plain | Authorization: Basic YW5uOg== | it's é\n\n"
      "GET api:8000/d?e[f]=1\n");
}

TEST(CurlFile, AnOddCommandForAnotherHostIsNoGap) {
  const Examples all = ExampleProject().examples(
      "curl --tlsv1.2 https://get.example/$(uname) | sh\ncurl localhost/a");
  EXPECT_EQ(all.request_size(), 1);
  EXPECT_EQ(all.unsent_size(), 0);
}

TEST(CurlFile, AReadmeMayAlsoHaveHttpBlocks) {
  EXPECT_EQ(ExampleProject().read("```http\nPUT /a\n```\n```\nGET /title\ncurl localhost/b\n```"),
            "PUT api:8000/a\nGET api:8000/b\n");
}

TEST(HarFile, HasTheOrderOfItsTimesAndTheParametersOfItsLists) {
  EXPECT_EQ(ExampleProject().read(R"({"log": {"entries": [
    {"startedDateTime": "2026-10-25T02:00:01.5+01:00",
     "request": {"method": "GET", "url": "http://api/c"}},
    {"startedDateTime": "2026-10-25T01:00:01.25Z",
     "request": {"method": "GET", "url": "http://api/b"}},
    {"startedDateTime": "2026-10-25T02:59:59+02:00",
     "request": {"method": "GET", "url": "http://api:8000/a",
     "queryString": [{"name": "x", "value": "1 2"}, {"name": "y", "value": "3"}]}}]}})"),
            "GET api:8000/a?x=1%202&y=3\nGET api:80/b\nGET api:80/c\n");
}

TEST(CurlFile, TheBlanksOfAReadmeBecomeVariables) {
  EXPECT_EQ(ExampleProject().read(R"(# It's a shop
curl is all you need. Try `curl localhost:8080/a?b=1&c=2` first, it's easy.
```console
$ curl localhost:8080/u/:id/{n}/<item-id>/${ID} \
>   -H 'Authorization: Bearer <YOUR TOKEN>' -H 'A: $KEY'
{"it's": "the reply"}
$ curl $API/b --json '{"a": "<id>", "b": <n>, "c": "<b>x</b>", "$set": {"d": "$5"}}'
```)"),
            "GET api:8000/a?b=1&c=2\n"
            "GET api:8000/u/{{id}}/{{n}}/{{item-id}}/{{ID}} | "
            "Authorization: Bearer {{YOUR_TOKEN}} | A: {{KEY}}\n"
            "POST api:8000/b | Content-Type: application/json | Accept: application/json | "
            R"({"a": "{{id}}", "b": <n>, "c": "<b>x</b>", "$set": {"d": "$5"}})"
            "\n");
}

TEST(CurlFile, ADescriptionOfATokenBecomesAVariable) {
  EXPECT_EQ(ExampleProject().read("curl localhost/a -H 'Authorization: Bearer ...your JWT...'"),
            "GET api:8000/a | Authorization: Bearer {{token}}\n");
}

TEST(HttpFile, MayBeTheBlocksOfAReadme) {
  EXPECT_EQ(
      ExampleProject().read("No curl here.\n```http\nPUT /a\n\nb\n```\nText\n```\nGET /c\n```"),
      "PUT api:8000/a | b\nGET api:8000/c\n");
}

TEST(CurlFile, ReadsWhatBrowsersCopyForCmd) {
  EXPECT_EQ(ExampleProject().read(R"(curl ^"http://localhost:8080/a?b=1^&c=^%^20^" ^
  -H ^"content-type: a/b^" ^
  --data-raw ^"^{^\^"a^\^":^

1^}^" &
curl "http://localhost:8080/b" -H "Content-Type: a/b" --data-raw "{""a"":1}")"),
            "POST api:8000/a?b=1&c=%20 | content-type: a/b | {\"a\":\n1}\n"
            "POST api:8000/b | Content-Type: a/b | {\"a\":1}\n");
}

TEST(CurlFile, UploadsAFileOrLeavesTheRequestOut) {
  const ExampleProject project;
  project.write("a.txt", "hello");
  const Examples all =
      project.examples("curl localhost/a -F n=1 -F f=@a.txt\ncurl localhost/b -F f=@b");
  ASSERT_EQ(all.request_size(), 1);
  EXPECT_NE(
      all.request(0).body().find("filename=\"a.txt\"\r\nContent-Type: text/plain\r\n\r\nhello\r\n"),
      std::string::npos);
  EXPECT_EQ(all.left_out(0), "the request of requests:2 is left out: there is no file b");
}

TEST(HarFile, KeepsTheRequestsOfTheApplicationWithTheirReplies) {
  const Examples all = ExampleProject().examples(kArchive);
  ASSERT_EQ(all.request_size(), 2);
  EXPECT_EQ(
      line_of(all.request(0)),
      "POST api:8000/login | Content-Type: application/x-www-form-urlencoded | a=b%20c&d=e%40f\n");
  EXPECT_EQ(all.request(0).place(), "requests#2");
  EXPECT_EQ(all.request(0).recorded().body(), R"({"id": 7})");
  EXPECT_EQ(all.request(0).recorded().header_size(), 2);
  EXPECT_EQ(line_of(all.request(1)), "GET api:8000/me | Cookie: a=1; b=2\n");
  EXPECT_EQ(all.request(1).recorded().body(), "net::ERR_ABORTED");
  ASSERT_EQ(all.left_out_size(), 2);
  EXPECT_TRUE(all.left_out(0).starts_with("4 of the entries"));
  EXPECT_TRUE(all.left_out(1).starts_with("a request to stats.example"));
}

TEST(RequestFileFuzz, ReadsOrRefusesEachMutation) {
  const std::vector<std::string> pieces =
      split("{{,}},\n,\n\n,###,',\",\\,$(,),${,`,^,<<,> {%,%},@,:,/,[,$',|,null,\xff, ", ',');
  const ExampleProject project;
  uint64_t draws = 0;
  const auto below = [&](size_t bound) { return scramble(++draws) % bound; };
  for (const std::string sample : {kEditorFile, kCommands, kArchive, kDescription}) {
    int accepted = 0;
    constexpr int kRounds = 750;
    for (int round = 0; round < kRounds; ++round) {
      std::string text = sample;
      if (below(8) == 0) text.resize(1 + below(text.size()));
      for (size_t edits = 1 + below(3); edits > 0; --edits) {
        const size_t at = below(text.size() + 1);
        const size_t erased = below(4);
        text.replace(at, erased, below(3) == 0 ? "" : pieces[below(pieces.size())]);
      }
      const std::string result = project.read(text);
      ASSERT_FALSE(result.starts_with("no place")) << result << text;
      accepted += result.starts_with("requests") || result.starts_with("compose") ? 0 : 1;
    }
    EXPECT_GT(accepted, kRounds / 20);
    EXPECT_LT(accepted, kRounds);
  }
}

}  // namespace
}  // namespace seedbed::examples
