// The simulator of the static site: one session of `play`, behind one function that worker.js
// calls. It adds these requests to those of sim/play/answers.h:
//
//   open         an `Opening` of web/src/play/requests.ts, with the texts of its files -> the title
//   catalogue    {puzzles: TEXT} -> the protocols and the puzzles, for the start page
//   describe     {name, text} -> the protocol and the description of that scenario
//   tour         {tour: PLACE, tour_text} -> the title and the scenario of that tour
//   hash         {name, text, seed} -> the trace hash of that scenario's run
#include <fmt/format.h>

#include <charconv>
#include <memory>
#include <string>
#include <utility>

#include "protocols/registry.h"
#include "sim/play/answers.h"
#include "sim/play/puzzles.h"
#include "sim/play/request_fields.h"
#include "sim/play/tours.h"
#include "sim/run/plan/nodes.h"

namespace seedbed::play {
namespace {

// An address comes from anybody, and a tablet has little memory.
constexpr int64_t kMaxEvents = 500'000;
constexpr int64_t kMaxNodes = 40;

const std::vector<ProtocolSpec>& protocols() {
  static const std::vector<ProtocolSpec> kProtocols = all_protocols();
  return kProtocols;
}

Scenario scenario_in(const Json& request) {
  const std::string name = text_field(request, "name");
  return parse_scenario(text_field(request, "text"), name, name, protocols());
}

uint64_t seed_in(const Json& request) {
  const std::string text = text_field(request, "seed");
  uint64_t seed = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), seed);
  if (error != std::errc() || end != text.data() + text.size())
    throw ConfigError("The seed must be a whole number.");
  return seed;
}

Puzzles puzzles_in(const Json& request) {
  return parse_puzzles(text_field(request, "puzzles"), "puzzles.textproto");
}

void change(Scenario& scenario, const Json& request) {
  if (request.contains("mutant")) set_mutant(scenario, text_field(request, "mutant"));
  if (request.contains("set")) set_fields(scenario, texts_field(request, "set"));
  if (servers_of(scenario.data) + clients_of(scenario.data) > kMaxNodes)
    throw ConfigError(fmt::format("In a browser, a run can have {} nodes.", kMaxNodes));
}

TourFile tour_in(const Json& request) {
  return {text_field(request, "tour_text"), text_field(request, "tour")};
}

// The worker leaves out the text of a scenario that the site lacks.
TourLibrary library_in(const Json& request) {
  const auto scenario = [&request](const std::string& name) {
    if (!request.contains("text"))
      throw ConfigError(fmt::format("this site has no scenario '{}'", name));
    return parse_scenario(text_field(request, "text"), name, name, protocols());
  };
  return {.scenario = scenario, .puzzles = puzzles_in(request)};
}

Opening opening_of(Runner& runner, const Json& request) {
  const OpeningOptions options{.quiet_start = flag_field(request, "quiet_start"),
                               .max_events = kMaxEvents};
  if (request.contains("tour"))
    return open_tour(runner, tour_in(request), library_in(request), options);
  if (request.contains("puzzle")) {
    const Puzzles all = puzzles_in(request);
    const Puzzle puzzle = find_puzzle(all, text_field(request, "puzzle"), "the start page");
    return open_puzzle(runner, puzzle, all, scenario_in(request), options);
  }
  if (flag_field(request, "is_reproducer")) {
    Reproducer stored =
        parse_reproducer(text_field(request, "text"), text_field(request, "name"), protocols());
    change(stored.scenario, request);
    return open_reproducer(runner, stored, options);
  }
  Scenario scenario = scenario_in(request);
  change(scenario, request);
  return open_scenario(runner, scenario, seed_in(request), options);
}

std::string describe_scenario(const Json& request) {
  const Scenario scenario = scenario_in(request);
  return json_text(
      {{"protocol", scenario.protocol->name}, {"description", scenario.data.description()}});
}

std::string describe_tour(const Json& request) {
  const TourFile file = tour_in(request);
  return json_text({{"title", file.tour().title()}, {"scenario", file.tour().scenario()}});
}

std::string catalogue(const Json& request) {
  Json listed{{"protocols", Json::array()}, {"puzzles", Json::array()}};
  for (const ProtocolSpec& protocol : protocols()) {
    Json bugs = Json::array();
    for (const MutantSpec& mutant : protocol.mutants)
      bugs.push_back({{"name", mutant.name}, {"wrong", mutant.wrong}});
    listed["protocols"].push_back({{"name", protocol.name}, {"bugs", std::move(bugs)}});
  }
  const Puzzles puzzles = puzzles_in(request);
  for (const Puzzle& puzzle : puzzles.puzzle()) {
    listed["puzzles"].push_back({{"name", puzzle.name()},
                                 {"title", puzzle.title()},
                                 {"scenario", puzzle.scenario()},
                                 {"warm_up", puzzle.warm_up()}});
  }
  return json_text(listed);
}

class Simulator {
 public:
  Answer answer(std::string_view name, std::string_view body) {
    const auto with_request = [body](auto work) {
      return answer_with([&] { return work(parse_request(body)); });
    };
    if (name == "open") return with_request([this](const Json& request) { return open(request); });
    if (name == "hash") return with_request([this](const Json& request) { return hash(request); });
    if (name == "catalogue") return with_request(catalogue);
    if (name == "describe") return with_request(describe_scenario);
    if (name == "tour") return with_request(describe_tour);
    if (session_ == nullptr) return refused(409, "No run has been opened.");
    return answer_request(*session_, name, body);
  }

 private:
  std::string open(const Json& request) {
    session_ = std::make_unique<Session>(
        runner_, opening_of(runner_, request),
        Host{.revision = text_field(request, "revision"), .program = "seedbed"});
    return json_text(session_->title());
  }

  std::string hash(const Json& request) {
    return fmt::format("{:016x}", runner_.run(scenario_in(request), seed_in(request)).trace_hash);
  }

  Runner runner_;
  std::unique_ptr<Session> session_;
};

}  // namespace
}  // namespace seedbed::play

// Blocks. Returns the status in three digits, and then the body. That text lasts until the next
// call, which must not begin before this one has ended.
extern "C" const char* seedbed_answer(const char* name, const char* body) {
  static seedbed::play::Simulator simulator;
  static std::string text;
  seedbed::play::Answer answer;
  try {
    answer = simulator.answer(name, body);
  } catch (const std::bad_alloc&) {
    answer = seedbed::play::refused(500, "This run needs more memory than the page can have.");
  } catch (const std::exception& error) {
    answer = seedbed::play::refused(500, error.what());
  }
  text = std::to_string(answer.status) + answer.body;
  return text.c_str();
}
