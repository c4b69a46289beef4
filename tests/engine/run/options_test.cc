#include "sim/run/options.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "sim/core/arena/arena.h"
#include "sim/trace/describe.h"
#include "tests/engine/run/test_options.pb.h"

namespace seedbed {
namespace {

std::vector<OptionSpec> options_of_each_type() {
  return {{"batch", "entries in a message", 0, 100, 8},
          {.name = "sync", .default_value = true},
          {.name = "mode", .default_value = test::StoreOptions::CACHED},
          {.name = "label", .default_value = "main"},
          {"lease_ms", "a field with explicit presence", 0, 100, 0},
          {"replicas", "an option without a default", 1, 9}};
}

TEST(DeclaredOptions, OneTableGivesTheOptionsAndTheirDefaults) {
  ProtocolSpec spec;
  declare_options<test::StoreOptions, options_of_each_type>(spec);
  EXPECT_EQ(spec.options.size(), 6u);
  EXPECT_EQ(message_text(options_of(spec), std::string::npos),
            R"(batch: 8 sync: true mode: CACHED label: "main" lease_ms: 0)");
}

TEST(DeclaredOptions, AnOptionWithoutADefaultStaysUnset) {
  const auto defaults = make_default_options(test::StoreOptions::default_instance(),
                                             {{"lease_ms", "has explicit presence", 1, 100}});
  EXPECT_EQ(message_text(*defaults, std::string::npos), "");
}

TEST(DeclaredOptions, DefaultsThatARunAsksForLieOutsideItsArena) {
  const std::vector<OptionSpec> options = options_of_each_type();
  RunArena::reset();
  std::unique_ptr<const google::protobuf::Message> defaults;
  {
    const RunArena::Inside inside;
    defaults = make_default_options(test::StoreOptions::default_instance(), options);
  }
  EXPECT_FALSE(RunArena::contains(defaults.get()));
}

}  // namespace
}  // namespace seedbed
