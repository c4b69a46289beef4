#include "sim/explore/reproducer/reproducer.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <memory>
#include <set>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/explore/reproducer.pb.h"
#include "sim/explore/reproducer/recording.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/failure_identity.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/explore/reproducer/replay/program_paths.h"
#include "sim/explore/stored_diagnosis.h"
#include "sim/explore/stored_scenario.h"
#include "sim/os/secrets/gate.h"
#include "sim/os/secrets/secrets.h"
#include "sim/run/branch/steering.h"
#include "sim/run/components/components.h"
#include "sim/run/plan/clients_only.h"
#include "sim/run/plan/requests.h"
#include "sim/run/plan/subject.h"
#include "sim/run/simulation.h"
#include "sim/run/stored/absent_fields.h"
#include "sim/run/stored/stored_sentence.h"
#include "sim/run/text/text_blocks.h"
#include "sim/run/text_error.h"
#include "sim/trace/frame.h"

namespace seedbed {
namespace {

constexpr std::string_view kFirstLine = "# A reproducer: seedbed replay runs it again.\n";

constexpr std::string_view kManifestComment = "# What the run has taken from its machine.";

using google::protobuf::Message;
using google::protobuf::TextFormat;

std::string one_line(std::string_view field, const Message& message) {
  TextFormat::Printer printer;
  printer.SetSingleLineMode(true);
  std::string text;
  CHECK(printer.PrintToString(message, &text));
  return fmt::format("  {} {{ {}}}\n", field, text);
}

std::string text_of(const Message& message) {
  TextFormat::Printer printer;
  printer.SetExpandAny(true);
  std::string text;
  CHECK(printer.PrintToString(message, &text));
  return text;
}

std::string script_text(const run::Script& script) {
  std::string text = "script {\n";
  for (const auto& fault : script.fault()) text += one_line("fault", fault);
  if (!script.faults_end().empty())
    text += fmt::format("  faults_end: \"{}\"\n", script.faults_end());
  for (const auto& choice : script.choice()) text += one_line("choice", choice);
  for (const auto& request : script.request()) text += one_line("request", request);
  if (script.clients_wait()) text += "  clients_wait: true\n";
  for (const auto& branch : script.branch()) text += one_line("branch", branch);
  for (const auto& kept : script.kept()) text += one_line("kept", kept);
  for (const std::string& name : script.absent()) text += fmt::format("  absent: \"{}\"\n", name);
  for (const std::string& name : script.absent_component()) {
    text += fmt::format("  absent_component: \"{}\"\n", name);
  }
  for (const std::string& site : script.quiet()) text += fmt::format("  quiet: \"{}\"\n", site);
  return text + "}\n";
}

// Somebody may have written it by hand.
void validate(const run::Script& script, const NodeNames& names) {
  names.ids(script.absent());
  for (const auto& kept : script.kept()) names.id(kept.client());
  plan_from(script, names);
  std::set<std::string> absent(script.absent().begin(), script.absent().end());
  std::set<uint32_t> ids;
  for (const auto& fault : script.fault()) {
    if (!ids.insert(fault.id()).second) {
      throw ConfigError(fmt::format("fault {}: another fault has that id", fault.id()));
    }
    for (const auto* machines : {&fault.target(), &fault.other()}) {
      for (const std::string& name : *machines) {
        if (!absent.contains(name)) continue;
        throw ConfigError(fmt::format("fault {}: {} is absent", fault.id(), name));
      }
    }
  }
}

void validate_requests(const Reproducer& reproducer) {
  std::set<uint32_t> ids;
  for (const run::Request& line : reproducer.script.request()) {
    if (!ids.insert(line.id()).second)
      throw ConfigError(fmt::format("request {}: another request has that id", line.id()));
    planned_request(line, reproducer.scenario, reproducer.seed);
  }
}

void validate_absent_components(const run::Script& script, const Scenario& scenario) {
  if (script.absent_component().empty()) return;
  const Setup whole = make_setup(scenario);
  for (const std::string& name : script.absent_component()) {
    if (find_component(whole, name) == nullptr) {
      throw ConfigError(fmt::format("absent_component: the scenario has no component {}", name));
    }
  }
  const Setup present = make_setup(scenario, &script);
  size_t clients = 0;
  for (const auto& component : present.components) {
    clients += component->own_clients.size();
    if (component->setup.components.size() <
        find_component(whole, component->name)->setup.components.size()) {
      throw ConfigError(fmt::format("absent_component: {} uses it", component->name));
    }
  }
  if (present.components.empty() || clients < present.clients.size()) {
    throw ConfigError("absent_component: its clients must be absent, and a component must be left");
  }
}

uint64_t hash_from(std::string_view text, std::string_view place,
                   std::string_view field = "trace_hash") {
  if (text.empty()) return 0;
  if (text.starts_with("0x")) text.remove_prefix(2);
  uint64_t hash = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), hash, 16);
  if (error != std::errc() || end != text.data() + text.size()) {
    throw ConfigError(fmt::format("{}: {}: expected a number such as 0x5eed", place, field));
  }
  return hash;
}

