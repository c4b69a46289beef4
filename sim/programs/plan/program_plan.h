// ProgramPlan: all that a scenario says about its programs, with one record for each role.
//
//   const ProgramPlan plan = plan_of(scenario);
//   for (const RolePlan& role : plan.roles) start(role.command, role.user, role.image);
//
// A scenario file, a Compose file, `exec`, pytest and `go test` all load into a Scenario, which
// spreads a role over `role`, `options.service`, `options.user` and `options.data.image`. Those are
// spellings. plan_of() resolves their names and defaults, and the code that runs programs reads
// only the plan.
#pragma once

#include <sys/resource.h>

#include <chrono>
#include <csignal>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/image/image_name.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/scenario.h"

namespace seedbed::servers::wire {
class Options;
class Service;
}  // namespace seedbed::servers::wire

namespace seedbed::programs {

// The container image in which the programs of a role run.
struct ImagePlan {
  container::ImageName name;
  std::vector<std::string> entry_point;  // empty: the image's; one empty word: none
  std::string user;                      // empty: the image's
};

// The fields are those of the message Mount.
struct MountPlan {
  enum class Type { kBind, kLink, kVolume, kTmpfs, kText };

  bool has_file_of_host() const { return type == Type::kBind || type == Type::kLink; }

  Type type = Type::kBind;
  std::string source = {};
  std::string content = {};
  std::optional<uint32_t> mode = {};
  std::optional<uint32_t> user = {};
  std::optional<uint32_t> group = {};
  bool is_read_only = false;
  bool begins_empty = false;
  bool is_secret = false;
  uint64_t size = 0;
  bool allows_programs = false;
};

// The fields are those of the message Copy.
struct CopyPlan {
  std::string source;
  std::string target;
  std::optional<uint32_t> mode;
  bool has_build_results = false;
};

// What a role sees over the files of its image or of the host. Paths of the host count from the
// folder of the role's command.
struct FilesPlan {
  bool is_empty() const {
    return directory.empty() && mounts.empty() && copies.empty() && !is_read_only &&
           built_files.empty();
  }

  std::string directory;                    // in which commands start; may be empty
  std::map<std::string, MountPlan> mounts;  // by target
  bool is_read_only = false;
  std::vector<CopyPlan> copies;
  std::string build_context;
  std::vector<std::string> ignored_in_context;
  std::string built_files;  // see sim/os/process/host/built_files.h; may be empty
};

// What Docker would do for the nodes of a role, beyond the rules of any service (node/container/).
struct ContainerPlan {
  std::string name;      // before the number of a replica; may be empty
  std::string hostname;  // empty: each node has its own
  std::vector<std::string> networks;
  std::optional<std::chrono::nanoseconds> health_timeout;
  bool takes_image_health_check = true;
  bool is_stand_in = false;
  std::string ignored_build_steps;
  bool could_use_image = false;
  bool has_init = false;
  std::vector<std::string> extra_hosts;
  std::optional<std::chrono::nanoseconds> time_for_optional_health;
  std::map<int, rlimit> resource_limits;
  bool has_no_new_privileges = false;
  bool has_ports = false;
};

// The value of `stands_in_for` for a service without an `image`. Reproducers store this text.
inline constexpr const char* kImageOfBuild = "its build";

struct RolePlan {
  enum class Condition { kStarted, kReady, kCompleted };
  enum class Restart { kNo, kOnFailure, kAlways };
  struct Dependency {
    std::string role;
    Condition condition = Condition::kStarted;
  };
  struct User {
    uint32_t id = 0;
    uint32_t group = 0;
  };

  const std::string& name() const { return own->name(); }

  const run::Role* own = nullptr;  // its files, variables and further commands, in the scenario
  ProgramCommand command = {};     // the role's, or else the scenario's
  std::optional<ImagePlan> image = {};           // none: the role runs programs of the host
  std::optional<User> user = {};                 // none: the image's, or the supervisor's default
  std::optional<std::string> data_command = {};  // fills /data once for all seeds
  bool is_test = false;                          // a client whose command is an ordinary test
  std::vector<std::string> further_groups = {};
  FilesPlan files = {};
  // Roles that share volumes run on one machine, which is named after one of them. Otherwise empty.
  std::string shared_machine = {};

  // What a container engine would do for its nodes (node/service.h).
  std::vector<Dependency> depends_on = {};
  std::vector<std::string> aliases = {};
  Restart restart = Restart::kNo;
  uint32_t max_restarts = 0;            // in one incarnation; 0: no limit
  std::optional<int> stop_signal = {};  // none: a container image's, or else SIGTERM
  std::chrono::nanoseconds stop_grace = std::chrono::seconds(10);
  std::optional<ContainerPlan> container = {};

  // How its nodes differ from a container.
  std::string stands_in_for = {};  // the name of an image, or kImageOfBuild
  std::map<std::string, std::string> shared_mounts =
      {};  // sources, by target (node/container/mount_watch.h)
  std::vector<std::string> host_sockets = {};
  std::vector<std::string> not_simulated = {};
};

struct ProgramPlan {
  // `role` is one of the scenario's.
  const RolePlan& of(const run::Role& role) const;

  std::vector<RolePlan> roles;     // in the scenario's order
  std::vector<std::string> setup;  // commands that the first server runs once all nodes are ready
  bool has_services = false;       // so nodes announce their start to each other
  bool has_containers = false;     // so the scenario is that of a Compose file
  // For so long after the faults, eventual state may still arrive (channels/late_looks.h).
  std::chrono::nanoseconds patience{};
};

// The scenario must be valid, and must outlive the plan. `options` are those of any protocol.
ProgramPlan plan_of(const run::Scenario& data, const google::protobuf::Message* options);
inline ProgramPlan plan_of(const Scenario& scenario) {
  return plan_of(scenario.data, scenario.options.get());
}

// Null unless the scenario runs real servers.
servers::wire::Options* options_of_servers(Scenario& scenario);

// The spellings of a service's fields. Nothing if the name is unknown.
std::optional<RolePlan::Condition> condition_named(std::string_view name);
std::optional<RolePlan::Restart> restart_named(std::string_view name);
std::optional<MountPlan::Type> mount_type_named(std::string_view name);
std::optional<int> stop_signal_named(std::string_view name);  // "SIGTERM", "term" or "15"
// True for labels of up to 63 small letters, digits, '_' and '-', with dots between them.
bool is_host_name(std::string_view name);
bool runs_in_image(const servers::wire::Service& service);

}  // namespace seedbed::programs
