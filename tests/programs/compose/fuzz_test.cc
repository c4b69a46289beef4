// Seeded mutations of a project: each is translated, or refused with a file and a line.
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "protocols/servers/spec.h"
#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/driver/load/readers.h"
#include "sim/os/process/command.h"
#include "sim/programs/compose/command_words.h"
#include "sim/programs/compose/project.h"
#include "sim/programs/compose/scenario_text.h"
#include "sim/programs/compose/translation.h"

namespace seedbed::compose_file {
namespace {

constexpr const char* kProjectText = R"(name: demo
x-common: &common
  restart: on-failure:3
  env_file: [.env, {path: absent, required: false}]
  environment: {A: "${A:-${B:?needed}}", N: 1.10, E: }
services:
  db:
    image: postgres:15
    environment: [POSTGRES_PASSWORD=$A]
    healthcheck: {test: [CMD, pg_isready]}
    volumes: ["data:/var/lib/postgresql/data", {type: bind, source: ., target: /srv/app}]
  cache: {image: redis, command: --save '', networks: {back: {aliases: [kv]}}}
  api:
    <<: *common
    build: {context: .}
    command: sh -c "echo \"$$HOME\" {a}"
    depends_on: {db: {condition: service_healthy}}
    links: ["cache:store"]
    secrets: [token]
    user: "1:2"
    deploy: {replicas: 2, restart_policy: {condition: any}}
    x-seedbed: {ready: "true", ignore: [pid]}
  worker: {extends: api, entrypoint: !override [env], profiles: !reset [], tmpfs: /scratch}
volumes: {data: }
networks: {back: }
secrets: {token: {environment: A}}
x-seedbed:
  clients: {user: {command: "true", count: 2}}
  checkers: [cat]
  network: {loss_permille: 1..5}
  faults: {dose: [{fault: kill}]}
  options: {show_stderr: false}
  hosts: {pay.example: {replies: {/a: {status: 201, body: b}}}}
)";
constexpr const char* kVariablesText = "# note\nexport A='x'\nB=\"a\\n${A}\" # more\nC: $B\nD\n";

constexpr const char* kDockerfileText = R"(# escape=\
ARG V=1
FROM debian AS base
ENV A="x ${V:-y}" \
    B=$A/c
RUN <<-"EOF"
  true
EOF
FROM base
WORKDIR /app
COPY --chown=1 [".", "/app/"]
ADD *.env ./
ENTRYPOINT ["env", "-i"]
HEALTHCHECK --timeout=1s CMD true
STOPSIGNAL SIGINT
)";

class Mutator {
 public:
  size_t below(size_t bound) { return scramble(++draws_) % bound; }

  std::string mutated(std::string text) {
    static const std::vector<std::string> kPieces = split(
        "[|]|{|}|: |- |\n|  |$|${|'|\"|\\|*common|&a |!reset |<<: |~|#|=|,|..|/|[]|{}|\xff", '|');
    for (size_t edits = 1 + below(2); edits > 0; --edits) {
      const size_t at = below(text.size());
      const size_t kind = below(4);
      if (kind == 0) {
        text.erase(at, 1 + below(8));
      } else if (kind == 1) {
        text.insert(at, kPieces[below(kPieces.size())]);
      } else if (kind == 2) {
        const std::string part = text.substr(below(text.size())).substr(0, 12);
        text.insert(at, part);
      } else if (const size_t colon = text.find(": ", at); colon != std::string::npos) {
        static const std::vector<std::string> kValues = split("[]|{}|~|x|[[x]]|{x: y}|''|-1", '|');
        const size_t end = text.find_first_of(",}\n", colon);
        text.replace(colon + 2, end - colon - 2, kValues[below(kValues.size())]);
      }
    }
    return text;
  }

 private:
  uint64_t draws_ = 0;
};

TEST(ComposeFuzz, TranslatesOrRefusesEachMutation) {
  const std::filesystem::path folder = testing::TempDir() + "compose_" + std::to_string(getpid());
  create_directories(folder);
  const std::vector<ProtocolSpec> protocols{servers::spec()};
  Mutator mutator;
  int accepted = 0;
  constexpr int kRounds = 3000;
  for (int round = 0; round < kRounds; ++round) {
    const std::string text = round % 5 == 0 ? kProjectText : mutator.mutated(kProjectText);
    std::ofstream(folder / "compose.yaml") << text;
    std::ofstream(folder / ".env")
        << (round % 5 == 0 && round > 0 ? mutator.mutated(kVariablesText) : kVariablesText);
    try {
      Warnings warnings;
      const Tree fields =
          translate(read_project({folder / "compose.yaml"}, {}), folder, warnings).fields;
      Draft draft = read_translation({fields, protocols.front()}, "fuzz", {.protocols = protocols});
      draft.source = Draft::Source::kCompose;
      complete_draft(draft, {});
      ++accepted;
    } catch (const ConfigError& error) {
      const std::string message = error.what();
      ASSERT_GT(round, 0) << message;
      ASSERT_LT(message.find(folder.filename().string()), message.find(": ")) << message << text;
    }
  }
  remove_all(folder);
  EXPECT_GT(accepted, kRounds / 10);
  EXPECT_LT(accepted, kRounds / 2);
}

TEST(ComposeFuzz, AnyDockerfileIsRead) {
  const std::filesystem::path folder = testing::TempDir() + "build_" + std::to_string(getpid());
  create_directories(folder);
  std::ofstream(folder / "compose.yaml") << "services: {app: {build: ., command: x}}";
  const Project project = read_project({folder / "compose.yaml"}, {});
  Mutator mutator;
  int with_variables = 0;
  constexpr int kRounds = 2000;
  for (int round = 0; round < kRounds; ++round) {
    std::string text = mutator.mutated(kDockerfileText);
    std::erase(text, '\xff');  // another encoding is refused
    std::ofstream(folder / "Dockerfile") << text;
    Warnings warnings;
    const Tree fields = translate(project, folder, warnings).fields;
    with_variables += fields["role"].children().front()["env"].is_null() ? 0 : 1;
  }
  remove_all(folder);
  EXPECT_GT(with_variables, kRounds / 2);
}

TEST(ComposeFuzz, ACommandLineKeepsItsWords) {
  constexpr std::string_view kCharacters = "a '\"\\\t\n$;";
  Mutator mutator;
  for (int round = 0; round < 2000; ++round) {
    Words words(1 + mutator.below(3));
    for (std::string& word : words) {
      for (size_t size = mutator.below(5); size > 0; --size)
        word += kCharacters[mutator.below(kCharacters.size())];
    }
    ASSERT_EQ(words_of({.line = command_line(words)}), words);
  }
}

}  // namespace
}  // namespace seedbed::compose_file