void write_origin(const ScenarioOrigin& origin, explore::Reproducer& head) {
  if (origin.file.empty() && origin.hash == 0 && origin.finding == nullptr) return;
  explore::Origin& written = *head.mutable_origin();
  written.set_file(origin.file);
  if (origin.build != nullptr) *written.mutable_build() = *origin.build;
  if (origin.finding != nullptr) *written.mutable_finding() = *origin.finding;
  written.set_by_name(origin.by_name);
  written.mutable_set()->Assign(origin.settings.begin(), origin.settings.end());
  if (origin.hash != 0) written.set_hash(fmt::format("{:#018x}", origin.hash));
  if (origin.written != 0) written.set_written(fmt::format("{:#018x}", origin.written));
}

ScenarioOrigin read_origin(const explore::Origin& origin, std::string_view place) {
  return {
      .file = origin.file(),
      .by_name = origin.by_name(),
      .settings = {origin.set().begin(), origin.set().end()},
      .hash = hash_from(origin.hash(), place, "origin.hash"),
      .build = origin.has_build() ? std::make_shared<explore::TestBuild>(origin.build()) : nullptr,
      .finding =
          origin.has_finding() ? std::make_shared<explore::ExecFinding>(origin.finding()) : nullptr,
      .written = hash_from(origin.written(), place, "origin.written")};
}

// Of the script and the scenario in the text of a reproducer, without their white space.
std::string digest_of_run_in(std::string_view text) {
  const size_t begin = std::min(text.find("\nscript {"), text.size());
  std::string run(text.substr(begin, text.find(kManifestComment, begin) - begin));
  std::erase_if(run, [](unsigned char c) { return std::isspace(c) != 0; });
  return fmt::format("{:08x}", hash_bytes(run) >> 32);
}

// `head` has the fields that depend on where the file is.
std::string text_with_head(const Reproducer& reproducer, explore::Reproducer head) {
  head.set_about(reproducer.about);
  head.set_scenario_name(reproducer.scenario.name);
  head.set_mutant(reproducer.scenario.mutant);
  head.set_seed(reproducer.seed);
  head.set_revision(reproducer.revision);
  head.set_trace_hash(fmt::format("{:#018x}", reproducer.trace_hash));
  head.set_verdict(reproducer.verdict);
  head.set_check(reproducer.check);
  head.set_message(reproducer.message);
  if (subject_of(reproducer.scenario).is_users_code)
    store(reproducer.diagnosis, head.mutable_diagnosis());
  head.set_passes_without(reproducer.passes_without);
  head.set_clients_only(is_clients_only(reproducer.scenario));
  head.set_renewed(reproducer.is_renewed);
  write_origin(reproducer.origin, head);
  if (reproducer.trace_hash != 0 && reproducer.output.light_hash() == reproducer.trace_hash)
    *head.mutable_output() = reproducer.output;
  // A replay needs all that is left of the scenario, so no later mask may change it.
  const std::string scenario = concealed_fields(to_text(reproducer.scenario));
  if (knows_secrets()) add_public_text(scenario);
  std::string text =
      std::string(kFirstLine) + masked_fields(text_of(head)) +
      "\n# What goes wrong, a line each. There are no other faults. Remove or change any.\n" +
      concealed_fields(script_text(reproducer.script)) +
      "\n# Where, with nothing left to be drawn.\n" + "scenario {\n" + indented(scenario) + "}\n";
  if (reproducer.manifest.kernel().empty()) return text;
  trace::Manifest manifest = reproducer.manifest;
  manifest.set_text(digest_of_run_in(text));
  return fmt::format("{}\n{}\n{}", text, kManifestComment, masked_fields(to_text(manifest)));
}

}  // namespace

uint64_t hash_of_scenario(const Scenario& scenario) {
  Scenario bare = scenario;
  bare.data.clear_directory();
  for (run::Role& role : *bare.data.mutable_role()) role.clear_directory();
  for (run::CheckerProgram& checker : *bare.data.mutable_checker()) checker.clear_directory();
  return hash_bytes(concealed_fields(to_text(bare))) | 1;
}

void note_origin(ScenarioOrigin& origin, const Scenario& scenario) {
  origin.hash = hash_of_scenario(scenario);
  origin.written = scenario.written;
}

bool is_recorded_from(const Reproducer& reproducer, const Scenario& scenario) {
  const uint64_t hash = hash_of_scenario(scenario);
  return hash == reproducer.origin.hash || hash == hash_of_scenario(reproducer.scenario);
}

