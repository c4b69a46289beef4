#include "tests/engine/run/tunable_store.h"

#include <optional>
#include <string>
#include <vector>

#include "tests/engine/run/memory_store.h"

namespace seedbed {
namespace {

ProtocolSpec tunable_store() {
  static const test::StoreOptions kDefaults = [] {
    test::StoreOptions options;
    options.set_batch(8);
    options.set_sync(true);
    options.set_mode(test::StoreOptions::CACHED);
    options.set_label("main");
    options.add_ports(80);
    options.mutable_tuning()->set_depth(3);
    options.mutable_tuning()->set_eager(true);
    options.set_replicas(1);
    return options;
  }();
  ProtocolSpec spec = memory_store();
  spec.default_options = &kDefaults;
  spec.workloads = {"register", "lookup"};
  spec.options = {{"batch", "entries in a message", 0, 100}, {"replicas", "of a shard", 1, 9}};
  spec.objects_to = [](const Setup& setup) -> std::optional<Objection> {
    const auto replicas = static_cast<size_t>(setup.options_as<test::StoreOptions>().replicas());
    if (setup.servers.size() % replicas == 0) return std::nullopt;
    return Objection{"options.replicas", "replicas must divide servers"};
  };
  return spec;
}

}  // namespace

Scenario parse_tunable(std::string_view text) {
  static const std::vector<ProtocolSpec> kProtocols{tunable_store()};
  return parse_scenario(text, "s", "s", kProtocols);
}

Scenario tunable_scenario(std::string_view more) {
  std::string text = "protocol: 'memory_store' workload { kind: 'register' operations: 30 }\n";
  return parse_tunable(text.append(more));
}

std::string complaint_about_scenario(std::string_view more) {
  try {
    tunable_scenario(more);
  } catch (const ConfigError& error) {
    return error.what();
  }
  return "";
}

const test::StoreOptions& store_options(const Scenario& scenario) {
  return dynamic_cast<const test::StoreOptions&>(*scenario.options);
}

}  // namespace seedbed
