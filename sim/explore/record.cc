#include "sim/explore/record.h"

#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/run/plan/clients_only.h"
#include "sim/run/plan/subject.h"
#include "sim/run/recheck.h"
#include "sim/run/simulation.h"
#include "sim/trace/recorder.h"
#include "sim/trace/trace.pb.h"

namespace seedbed {
namespace {

// Stops listening when the run is over: a world that is unwound may go on talking.
class UntilTheEnd final : public EventSink {
 public:
  explicit UntilTheEnd(Recorder& recorder) : recorder_(recorder) {}
  EventKinds interests() const override { return recorder_.interests(); }
  void on_event(const TraceEvent& event) override {
    if (ended_) return;
    recorder_.on_event(event);
    ended_ = event.kind == EventKind::kEnd;
  }

 private:
  Recorder& recorder_;
  bool ended_ = false;
};

trace::Header header_of(const Scenario& resolved, uint64_t seed, const Provenance& provenance) {
  trace::Header header;
  header.set_revision(provenance.revision);
  header.set_scenario_name(resolved.name);
  header.set_scenario(to_text(resolved));
  header.set_seed(seed);
  if (!resolved.mutant.empty()) header.add_mutants(resolved.mutant);
  header.set_protocol(resolved.protocol->name);
  const std::vector<std::string> names = node_names(resolved);
  for (size_t i = 1; i < names.size(); ++i) header.add_nodes(names[i]);
  for (const auto& [name, text] : provenance.notes) {
    trace::Note& note = *header.add_notes();
    note.set_name(name);
    note.set_text(text);
  }
  return header;
}

}  // namespace

RunResult record_run(Runner& runner, const Scenario& scenario, uint64_t seed,
                     const Provenance& provenance,
                     const std::function<void(std::string_view bytes)>& write, RunOptions options) {
  Provenance noted = provenance;
  if (options.script != nullptr) {
    noted.notes.emplace_back(kScriptNote, options.script->SerializeAsString());
  }
  if (is_clients_only(scenario)) noted.notes.emplace_back(kClientsOnlyNote, "");
  Recorder recorder(header_of(resolve(scenario, seed), seed, noted), write);
  UntilTheEnd until_the_end(recorder);
  options.watchers.push_back(&until_the_end);
  RunResult result = runner.run(scenario, seed, options);
  const ProgramOutput output = output_of_run(scenario, result);
  trace::OutputDigest digest;
  if (output != nullptr) digest = digest_of(*output, result, /*max_checksums=*/SIZE_MAX);
  std::optional<trace::Manifest> manifest;
  if (provenance.has_manifest && subject_of(scenario).is_users_code)
    manifest = manifest_of_run(scenario, result);
  recorder.finish(verdict_name(result), {.light = result.trace_hash,
                                         .output = output != nullptr ? &digest : nullptr,
                                         .manifest = manifest ? &*manifest : nullptr});
  return result;
}

}  // namespace seedbed