Reproducer record(Runner& runner, const Scenario& scenario, uint64_t seed,
                  std::string_view revision, RunResult* result) {
  const RunResult recorded = runner.run(scenario, seed, {.log_choices = true});
  if (result != nullptr) *result = recorded;
  return recording_of(runner, scenario, recorded, revision);
}

RunResult replay(Runner& runner, const Reproducer& reproducer, RunOptions options) {
  options.script = &reproducer.script;
  return runner.run(reproducer.scenario, reproducer.seed, options);
}

bool shows(const RunResult& result, const Reproducer& reproducer) {
  if (reproducer.check.empty()) return verdict_name(result) == reproducer.verdict;
  const Diagnosis* const found = diagnosis_of_recorded_check(result, reproducer);
  return found != nullptr && has_recorded_identity(*found, reproducer);
}

void note_result(Reproducer& reproducer, const RunResult& result, std::string_view revision) {
  reproducer.revision = std::string(revision);
  reproducer.trace_hash = result.trace_hash;
  reproducer.output.Clear();
  reproducer.verdict = std::string(verdict_name(result));
  reproducer.check = result.reason_check;
  reproducer.message = result.reason;
  reproducer.diagnosis = result.diagnosis;
  reproducer.is_renewed = false;
}

std::string to_text(const Reproducer& reproducer) { return text_with_head(reproducer, {}); }

std::string to_text(const Reproducer& reproducer, const std::string& path) {
  if (!subject_of(reproducer.scenario).is_users_code) return to_text(reproducer);
  Reproducer portable = reproducer;
  explore::Reproducer head;
  if (reproducer.bundle.empty()) {
    *head.mutable_folder() = start_paths_at_folder(portable, path);
  } else {
    head.set_bundle(way_from_file(path, reproducer.bundle));
  }
  return text_with_head(portable, std::move(head));
}

Reproducer parse_reproducer(std::string_view text, std::string_view place,
                            std::span<const ProtocolSpec> protocols) {
  explore::Reproducer read;
  FirstError error(place);
  TextParser parser(error);
  std::string rest = resolved_fields(text);
  const std::optional<std::string> scenario = take_block(rest, "scenario");
  if (!parser.ParseFromString(rest, &read)) {
    const std::string unclosed = unclosed_brace(text, place);
    throw ConfigError(unclosed.empty() ? error.text : unclosed);
  }
  if (!scenario) {
    throw ConfigError(fmt::format("{}: there is no scenario in it; is it a reproducer?", place));
  }
  Reproducer reproducer{
      .scenario = parse_stored_scenario(*scenario, read.scenario_name(),
                                        fmt::format("the scenario in {}", place), protocols),
      .seed = read.seed(),
      .script = read.script(),
      .about = read.about(),
      .revision = read.revision(),
      .trace_hash = hash_from(read.trace_hash(), place),
      .verdict = read.verdict(),
      .check = read.check(),
      .message = read.message(),
      .passes_without = read.passes_without(),
      .origin = read_origin(read.origin(), place),
      .output = read.output(),
      .manifest = read.manifest(),
      .is_edited = read.has_manifest() && read.manifest().text() != digest_of_run_in(text),
      .is_renewed = read.renewed()};
  if (subject_of(reproducer.scenario).is_users_code) {
    reproducer.diagnosis = read.has_diagnosis()
                               ? from_wire(read.diagnosis())
                               : read_stored_sentence(read.check(), read.message()).diagnosis;
    if (read.bundle().empty()) {
      start_paths_here(reproducer, read.has_folder() ? &read.folder() : nullptr,
                       std::string(place));
    } else {
      reproducer.bundle = std::filesystem::path(place).parent_path() / read.bundle();
    }
  }
  fill_absent_limits(reproducer.scenario);
  if (!read.mutant().empty()) set_mutant(reproducer.scenario, read.mutant());
  if (read.clients_only()) keep_client_checks(reproducer.scenario);
  try {
    validate(reproducer.script, NodeNames(reproducer.scenario));
    prolonged_end_of(reproducer.script);
    validate_requests(reproducer);
    validate_absent_components(reproducer.script, reproducer.scenario);
    validate_branches(reproducer.script, reproducer.scenario);
  } catch (const ConfigError& wrong) {
    throw ConfigError(fmt::format("{}: {}", place, wrong.what()));
  }
  return reproducer;
}

bool looks_like_reproducer(std::string_view text) {
  if (text.starts_with(kTraceMagic)) return false;
  return text.starts_with(kFirstLine.substr(0, 14)) ||
         text.find("script {") != std::string_view::npos;
}

}  // namespace seedbed
