// The decoders of TCP streams, on dialogues that are written down byte by byte.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <random>
#include <string>
#include <vector>

#include "sim/programs/network/traffic/byte_text.h"
#include "sim/programs/network/traffic/conversation.h"

namespace seedbed::programs::traffic {
namespace {

using namespace std::string_literals;

constexpr Side kClient = Side::kClient;
constexpr Side kServer = Side::kServer;

// One segment, and its expected wording.
struct Step {
  Side from = kClient;
  std::string bytes;
  std::string wording;
};
using Dialogue = std::vector<Step>;

class Wire {
 public:
  explicit Wire(uint16_t port = 80) : conversation(port) {}

  std::string send(Side from, std::string_view bytes, bool fin = false) {
    uint64_t& sent = sent_[static_cast<size_t>(from)];
    sent += bytes.size();
    return conversation.read({from, sent - bytes.size(), bytes, fin});
  }

  Conversation conversation;

 private:
  std::array<uint64_t, 2> sent_{};
};

void expect_wording(const Dialogue& dialogue, uint16_t port = 80) {
  Wire wire(port);
  for (const Step& step : dialogue) EXPECT_EQ(wire.send(step.from, step.bytes), step.wording);
}

std::string little(uint64_t value, size_t size) {
  std::string bytes;
  for (size_t i = 0; i < size; ++i) bytes += static_cast<char>(value >> 8 * i);
  return bytes;
}

std::string big(uint64_t value, size_t size) {
  const std::string bytes = little(value, size);
  return {bytes.rbegin(), bytes.rend()};
}

Dialogue http_dialogue() {
  return {
      {kClient,
       "POST /orders HTTP/1.1\r\nHost: shop\r\nAuthorization: Basic c2VjcmV0\r\nX-Api-Key: k\r\n"
       "Idempotency-Key: c6.3\r\ncontent-length: 14\r\n\r\n{\"cents\": 500}",
       R"(HTTP: POST /orders [Idempotency-Key: c6.3] {"cents": 500})"},
      {kServer,
       "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 201 Created\r\nTransfer-Encoding: chunked\r\n\r\n"
       "3;a=b\r\nZü\r\nb\r\nrich\nBerne\n\r\n0\r\nTrailer: 1\r\n\r\n",
       "HTTP reply: 100 Continue; 201 Created Zürich\\nBerne"},
      {kClient, "HEAD /a HTTP/1.1\r\n\r\nDELETE /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\n\r\n",
       "HTTP: HEAD /a; DELETE /a; GET /b"},
      {kServer,
       "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n"
       "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\n\x1b[2J\xff\0"s,
       "HTTP reply: 200 OK; 204 No Content; 200 OK <6 bytes>"}};
}

std::string pg(char type, const std::string& body = "") {
  return type + big(body.size() + 4, 4) + body;
}

std::string pg_value(const std::string& bytes) { return big(bytes.size(), 4) + bytes; }

std::string pg_column(uint32_t type) { return "c\0"s + big(0, 6) + big(type, 4) + big(0, 8); }

Dialogue postgres_dialogue() {
  const std::string start = big(3 << 16, 4) + "user\0ann\0options\0-c x=1\0database\0shop\0\0"s;
  const std::string ready = pg('Z', "I");
  const std::string null = big(~uint64_t{0}, 4);
  const std::string binary = big(1, 2) + big(1, 2);
  const std::string run = pg('E', "\0"s + big(0, 4));
  return {
      {kClient, big(8, 4) + big(80877103, 4), "SQL: asks for encryption"},
      {kServer, "N", "SQL reply: no encryption"},
      {kClient, big(start.size() + 4, 4) + start, "SQL: connect user=ann database=shop"},
      {kServer, pg('R', big(3, 4)), "SQL reply: authentication request"},
      {kClient, pg('p', "secret\0"s), "SQL: password (hidden)"},
      {kServer, pg('R', big(0, 4)) + pg('S', "a\0b\0"s) + ready, "SQL reply: authenticated"},
      {kClient, pg('Q', "SELECT a, b\n    FROM t\0"s), "SQL: SELECT a, b FROM t"},
      {kServer,
       pg('T', big(2, 2) + pg_column(23) + pg_column(25)) +
           pg('D', big(2, 2) + pg_value("-7") + pg_value("x")) +
           pg('D', big(2, 2) + pg_value("8") + null) + pg('C', "SELECT 2\0"s) + ready,
       "SQL reply: SELECT 2: (-7, 'x') (8, NULL)"},
      {kClient,
       pg('P', "\0INSERT INTO t VALUES ($1, $2)\0"s + big(0, 2)) +
           pg('B', "\0\0"s + big(0, 2) + big(2, 2) + pg_value("c6.3") + null + big(0, 2)) +
           pg('D', "P\0"s) + run + pg('S'),
       "SQL: INSERT INTO t VALUES ($1, $2) [$1 = 'c6.3', $2 = NULL]"},
      {kServer,
       pg('1') + pg('2') + pg('n') + pg('E', "SERROR\0C23505\0Mduplicate key\0DKey 1\0\0"s) + ready,
       "SQL reply: ERROR 23505: duplicate key (Key 1)"},
      {kClient, pg('P', "s\0SELECT $1\0"s + big(0, 2)) + pg('D', "Ss\0"s) + pg('S'),
       "SQL: prepare SELECT $1"},
      {kServer,
       pg('1') + pg('t', big(1, 2) + big(20, 4)) + pg('T', big(1, 2) + pg_column(21)) + ready,
       "SQL reply: ready"},
      {kClient,
       pg('B', "\0s\0"s + binary + big(1, 2) + pg_value(big(5000, 8)) + binary) + run + pg('S'),
       "SQL: SELECT $1 [$1 = 5000]"},
      {kServer,
       pg('2') + pg('D', big(1, 2) + pg_value("\xff\xfe")) + pg('C', "SELECT 1\0"s) + ready,
       "SQL reply: SELECT 1: (-2)"},
      {kClient, pg('X'), "SQL: disconnect"}};
}

Dialogue resp_dialogue() {
  return {
      {kClient, "*5\r\n$5\r\nHELLO\r\n$1\r\n3\r\n$4\r\nauth\r\n$3\r\nann\r\n$6\r\nsecret\r\n",
       "Redis: HELLO 3 auth (hidden) (hidden)"},
      {kServer, "%2\r\n+proto\r\n:3\r\n+modules\r\n*0\r\n", "Redis reply: {proto: 3, modules: []}"},
      {kClient, "*3\r\n$3\r\nSET\r\n$4\r\nauth\r\n$4\r\na\r\nb\r\n*2\r\n$3\r\nGET\r\n$0\r\n\r\n",
       R"(Redis: SET auth a\r\nb; GET "")"},
      {kServer, "+OK\r\n$-1\r\n-ERR no\r\n", "Redis reply: OK; nil; error: ERR no"},
      {kClient, "AUTH secret\r\n", "Redis: AUTH (hidden)"},
      {kServer, "*4\r\n|1\r\n+ttl\r\n:5\r\n$1\r\nx\r\n~2\r\n#t\r\n_\r\n,1.5\r\n!3\r\nBAD\r\n",
       R"(Redis reply: ["x", [true, nil], 1.5, error: BAD])"},
      {kServer, ">2\r\n+message\r\n(123\r\n", "Redis reply: push [message, 123]"},
      {kClient, "PSYNC ? -1\r\n", "Redis: PSYNC ? -1"},
      {kServer, "+FULLRESYNC a 0\r\n\n$5\r\nREDIS*1\r\n$4\r\nPING\r\n",
       R"(Redis reply: FULLRESYNC a 0; (snapshot); ["PING"])"},
      {kServer,
       "+FULLRESYNC b 0\r\n$EOF:" + std::string(40, 'm') + "\r\nREDIS" + std::string(60, '\0') +
           std::string(40, 'm') + ":1\r\n",
       "Redis reply: FULLRESYNC b 0; (snapshot); 1"}};
}

std::string my(uint8_t sequence, const std::string& body) {
  return little(body.size(), 3) + little(sequence, 1) + body;
}

std::string my_column(uint8_t type) {
  return my(2, "\3def\0\0\0\1c\0\x0c"s + little(0, 6) + little(type, 1) + little(0, 5));
}

// `is_modern`: without EOF packets, and with the attributes of queries.
Dialogue mysql_dialogue(bool is_modern) {
  const uint64_t capabilities = 1 | 1 << 9 | (is_modern ? 1 << 24 | 1 << 27 : 0);
  const std::string eof = is_modern ? "" : my(3, "\xfe\0\0\2\0"s);
  const std::string end = is_modern ? my(5, "\xfe\0\0\2\0\0\0"s) : eof;
  const std::string query = is_modern ? "\3\1\1\0\1\xfe\0\1a\1z"s : "\3";
  const std::string name = is_modern ? "\0"s : "";
  const std::string execute =
      "\x17" + little(7, 4) + "\0"s + little(1, 4) + (is_modern ? "\2" : "");
  const std::string columns = my_column(3) + my_column(12) + eof;
  return {
      {kServer,
       my(0, "\n8.0.1\0"s + little(0, 8) + little(0, 5) + little(capabilities, 2) + little(0, 3) +
                 little(capabilities >> 16, 2) + std::string(24, '\0')),
       "SQL reply: server 8.0.1"},
      {kClient, my(1, little(capabilities, 4) + std::string(28, '\0') + "ann\0\6secret"s),
       "SQL: connect user=ann"},
      {kServer, my(2, "\xfemysql_clear_password\0"s), "SQL reply: authentication request"},
      {kClient, my(3, "secret\0"s), "SQL: password (hidden)"},
      {kServer, my(4, "\0\0\0\2\0\0\0"s), "SQL reply: authenticated"},
      {kClient, my(0, query + "INSERT INTO t VALUES (1); SELECT a, b FROM t"),
       "SQL: INSERT INTO t VALUES (1); SELECT a, b FROM t"},
      {kServer,
       my(1, "\0\1\5\x0a\0\0\0"s) + my(2, "\2") + columns + my(4, "\0\xfb"s) + my(4, "\0017\1x") +
           end,
       "SQL reply: OK, 1 row affected, id 5; 2 rows: ('', NULL) (7, 'x')"},
      {kClient, my(0, "\x16SELECT ?, ?"), "SQL: prepare SELECT ?, ?"},
      {kServer, my(1, "\0"s + little(7, 4) + "\2\0\2\0\0\0\0"s) + columns + columns,
       "SQL reply: prepared"},
      {kClient, my(0, execute + "\0\1\x08\0"s + name + "\xfe\0"s + name + little(-3, 8) + "\2k1"),
       "SQL: SELECT ?, ? [-3, 'k1']"},
      {kServer,
       my(1, "\2") + columns + my(4, "\0\0"s + little(9, 4) + "\4" + little(2020, 2) + "\1\2") +
           end,
       "SQL reply: 1 row: (9, '2020-01-02')"},
      {kClient, my(0, execute + "\1\0\2k2"s), "SQL: SELECT ?, ? [NULL, 'k2']"},
      {kServer, my(1, "\xff" + little(1213, 2) + "#40001Deadlock"),
       "SQL reply: ERROR 1213: Deadlock"},
      {kClient, my(0, "\1"), "SQL: disconnect"}};
}

std::string amqp_frame(uint8_t type, const std::string& payload) {
  return big(type, 1) + big(1, 2) + big(payload.size(), 4) + payload + "\xce";
}

std::string amqp_method(uint16_t group, uint16_t method, const std::string& fields) {
  return amqp_frame(1, big(group, 2) + big(method, 2) + fields);
}

Dialogue amqp_dialogue() {
  const std::string content =
      amqp_frame(2, big(60, 2) + big(0, 2) + big(4, 8) + big(0, 2)) + amqp_frame(3, "lamp");
  return {{kClient, "AMQP\0\0\x09\x01"s, "AMQP: connect"},
          {kClient, amqp_method(10, 11, "\0guest\0secret"s), "AMQP: set-up"},
          {kClient, amqp_method(60, 40, "\0\0\4shop\3new\0"s) + content,
           "AMQP: publish to shop/new lamp"},
          {kServer, amqp_method(60, 80, big(1, 8) + big(0, 1)), "AMQP reply: confirm #1"},
          {kServer, amqp_method(60, 60, "\1t" + big(7, 8) + "\1\0\4jobs"s) + content,
           "AMQP reply: deliver #7 again from jobs lamp"},
          {kClient, amqp_method(60, 80, big(7, 8) + big(0, 1)), "AMQP: acknowledge #7"},
          {kServer, amqp_frame(8, ""), "AMQP reply: heartbeat"}};
}

Dialogue nats_dialogue() {
  return {{kServer, "INFO {\"port\":4222}\r\n", "NATS reply: INFO"},
          {kClient, "CONNECT {\"pass\":\"secret\"}\r\n", "NATS: CONNECT"},
          {kClient, "PUB orders _INBOX.a 4\r\nlamp\r\n", "NATS: publish to orders lamp"},
          {kServer, "HMSG orders 1 $JS.ACK.o.1 12 16\r\nNATS/1.0\r\n\r\nlamp\r\n",
           "NATS reply: deliver from orders lamp"},
          {kClient, "PUB $JS.ACK.o.1 0\r\n\r\n", "NATS: acknowledge"},
          {kServer, "HMSG _INBOX.b 2 16 16\r\nNATS/1.0 408\r\n\r\n\r\n",
           "NATS reply: answer NATS/1.0 408"}};
}

Dialogue kafka_dialogue() {
  const auto sized = [](const std::string& bytes) { return big(bytes.size(), 4) + bytes; };
  const auto request = [&](uint16_t key, uint32_t id) {
    return sized(big(key, 2) + big(3, 2) + big(id, 4) + big(3, 2) + "app");
  };
  return {{kClient, request(18, 1), "Kafka: ApiVersions"},
          {kServer, sized(big(1, 4) + big(0, 2)), "Kafka reply: answer"},
          {kClient, request(1, 2), "Kafka: Fetch"},
          {kServer, sized(big(2, 4) + "\0\6orders"s), "Kafka reply: 8 bytes: orders"},
          {kClient, request(8, 3), "Kafka: OffsetCommit"}};
}

Dialogue mongodb_dialogue() {
  const auto document = [](const std::string& members) {
    return little(members.size() + 5, 4) + members + '\0';
  };
  const auto message = [](const std::string& sections) {
    return little(sections.size() + 20, 4) + little(1, 8) + little(2013, 4) + little(0, 4) +
           sections;
  };
  const std::string rows = "documents\0"s + document("\x10n\0"s + little(7, 4));
  return {
      {kClient, message('\0' + document("\x10saslStart\0"s + little(1, 4))), "MongoDB: saslStart"},
      {kServer,
       message('\0' + document("\x08"
                               "done\0\1"s)),
       "MongoDB reply: answer"},
      {kClient,
       message('\0' + document("\2insert\0"s + little(5, 4) + "jobs\0\nlsid\0"s) + "\1" +
               little(rows.size() + 4, 4) + rows),
       "MongoDB: {insert: \"jobs\"} {n: 7}"},
      {kServer, message('\0' + document("\x10n\0"s + little(1, 4))), "MongoDB reply: {n: 1}"}};
}

std::vector<Dialogue> all_dialogues() {
  return {http_dialogue(),       postgres_dialogue(),  resp_dialogue(),
          mysql_dialogue(false), mysql_dialogue(true), amqp_dialogue(),
          nats_dialogue(),       kafka_dialogue(),     mongodb_dialogue()};
}

TEST(Decoders, HttpShowsBodiesAndOnlyTheHeadersThatIdentifyARequest) {
  expect_wording(http_dialogue());
}

TEST(Decoders, PostgresShowsStatementsWithParametersAndRows) {
  expect_wording(postgres_dialogue());
}

TEST(Decoders, RespShowsValuesOfBothVersionsAndFollowsReplication) {
  expect_wording(resp_dialogue());
}

TEST(Decoders, MysqlShowsStatementsWithParametersAndRows) {
  expect_wording(mysql_dialogue(false));
  expect_wording(mysql_dialogue(true));
}

TEST(Decoders, BrokersShowWhatIsPublishedDeliveredAndAcknowledgedButNoPassword) {
  expect_wording(amqp_dialogue());
  expect_wording(nats_dialogue());
  expect_wording(kafka_dialogue());
}

TEST(Decoders, MongoDbShowsCommandsWithTheirDocuments) { expect_wording(mongodb_dialogue()); }

TEST(Decoders, AnInlineCommandBeginsAConnectionOnlyAtThePortOfRedis) {
  expect_wording(
      {{kClient, "PING\r\n", "Redis: PING"}, {kServer, "+PONG\r\n", "Redis reply: PONG"}}, 6379);
  expect_wording({{kClient, "PING\r\n", ""}, {kServer, "+PONG\r\n", ""}});
}

TEST(Decoders, AnHttpBodyWithoutALengthShowsItsPiecesAndEndsWithTheStream) {
  Wire wire;
  wire.send(kClient, "GET /watch HTTP/1.0\r\n\r\n");
  EXPECT_EQ(wire.send(kServer, "HTTP/1.0 200 OK\r\n\r\none"), "HTTP reply part: 200 OK .. one");
  EXPECT_EQ(wire.send(kServer, "two"), "HTTP reply part: 200 OK .. two");
  EXPECT_EQ(wire.send(kServer, "", true), "HTTP reply: 200 OK onetwo");
}

TEST(Conversation, OtherProtocolsGetNoWording) {
  const std::string tls = "\x16\3\1\0\5hello\n"s;
  expect_wording({{kClient, tls, ""}, {kServer, tls, ""}});
  expect_wording({{kClient, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", ""}, {kServer, my(0, "\4"), ""}});
  expect_wording({{kClient, big(8, 4) + big(80877103, 4), "SQL: asks for encryption"},
                  {kServer, "S", "SQL reply: encryption begins"},
                  {kClient, tls, ""}});
  expect_wording({{kClient, "GET /chat HTTP/1.1\r\n\r\n", "HTTP: GET /chat"},
                  {kServer, "HTTP/1.1 101 Switching\r\n\r\n\x81\1a", "HTTP reply: 101 Switching"},
                  {kClient, "GET / HTTP/1.1\r\n\r\n", ""}});
}

TEST(Conversation, ARetransmissionRepeatsTheWordingAndIsNotDecodedAgain) {
  Wire wire(6379);
  const std::string stream = "GET a\r\nGET b\r\nGET c\r\n";
  const auto part = [&](size_t offset, size_t size) {
    return wire.conversation.read({kClient, offset, std::string_view(stream).substr(offset, size)});
  };
  EXPECT_EQ(part(0, 9), "Redis: GET a");
  EXPECT_EQ(part(9, 2), "Redis part: 2 bytes");
  EXPECT_EQ(part(0, 11), "Redis resent: GET a");
  EXPECT_EQ(part(0, 16), "Redis: (resent) GET a; GET b");
  EXPECT_EQ(part(16, 5), "Redis: GET c");
  EXPECT_EQ(part(7, 14), "Redis resent: GET b; GET c");
}

TEST(Conversation, AGapEndsTheDecoding) {
  Wire wire(6379);
  wire.send(kClient, "GET a\r\n");
  EXPECT_EQ(wire.conversation.read({kClient, 9, "T b\r\n"}), "");
  EXPECT_EQ(wire.send(kServer, "+OK\r\n"), "");
}

TEST(Conversation, ALargeValueIsCutAndTheNextMessageIsRead) {
  Wire wire;
  wire.send(kClient, "*2\r\n$4\r\nECHO\r\n$1600000\r\n");
  for (int i = 0; i < 100; ++i)
    EXPECT_EQ(wire.send(kClient, std::string(16'000, 'x')), "Redis part: 16000 bytes");
  EXPECT_EQ(wire.send(kClient, "\r\nPING\r\n"),
            "Redis: ECHO \"" + std::string(300, 'x') + " .. (1600000 bytes)\"; PING");
}

TEST(Conversation, TheWordingDoesNotDependOnWhereSegmentsEnd) {
  std::mt19937_64 random(1);
  for (const Dialogue& dialogue : all_dialogues()) {
    for (size_t longest = 1; longest < 40; ++longest) {
      Wire wire;
      for (const Step& step : dialogue) {
        std::string joined;
        for (std::string_view rest = step.bytes; !rest.empty();) {
          const std::string_view piece = rest.substr(0, 1 + random() % longest);
          rest.remove_prefix(piece.size());
          const std::string text = wire.send(step.from, piece);
          const size_t colon = text.find(": ");
          if (text.empty() || text.substr(0, colon).ends_with(" part")) continue;
          // A count of segments, as in "(2 behind)", does depend on them.
          joined += joined.empty() ? text.substr(0, std::min(colon, text.find(" ("))) + ": " : "; ";
          joined += text.substr(colon + 2);
        }
        ASSERT_EQ(joined, step.wording) << longest;
      }
    }
  }
}

void mutate(std::string& bytes, std::mt19937_64& random) {
  const size_t at = random() % (bytes.size() + 1);
  switch (random() % 5) {
    case 0: bytes.erase(at, random() % 8); break;
    case 1: bytes.insert(at, bytes.substr(random() % (bytes.size() + 1))); break;
    case 2:
      bytes.replace(at, 4, std::string(1 + random() % 9, "\xff\xfe\0009"[random() % 4]));
      break;
    default: bytes.replace(at, 1, 1, static_cast<char>(random()));
  }
}

TEST(Conversation, MutatedDialoguesGiveShortPrintableLines) {
  std::mt19937_64 random(1);
  const std::vector<Dialogue> dialogues = all_dialogues();
  const auto is_control = [](char c) { return (c >= 0 && c < ' ') || c == '\x7f' || c == '\xff'; };
  size_t worded = 0;
  for (size_t round = 0; round < 10'000; ++round) {
    Dialogue dialogue = dialogues[round % dialogues.size()];
    for (size_t left = 1 + random() % 4; left > 0; --left)
      mutate(dialogue[random() % dialogue.size()].bytes, random);
    std::swap(dialogue.back(), dialogue[dialogue.size() - 1 - random() % 3]);
    Wire wire;
    for (const Step& step : dialogue) {
      const std::string text = wire.send(step.from, step.bytes, random() % 50 == 0);
      ASSERT_LT(text.size(), 3000U) << round;
      ASSERT_TRUE(std::none_of(text.begin(), text.end(), is_control)) << round << ": " << text;
      worded += text.empty() ? 0 : 1;
    }
  }
  EXPECT_GT(worded, 30'000U);
}

TEST(ByteText, TextIsShownAsTextAndOtherBytesByTheirWords) {
  EXPECT_EQ(readable("GET / HTTP/1.1\r\nHost: Zürich\r\n"),
            "GET / HTTP/1.1\\r\\nHost: Zürich\\r\\n");
  EXPECT_EQ(readable("Q\0\0\0\rSELECT 1\0\x1b[2J\xff"s), "19 bytes: SELECT 1");
  EXPECT_EQ(readable(std::string(5000, 'x')), std::string(200, 'x') + "... (5000 bytes)");
}

TEST(ByteText, ALongStatementKeepsItsConditions) {
  const std::string text = statement_text("SELECT " + std::string(900, 'a') + " WHERE k = '\xff'");
  EXPECT_TRUE(text.starts_with("SELECT a") && text.ends_with("a WHERE k = '\\xff'")) << text;
  EXPECT_LT(text.size(), 310U);
}

}  // namespace
}  // namespace seedbed::programs::traffic
