// The grader of the static site, behind one function that worker.mjs calls. Each request has the
// `name` of an exercise of the course, and these texts of files: `exercise`, followed by that of
// common.textproto; `language`; and `scenarios`, by the names of the parts.
//
//   describe   {skeleton} -> the title, the parts, and the files of a learner's folder
//   mark       {part, revision} -> a `Mark` of web/src/exercise/grader.ts
#include <google/protobuf/text_format.h>

#include <string>

#include "protocols/maelstrom/spec.h"
#include "sim/explore/record.h"
#include "sim/learn/part_runs.h"
#include "sim/learn/starter_files.h"
#include "sim/play/answers.h"
#include "sim/play/request_fields.h"
#include "sim/report/page/run_page.h"
#include "sim/report/run_input.h"
#include "tools/wasm/grader/imports.h"

namespace seedbed::learn {
namespace {

using play::Json;
using play::text_field;

template <class Message>
Message message_in(const Json& request, const char* name) {
  Message message;
  if (!google::protobuf::TextFormat::ParseFromString(text_field(request, name), &message))
    throw ConfigError(std::string("The file of the ") + name + " is damaged.");
  return message;
}

std::string file_of(const Part& part) { return "scenarios/" + part.name() + ".textproto"; }

std::string scenario_text(const Json& request, const Part& part) {
  return text_field(play::field(request, "scenarios"), part.name().c_str());
}

// Null if the exercise has no requests that a program would serve.
std::string describe(const Json& request) {
  const auto exercise = message_in<Exercise>(request, "exercise");
  const auto language = message_in<Language>(request, "language");
  if (exercise.request().empty()) return "null";
  Submission submission;
  submission.set_exercise(text_field(request, "name"));
  submission.set_language("python");
  std::string submission_text;
  CHECK(google::protobuf::TextFormat::PrintToString(submission, &submission_text));
  Json files{{"learn.textproto", submission_text},
             {language.source(), filled_skeleton(text_field(request, "skeleton"), exercise)}};
  Json parts = Json::array();
  for (const Part& part : exercise.part()) {
    parts.push_back({{"name", part.name()}, {"points", part.points()}, {"seeds", part.seeds()}});
    files[file_of(part)] = with_learners_command(scenario_text(request, part), language);
  }
  return play::json_text({{"title", exercise.title()},
                          {"place", exercise.place()},
                          {"source", language.source()},
                          {"parts", parts},
                          {"files", files}});
}

// The data of the page that --html writes.
PageJson page_of(const ShownRun& shown, const std::string& revision) {
  const Reproducer& reproducer = shown.reproducer();
  Runner runner;
  std::string trace;
  const RunResult result =
      record_run(runner, reproducer.scenario, reproducer.seed, {.revision = revision},
                 [&](std::string_view bytes) { trace += bytes; }, {.script = &reproducer.script});
  if (result.trace_hash != shown.input().result.trace_hash) return nullptr;
  TraceReader reader(trace, "the trace of the run");
  return run_page(shown.input(), reader);
}

std::string mark_part(const Json& request) {
  static const ProtocolSpec kProtocol = maelstrom::spec();
  const auto exercise = message_in<Exercise>(request, "exercise");
  const auto part = std::ranges::find(exercise.part(), text_field(request, "part"),
                                      [](const Part& one) { return one.name(); });
  if (part == exercise.part().end()) throw ConfigError("The exercise has no such part.");
  Scenario scenario = scenario_of_part(exercise, scenario_text(request, *part),
                                       text_field(request, "name") + "/" + part->name(),
                                       file_of(*part), {&kProtocol, 1});
  run_learners_program(scenario, message_in<Language>(request, "language"), ".");
  const std::string revision = text_field(request, "revision");
  Json run;
  const Grader grader{
      .revision = revision,
      .on_progress = [](uint64_t seeds) { seedbed_note_progress(static_cast<int>(seeds)); },
      .on_explained = [&](const ShownRun& shown) { run = page_of(shown, revision); }};
  Mark mark =
      mark_runs(scenario, *part, {.explain_in_lines = kLinesToExplain, .record = true}, grader);
  assign_to_part(mark, *part, exercise);
  const Mistake* const mistake = mistake_behind(mark, exercise);
  return play::json_text({{"passed", mark.passed()},
                          {"is_error", mark.is_error()},
                          {"check", mark.check()},
                          {"message", mark.message()},
                          {"seed", mark.seed()},
                          {"explanation", mark.explanation()},
                          {"reproducer", mark.reproducer()},
                          {"mistake", mark.mistake()},
                          {"hints", mistake == nullptr ? Json::array() : Json(mistake->hint())},
                          {"run", run}});
}

}  // namespace
}  // namespace seedbed::learn

// As in simulator.cc.
extern "C" const char* seedbed_answer(const char* name, const char* body) {
  using namespace seedbed;
  static std::string text;
  play::Answer answer;
  try {
    const auto work = std::string_view(name) == "mark" ? learn::mark_part : learn::describe;
    answer = play::answer_with([&] { return work(play::parse_request(body)); });
  } catch (const std::exception& error) {
    answer = play::refused(500, error.what());
  }
  text = std::to_string(answer.status) + answer.body;
  return text.c_str();
}
