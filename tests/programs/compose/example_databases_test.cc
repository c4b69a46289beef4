#include "sim/programs/compose/example_databases.h"

#include <gtest/gtest.h>

#include <string>

namespace seedbed::compose_file {
namespace {

// The words after "sh -c SCRIPT".
Words client_in_image(const Service& service) {
  const Words words = example_client_of(service, RunsIn::kImage);
  return words.empty() ? words : Words(words.begin() + 3, words.end());
}

TEST(ExampleDatabases, DerivedImagesAreKnown) {
  for (const char* const image : {"postgres:16", "postgis/postgis:16-3.4", "ankane/pgvector",
                                  "localhost:5000/timescale/timescaledb@sha256:ab"})
    EXPECT_EQ(client_in_image({.image = image}), Words{"psql"}) << image;
  EXPECT_EQ(client_in_image({.image = "mysql:8"}), Words{"mariadb"});
  EXPECT_EQ(client_in_image({.image = "valkey/valkey"}), (Words{"redis-cli", "", ""}));
  EXPECT_EQ(
      client_in_image({.build_context = "/db", .mounts = {{.target = "/var/lib/postgresql/data"}}}),
      Words{"psql"});
}

TEST(ExampleDatabases, ToolsOfADatabaseAreLeftOut) {
  EXPECT_EQ(client_in_image({.image = "postgrest/postgrest"}), Words{});
  EXPECT_EQ(client_in_image({.image = "postgres", .command = Words{"psql", "-f", "a"}}), Words{});
  EXPECT_EQ(client_in_image({.image = "redis", .command = Words{"redis-cli", "ping"}}), Words{});
  EXPECT_EQ(client_in_image({.image = "redis", .command = Words{"s.conf", "--sentinel"}}), Words{});
}

TEST(ExampleDatabases, PortsAndPasswordsComeFromTheCommand) {
  EXPECT_EQ(client_in_image({.image = "postgres", .command = Words{"-c", "port=5433"}}),
            (Words{"psql", "-p", "5433"}));
  const Words shell{"sh", "-c", "redis-server --requirepass $(cat /run/secrets/a) --port 1"};
  EXPECT_EQ(client_in_image({.image = "redis", .command = shell}),
            (Words{"redis-cli", "", "$(cat /run/secrets/a)", "-p", "1"}));
  EXPECT_EQ(client_in_image(
                {.image = "redis/redis-stack", .environment = {{"REDIS_ARGS", "--requirepass x"}}}),
            (Words{"redis-cli", "", "x"}));
}

}  // namespace
}  // namespace seedbed::compose_file
