// What reproducers and traces ask of the host about users' programs. A browser has no secrets,
// paths or logs of bytes. The functions that runs reach answer so, and no run reaches the others.
#include "sim/core/check.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/explore/reproducer/replay/program_paths.h"
#include "sim/os/secrets/gate.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed {
namespace {

[[noreturn]] void refuse_programs() { throw ConfigError("A browser cannot run programs."); }

}  // namespace

bool knows_secrets() { return false; }
void add_public_text(std::string_view) {}
std::set<std::string> missing_secrets(std::string_view) { return {}; }
std::string concealed_fields(std::string_view text) { return std::string(text); }
std::string resolved_fields(std::string_view text) { return std::string(text); }
std::string masked_fields(std::string_view text) { return std::string(text); }
std::string masked(std::string text) { return text; }
ProgramOutput output_of_run(const Scenario&, const RunResult&) { return nullptr; }
void start_paths_here(Reproducer&, const explore::ProgramFolder*, const std::string&) {}

trace::OutputDigest digest_of(const guest::OutputLog&, const RunResult&, size_t) {
  refuse_programs();
}
trace::Manifest manifest_of_run(const Scenario&, const RunResult&) { refuse_programs(); }
std::string to_text(const trace::Manifest&) { refuse_programs(); }

}  // namespace seedbed
