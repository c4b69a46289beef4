// What only a real server has: frames, addresses, limits, and the system's randomness.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/core/bytes.h"
#include "sim/real/address.h"
#include "sim/real/frames.h"
#include "tests/commands/real/calls.h"
#include "tests/commands/real/machines.h"
#include "tests/random.h"

namespace seedbed::real {
namespace {

std::string greeting(const std::function<void(Hello&)>& change = nullptr) {
  Hello hello;
  hello.set_version(1);
  hello.set_from(number(kSecondServer));
  hello.set_to(number(kFirstServer));
  hello.set_cluster("a test");
  if (change) change(hello);
  return '\0' + framed(hello.SerializeAsString());
}

std::string request_with(const std::string& payload, Envelope::Role role = Envelope::REQUEST) {
  Envelope envelope;
  envelope.set_role(role);
  envelope.set_type("seedbed.notes.Double.Request");
  envelope.set_payload(payload);
  return framed(envelope.SerializeAsString());
}

std::string length_prefix(uint32_t length) {
  ByteWriter out;
  out.u32(length);
  return out.take();
}

class RealServer : public ::testing::Test {
 protected:
  // Runs `body` beside a client whose own connection must keep working.
  void beside_a_client(const std::function<void()>& body) {
    machines.install(kFirstServer, serve_doubles);
    machines.install(kClientNode, [&](Env& env) {
      double_by(env, kFirstServer, 1);
      body();
      const Result<uint64_t> answer = call_double(env, kFirstServer, 21, 4min);
      EXPECT_TRUE(answer && *answer == 42);
      machines.finish();
    });
    EXPECT_EQ(machines.run(), "");
  }

  // Sends the bytes on a new connection. Returns what the server sends until it closes that.
  std::string answer_until_closed(const std::string& bytes) {
    const auto socket = Socket::connect(machines.loop(), machines.address_of(kFirstServer));
    socket->write(bytes);
    std::string answer;
    while (const Result<std::string_view> read = socket->read()) answer += *read;
    socket->close();
    return answer;
  }

  RealMachines machines;
};

TEST_F(RealServer, AMalformedFrameClosesOnlyItsConnection) {
  beside_a_client([&] {
    answer_until_closed("GET / HTTP/1.1\r\n\r\n");
    answer_until_closed('\0' + framed("\xff\xff"));
    answer_until_closed('\0' + length_prefix(1 << 20));
    answer_until_closed(greeting() + length_prefix(kMaxFrameBytes + 1));
    answer_until_closed(greeting() + framed("\xff\xff"));
    answer_until_closed(greeting() + request_with("\xff\xff"));
    answer_until_closed(greeting() + request_with("", static_cast<Envelope::Role>(9)));
  });
  EXPECT_EQ(machines.warnings,
            (std::vector<std::string>{
                "closed a connection that does not speak Seedbed's format",
                "closed a connection with a malformed greeting",
                "closed a connection to node 2 after a malformed or oversized frame"}));
}

TEST_F(RealServer, ARefusalNamesItsCause) {
  const auto refuses = [&](const std::string& cause, const std::function<void(Hello&)>& change) {
    EXPECT_NE(answer_until_closed(greeting(change)).find(cause), std::string::npos) << cause;
  };
  beside_a_client([&] {
    refuses("speaks version 1", [](Hello& hello) { hello.set_version(2); });
    refuses("another cluster, a test", [](Hello& hello) { hello.set_cluster("raft"); });
    refuses("it is n1, not n2", [](Hello& hello) { hello.set_to(2); });
    for (const uint32_t from : {0u, 1u, 4u}) {
      refuses("no peer with the number", [from](Hello& hello) { hello.set_from(from); });
    }
  });
}

TEST_F(RealServer, SurvivesDamagedStreams) {
  beside_a_client([&] {
    Random random(1);
    for (int round = 0; round < 300; ++round) {
      std::string bytes = greeting() + request_with("\x08\x01") + request_with(random.bytes(4));
      for (uint64_t i = random.below(4); i > 0; --i) {
        bytes[random.below(bytes.size())] = static_cast<char>(random.below(256));
      }
      const auto socket = Socket::connect(machines.loop(), machines.address_of(kFirstServer));
      socket->write(bytes.substr(0, 1 + random.below(2 * bytes.size())));
      socket->drain_to(0);
      socket->close();
    }
  });
}

TEST_F(RealServer, AnOutsideClientSharesThePortAndGetsItsLastReply) {
  machines.serve_outside_client = [](Env& env, OutsideClient& client) {
    const uint64_t result = double_by(env, env.self(), client.read()->size());
    client.write(std::string(result << 20, 'x') + address_text(client.address_of(kSecondServer)));
  };
  beside_a_client([&] {
    EXPECT_TRUE(answer_until_closed("abc") ==
                std::string(6 << 20, 'x') + address_text(machines.address_of(kSecondServer)));
  });
}

TEST_F(RealServer, AMessageAboveTheLimitIsDroppedWithAWarning) {
  machines.install(kFirstServer, [&](Env& env) {
    notes::Note note;
    note.mutable_text()->resize(kMaxFrameBytes);
    env.send(kSecondServer, std::move(note));
    machines.finish();
  });
  EXPECT_EQ(machines.run(), "");
  EXPECT_EQ(machines.warnings,
            std::vector<std::string>{
                "dropped a seedbed.notes.Note that exceeds the limit of 64 MiB for a frame"});
}

TEST_F(RealServer, APathThatLeavesItsDirectoryEndsTheProcess) {
  machines.install(kFirstServer, [](Env& env) { (void)env.disk().write("a/../../x", 0, "x"); });
  EXPECT_NE(machines.run().find("'a/../../x' is not a path on a real disk"), std::string::npos);
}

TEST(RealRandom, DiffersBetweenRunsWithTheSameSeed) {
  static constexpr Site kSecret("test.secret", ChoiceClass::kAmbient);
  std::vector<uint64_t> secrets;
  for (int run = 0; run < 2; ++run) {
    RealMachines machines;
    machines.install(kFirstServer, [&](Env& env) {
      secrets.push_back(env.random(kSecret, UINT64_MAX));
      machines.finish();
    });
    ASSERT_EQ(machines.run(), "");
  }
  EXPECT_NE(secrets[0], secrets[1]);
}

TEST(FrameReader, ReturnsTheFramesHoweverTheStreamIsCut) {
  Random random(2);
  for (int round = 0; round < 200; ++round) {
    std::vector<std::string> sent(random.below(8));
    std::string stream;
    for (std::string& frame : sent) stream += framed(frame = random.bytes(random.below(40)));
    FrameReader reader;
    std::vector<std::string> received;
    for (size_t at = 0, size = 0; at < stream.size(); at += size) {
      size = 1 + random.below(30);
      reader.append(stream.substr(at, size));
      while (const Result<std::string_view> frame = reader.next(39)) received.emplace_back(*frame);
    }
    EXPECT_EQ(received, sent);
  }
}

TEST(Addresses, NamesAndBothVersionsOfIpAreReadAndWritten) {
  EXPECT_EQ(addresses_text(parse_addresses("-a", " db1:1, [::1]:65535 ,127.0.0.1:80\r\n")),
            "db1:1,[::1]:65535,127.0.0.1:80");
  for (const char* bad : {"", "a", "a:", ":1", "a:0", "a:65536", "a:1x", "a:-1", "::1:80", "a:1,",
                          "a:1,a:1", "a:1 b:2", "tcp://a:1"}) {
    EXPECT_THROW(parse_addresses("-a", bad), ConfigError) << bad;
  }
}

}  // namespace
}  // namespace seedbed::real
