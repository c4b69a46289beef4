#include "tests/systems/calvin/transcript.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "sim/core/check.h"

namespace seedbed::calvin {
namespace {

constexpr uint32_t kPartitions = 2;

std::vector<std::string> split(const std::string& text, char separator) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, separator);) parts.push_back(part);
  return parts;
}

Partition partition_from(const std::string& name) {
  return Partition{static_cast<uint32_t>(name[1] - '0')};
}

// "A:r=x@0,y@1:w=y@1"
Request request_from(const std::string& text) {
  const std::vector<std::string> parts = split(text, ':');
  Request request{.procedure = parts[0], .footprint = {}};
  for (size_t i = 1; i < parts.size(); ++i) {
    KeySet& keys = parts[i][0] == 'r' ? request.footprint.reads : request.footprint.writes;
    for (const std::string& key : split(parts[i].substr(2), ',')) keys.insert(key);
  }
  return request;
}

}  // namespace

Transcript::Transcript() { begin(Rules()); }

void Transcript::begin(const Rules& rules) {
  servers_.clear();
  for (uint32_t self = 0; self < kPartitions; ++self) {
    servers_.push_back({.scheduler = Scheduler(kPartitions, rules),
                        .executor = Executor(
                            {.self = Partition{self}, .partitions = kPartitions, .rules = rules})});
  }
}

std::string Transcript::perform(const std::string& command) {
  std::vector<std::string> words = split(command, ' ');
  if (words[0] == "mutant") {
    const auto mutant = find_mutant(words[1]);
    CHECK(mutant.has_value());
    begin(Rules(*mutant));
  } else if (words[0] == "batch") {
    add_batch(std::move(words));
  } else if (words[0] == "slow") {
    slow_.insert(words[1]);
  } else if (words[0] == "finish") {
    slow_.erase(words[1]);
  } else if (words[0] == "hold") {
    held_.insert(partition_from(words[1]));
  } else {
    CHECK(words[0] == "let");
    held_.erase(partition_from(words[1]));
  }
  advance();
  return std::exchange(said_, {});
}

void Transcript::add_batch(std::vector<std::string> words) {
  const Partition from = partition_from(words[1]);
  EpochPart batch{.epoch = std::stoull(words[2]), .transactions = {}};
  std::set<uint32_t> receivers = {0, 1};
  size_t next = 3;
  if (words.size() > 4 && words[3] == "at") {
    receivers = {number(partition_from(words[4]))};
    next = 5;
  }
  uint32_t index = 0;
  for (; next < words.size(); ++next) {
    const TxnId id{.epoch = batch.epoch, .partition = from, .index = index++};
    const Request request = request_from(words[next]);
    names_[id] = request.procedure;
    batch.transactions.push_back({.id = id, .request = request});
  }
  for (const uint32_t receiver : receivers) servers_[receiver].scheduler.add(from, batch);
}

void Transcript::advance() {
  for (bool again = true; again;) {
    again = false;
    for (uint32_t self = 0; self < kPartitions; ++self) again = advance(Partition{self}) || again;
    for (const auto& [self, id] : std::exchange(waiting_, {})) {
      if (slow_.contains(name_of(id))) {
        waiting_.emplace_back(self, id);
      } else {
        execute(self, id);
        again = true;
      }
    }
    for (auto& [from, share] : std::exchange(held_shares_, {})) {
      if (held_.contains(from)) {
        held_shares_.emplace_back(from, share);
        continue;
      }
      for (const Partition to : share.to) {
        servers_[number(to)].executor.receive(share.id, from, share.reads);
      }
      again = true;
    }
  }
}

bool Transcript::advance(Partition self) {
  Server& server = servers_[number(self)];
  while (const auto epoch = server.scheduler.next()) {
    std::string names;
    for (const Sequenced& one : epoch->transactions) names += " " + name_of(one.id);
    say(self, fmt::format("takes epoch {}:{}", epoch->epoch, names.empty() ? " nothing" : names));
    server.executor.enter(*epoch);
  }
  server.executor.settle(server.scheduler.settled());
  const Effects effects = server.executor.take_effects();
  for (const TxnId& id : effects.locked) say(self, name_of(id) + " has its locks");
  for (const Share& share : effects.shares) {
    std::string values;
    for (const auto& [key, value] : share.reads.values) {
      values += fmt::format(" {}={}", key, value.value_or("-"));
    }
    say(self, fmt::format("{} shares{}", name_of(share.id), values));
    held_shares_.emplace_back(self, share);
  }
  for (const TxnId& id : effects.ready) waiting_.emplace_back(self, id);
  for (const State& epoch : effects.epochs) {
    std::string state;
    for (const auto& [key, value] : server.executor.store().state(epoch.epoch)) {
      state += fmt::format(" {}={}", key, value);
    }
    say(self, fmt::format("epoch {} is complete:{}", epoch.epoch, state));
  }
  return effects != Effects();
}

void Transcript::execute(Partition self, const TxnId& id) {
  Executor& executor = servers_[number(self)].executor;
  const Executor::Running& running = executor.at(id);
  std::string found;
  for (const auto& [key, value] : running.reads) found += value.value_or("");
  Values writes;
  for (const std::string& key : running.request.footprint.writes) {
    writes[key] = found + running.request.procedure;
  }
  say(self, fmt::format("{} is run", name_of(id)));
  executor.finish(id, writes);
}

std::string Transcript::name_of(const TxnId& id) const { return names_.at(id); }

void Transcript::say(Partition self, const std::string& what) {
  said_ += fmt::format("  p{} {}\n", number(self), what);
}

}  // namespace seedbed::calvin
