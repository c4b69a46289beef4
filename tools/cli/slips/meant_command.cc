// A command is repaired in three steps: its verb, then its options, then its other arguments. The
// parser's own tables say which options exist and which take a value, and the files say what an
// argument names.
#include "tools/cli/slips/meant_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>
#include <string_view>
#include <tuple>

#include "sim/core/strings.h"
#include "sim/driver/files/reproducer_files.h"
#include "sim/fault/catalogue.h"
#include "sim/run/assignment.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/script.h"
#include "sim/run/suggest.h"
#include "sim/run/synonyms.h"
#include "tools/cli/catalogue.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/completion.h"
#include "tools/cli/slips/argument_kinds.h"

namespace seedbed {
namespace {

using Words = std::vector<std::string>;

// "servers" or "workload.operations", if a scenario has a field of about that name; else empty.
std::string scenario_field_for(std::string name) {
  std::ranges::replace(name, '-', '_');
  const Words paths = field_paths(*run::Scenario::descriptor());
  const std::string path = nearest(name, paths);
  return path == name || path.ends_with('.' + name) || path == synonym_among(name, paths) ? path
                                                                                          : "";
}

class CommandRepair {
 public:
  CommandRepair(const CLI::App& app, const Context& context) : app_(app), context_(context) {}

  std::optional<MeantCommand> repair(Words words) {
    has_changed_ = words.size() > 1 && words.front() == context_.program.name;
    if (has_changed_) words.erase(words.begin());
    if (!repair_verb(words)) return std::nullopt;
    read_arguments(words);
    drop_filler_words();
    // "hunt python3 test.py" is repaired as "hunt test.py" is.
    if (operands_.size() > 1 && verb_.front() != "exec" && operands_[0].starts_with("python") &&
        operands_[1].ends_with(".py"))
      operands_.erase(operands_.begin());
    join_scenario_names();
    repair_paths();
    name_further_arguments();
    if (!operands_.empty()) redirect(what_is(operands_.front()));
    if (verb_.front() == "exec") name_interpreter();
    MeantCommand meant{verb_, reason_};
    for (const Words* part : {&operands_, &options_, &command_})
      meant.arguments.insert(meant.arguments.end(), part->begin(), part->end());
    return has_changed_ ? std::optional(meant) : std::nullopt;
  }

 private:
  ArgumentKind what_is(const std::string& word) const { return kind_of_argument(word, context_); }

  static const CLI::App* find_verb(const CLI::App& parent, const std::string& name) {
    const auto found =
        parent.get_subcommands([&](const CLI::App* verb) { return verb->get_name() == name; });
    return found.empty() ? nullptr : found.front();
  }

  const CLI::App* parser() const {
    const CLI::App* verb = find_verb(app_, verb_.front());
    return verb != nullptr && verb_.size() > 1 ? find_verb(*verb, verb_.back()) : verb;
  }

  void change_verb(Words verb) {
    verb_ = std::move(verb);
    has_changed_ = true;
  }

  // The verb that takes `word` as its first argument; empty if there is none.
  std::string verb_for(const std::string& word) const {
    if (!synonym_among(word, verb_names(app_)).empty()) return "";
    if (const CLI::App* learn = find_verb(app_, "learn"); learn && find_verb(*learn, word))
      return "learn";
    if (std::ranges::count(catalogue_names(), word) > 0 ||
        !synonym_among(word, catalogue_names()).empty())
      return "list";
    switch (what_is(word)) {
      case ArgumentKind::kSystem:
      case ArgumentKind::kScenario: return "run";
      case ArgumentKind::kApplication: return "hunt";
      case ArgumentKind::kPlantedBug:
      case ArgumentKind::kReproducer:
      case ArgumentKind::kTrace: return "replay";
      case ArgumentKind::kHistory: return "check";
      case ArgumentKind::kProgram: return "run";  // which redirect() sends on
      default: return "";
    }
  }

  // Takes the verb off `words`. Returns false if none is meant.
  bool repair_verb(Words& words) {
    const Words verbs = verb_names(app_);
    const auto typed = std::ranges::find_first_of(words, verbs);
    if (typed != words.end() && (typed == words.begin() || words.front() != "learn")) {
      has_changed_ |= typed != words.begin();  // it came after its options or its argument
      std::rotate(words.begin(), typed, typed + 1);
    } else if (const std::string verb = verb_for(words.front()); !verb.empty()) {
      words.insert(words.begin(), verb);
      has_changed_ = true;
    } else {
      words.front() = nearest(words.front().substr(std::min(words.front().find_first_not_of('-'),
                                                            words.front().size())),
                              verbs);
      has_changed_ = true;
    }
    verb_ = {words.front()};
    words.erase(words.begin());
    if (parser() == nullptr) return false;
    if (verb_.front() != "learn" || words.empty() || words.front().starts_with('-')) return true;
    const std::string step = nearest(words.front(), verb_names(*parser()));
    has_changed_ |= step != words.front();
    verb_.push_back(step.empty() ? "start" : step);
    if (!step.empty()) words.erase(words.begin());
    return true;
  }

  bool has_option(const std::string& name) const {
    return std::ranges::count(option_names(*parser()), name) > 0;
  }

  // The option of the present verb that `typed` stands for; empty if there is none.
  std::string meant_option(const std::string& typed) {
    if (has_option(typed)) return typed;
    has_changed_ = true;
    const std::string name = typed.substr(std::min(typed.find_first_not_of('-'), typed.size()));
    if (verb_.front() == "run" &&
        is_one_of(name, {"seeds", "time", "explorer", "workers", "fail-fast"}))
      change_verb({"hunt"});
    const Words known = option_names(*parser());
    if (has_option("--" + name)) return "--" + name;
    if (std::string synonym = synonym_among("--" + name, known); !synonym.empty()) return synonym;
    if (has_option("--set") && !scenario_field_for(name).empty()) return "";
    const auto longer = std::ranges::find_if(
        known, [&](const std::string& one) { return one.starts_with("--" + name); });
    return longer != known.end() ? *longer : nearest("--" + name, options_like(name, *parser()));
  }

  bool is_flag(const std::string& name) const {
    return has_option(name) && parser()->get_option(name)->get_items_expected_max() == 0;
  }

  // The option of the present verb that has `word` among its fixed values; empty if there is none.
  std::string option_with_value(const std::string& word) const {
    for (const std::string& option : option_names(*parser())) {
      if (option != "--format" && std::ranges::count(values_of(option, {}, context_), word) > 0)
        return option;
    }
    return "";
  }

  bool is_first_argument(const std::string& word) const {
    std::error_code ignored;
    return operands_.empty() &&
           (what_is(word) == ArgumentKind::kScenario || std::filesystem::exists(word, ignored));
  }

  // "--scenario raft/calm" names an argument, and "list --faults" is one.
  bool has_value_as_argument(const std::string& typed, const std::string& next) const {
    if (!typed.starts_with("--")) return false;
    if (verb_.front() == "list") return std::ranges::count(catalogue_names(), typed.substr(2)) > 0;
    return !next.empty() && has_argument_named(ascii_upper(typed.substr(2)));
  }

  bool has_argument_named(const std::string& name) const {
    const CLI::Option* const argument = parser()->get_option_no_throw(name);
    return argument != nullptr && argument->get_positional();
  }

  // For the value of an unknown option, as in "--file a.repro" and "--fault partition".
  bool takes_without_option(const std::string& word) {
    if (const FaultInfo* fault = find_fault(word);
        fault != nullptr && has_option("--set") && !fault->is_rate()) {
      options_.insert(
          options_.end(),
          {"--set",
           fmt::format("faults.dose[{0}]={{fault: \"{0}\" duration_ms {{ min: 500 max: 500 }}}}",
                       word)});
      return true;
    }
    if (!is_first_argument(word)) return false;
    operands_.push_back(word);
    return true;
  }

  // `option`, unless `word` is none of its values but one of another option.
  std::string option_for_value(const std::string& option, const std::string& word) {
    const Words values = values_of(option, {}, context_);
    const bool fits = !option.empty() && (values.empty() || std::ranges::count(values, word) > 0);
    std::string other = fits ? "" : option_with_value(word);
    // Of all values, only a number says too little about its option.
    if (other.empty() && option.empty() && what_is(word) != ArgumentKind::kNumber &&
        what_is(word) != ArgumentKind::kOther && !is_first_argument(word)) {
      const Words known = known_options_for(word);
      if (!known.empty()) other = known.front();
    }
    has_changed_ |= !other.empty();
    return other.empty() ? option : other;
  }

  void repair_value(std::string& option, std::string& value) {
    const std::pair typed(option, value);
    const size_t dash = value.find_first_of("-:");
    if (option == "--seeds" && dash > 0 && dash < value.size()) value.replace(dash, 1, "..");
    if (option == "--set" && has_option("--sweep") && value.find(',') < value.find_first_of("[{"))
      option = "--sweep";
    const Words values = values_of(option, {}, context_);
    const std::string synonym =
        std::ranges::count(values, value) == 0 ? synonym_among(value, values) : "";
    if (!synonym.empty()) value = synonym;
    has_changed_ |= typed != std::pair(option, value);
  }

  void read_arguments(const Words& words) {
    for (size_t i = 0; i < words.size(); ++i) {
      // "seed=3" means "--seed=3".
      const bool lacks_dashes = words[i].find('=') != std::string::npos &&
                                verb_.front() != "exec" &&
                                has_option("--" + words[i].substr(0, words[i].find('=')));
      has_changed_ |= lacks_dashes;
      const std::string word = (lacks_dashes ? "--" : "") + words[i];
      const bool has_next = i + 1 < words.size();
      if (word == "--")
        return command_.assign(words.begin() + static_cast<ptrdiff_t>(i), words.end());
      if (word.size() < 2 || !word.starts_with('-')) {
        operands_.push_back(word);
        continue;
      }
      const size_t equals = std::min(word.find('='), word.size());
      const auto value = [&] {
        return equals < word.size() ? word.substr(equals + 1) : words[++i];
      };
      const std::string typed = word.substr(0, equals);
      const std::string next = equals < word.size() ? word.substr(equals + 1)
                               : has_next           ? words[i + 1]
                                                    : "";
      // "--output json" means --json, and "--model linearizable" means --consistency linearizable.
      if (!has_option(typed) && is_flag("--" + next)) {
        options_.push_back("--" + value());
        has_changed_ = true;
        continue;
      }
      if (!has_option(typed) && has_value_as_argument(typed, next)) {
        operands_.push_back(verb_.front() == "list" ? typed.substr(2) : value());
        has_changed_ = true;
        continue;
      }
      const std::string option = option_for_value(meant_option(typed), next);
      if (option.empty() && takes_without_option(next)) {
        std::ignore = value();
        continue;
      }
      const std::string field =
          scenario_field_for(typed.substr(std::min(typed.find_first_not_of('-'), typed.size())));
      const bool has_value = has_next || equals < word.size();
      if (option.empty() && !field.empty() && has_value) {
        options_.insert(options_.end(), {"--set", field + '=' + value()});
        continue;
      }
      options_.push_back(option.empty() ? typed : option);
      if (option.empty() && what_is(next) == ArgumentKind::kNumber) options_.push_back(value());
      const CLI::Option* const known = parser()->get_option_no_throw(option);
      if (option.empty() || known == nullptr || known->get_items_expected_max() == 0 || !has_value)
        continue;
      options_.push_back(value());
      repair_value(options_.end()[-2], options_.back());
      if (option == "--set" && options_.back().find('=') == std::string::npos &&
          i + 1 < words.size() && !words[i + 1].starts_with('-')) {
        options_.back() += '=' + words[++i];
        has_changed_ = true;
      }
    }
  }

  // "raft partitions" means "raft/partitions".
  void join_scenario_names() {
    if (is_one_of(verb_.front(), {"list", "learn", "init", "exec"})) return;
    for (size_t i = 0; i < operands_.size(); ++i) {
      if (what_is(operands_[i]) == ArgumentKind::kSystem && i + 1 < operands_.size() &&
          what_is(operands_[i] + '/' + operands_[i + 1]) == ArgumentKind::kScenario) {
        operands_[i] += '/' + operands_[i + 1];
        operands_.erase(operands_.begin() + static_cast<ptrdiff_t>(i) + 1);
        has_changed_ = true;
      }
    }
  }

  // An argument that names nothing may be a misspelt path.
  void repair_paths() {
    if (is_one_of(verb_.front(), {"list", "learn", "init", "exec"}) || operands_.empty()) return;
    const std::string file =
        what_is(operands_.front()) == ArgumentKind::kOther ? nearest_file(operands_.front()) : "";
    if (file.empty()) return;
    operands_.front() = file;
    has_changed_ = true;
  }

  void name_interpreter() {
    Words& words = command_.empty() ? operands_ : command_;
    const auto program = words.begin() + (command_.empty() ? 0 : 1);
    if (program >= words.end() || what_is(*program) != ArgumentKind::kProgram) return;
    const std::string interpreter = interpreter_of(*program);
    if (interpreter.empty() && program->find('/') != std::string::npos) return;
    if (interpreter.empty()) {
      program->insert(0, "./");
    } else {
      words.insert(program, interpreter);
    }
    has_changed_ = true;
  }

  // The options that may take `word`, the most likely one first.
  Words options_for(const std::string& word) const {
    if (std::string option = option_with_value(word); !option.empty()) return {option};
    switch (what_is(word)) {
      case ArgumentKind::kNumber: return {"--seeds", "--seed"};
      case ArgumentKind::kDuration: return {"--at", "--time", "--from"};
      case ArgumentKind::kSetting: return {"--set"};
      case ArgumentKind::kNode: return {"--node"};
      case ArgumentKind::kPlantedBug: return {"--mutant"};
      case ArgumentKind::kProgram: return {"--command"};
      case ArgumentKind::kScenario:
      case ArgumentKind::kApplication: return {};
      default: break;
    }
    const std::string suffix = std::filesystem::path(word).extension().string();
    if (suffix.empty()) return {"--key", "--dir", "--out"};
    if (suffix == kReproducerSuffix) return {"--out", "--record"};
    return {"--" + suffix.substr(suffix.ends_with("trace") ? suffix.size() - 5 : 1), "--out"};
  }

  Words known_options_for(const std::string& word) const {
    Words options = options_for(word);
    std::erase_if(options,
                  [&](const std::string& one) { return !has_option(one) || is_flag(one); });
    return options;
  }

  // Words of a sentence, and those of `docker compose`, name nothing.
  void drop_filler_words() {
    const auto is_filler = [&](const std::string& word) {
      std::error_code ignored;
      return is_one_of(word, {"vs", "versus", "and", "with", "on", "for", "to", "at", "up", "seed",
                              "scenario"}) &&
             !std::filesystem::exists(word, ignored);
    };
    if (is_one_of(verb_.front(), {"list", "learn", "init", "exec"})) return;
    if (verb_.front() == "compose" && std::ranges::count(operands_, "up") > 0) change_verb({"run"});
    has_changed_ |= std::erase_if(operands_, is_filler) > 0;
  }

  // Gives each argument for which the verb has no place the option that takes such a value.
  void name_further_arguments() {
    if (verb_.front() == "exec") return;
    for (size_t i = 0; i < operands_.size();) {
      const std::string& word = operands_[i];
      const bool is_choice = verb_.front() == "init" && !option_with_value(word).empty();
      const Words options = i > 0 || is_choice ? known_options_for(word) : Words();
      const bool is_for_run = i > 0 && what_is(word) == ArgumentKind::kNumber &&
                              what_is(operands_.front()) == ArgumentKind::kScenario;
      if (options.empty() && !is_for_run) {
        ++i;
        continue;
      }
      options_.insert(options_.end(), {options.empty() ? "--seed" : options.front(), word});
      if (has_option("--to") && word.ends_with(".edn") && std::ranges::count(options_, "--to") == 0)
        options_.insert(options_.end(), {"--to", "jepsen-edn"});
      operands_.erase(operands_.begin() + static_cast<ptrdiff_t>(i));
      has_changed_ = true;
    }
  }

  void send_to(const std::string& verb, std::string_view what, const Words& options = {}) {
    reason_ =
        fmt::format("'{}' is {}, which `{}` does not take", operands_.front(), what, verb_.front());
    change_verb({verb});
    // Only the options that the other verb knows stay, with their values.
    bool stays = true;
    std::set<std::string> seen;
    std::erase_if(options_, [&](const std::string& word) {
      if (word.starts_with("--"))
        stays = parser() != nullptr && has_option(word) &&
                (word == "--set" || seen.insert(word).second);
      return !stays;
    });
    options_.insert(options_.end(), options.begin(), options.end());
  }

  // Chooses another verb if the first argument is of a kind that this one cannot take.
  void redirect(ArgumentKind first) {
    const std::string verb = verb_.front();
    const bool wants_scenario = is_one_of(verb, {"run", "hunt", "test"});
    const bool wants_reproducer = is_one_of(verb, {"replay", "shrink", "pack", "regress"});
    const bool wants_trace =
        is_one_of(verb, {"show", "state", "diff", "analyze", "export", "check"});
    const bool is_scenario =
        first == ArgumentKind::kScenario || first == ArgumentKind::kApplication;
    if (is_scenario && verb == "replay" && std::ranges::count(options_, "--seed") > 0) {
      send_to("run", "a scenario");
    } else if (is_scenario && (wants_reproducer || wants_trace)) {
      send_to("run", "a scenario",
              wants_trace ? Words{"--trace", "run.seedtrace"} : Words{"--record", "run.repro"});
    } else if (first == ArgumentKind::kNumber &&
               (wants_scenario || wants_reproducer || wants_trace)) {
      send_to("run", "a seed", {"--seed", operands_.front()});
      reason_ = fmt::format("'{}' is a seed, which repeats a run only together with its scenario",
                            operands_.front());
      operands_.erase(operands_.begin());
      if (operands_.empty()) operands_ = {"SCENARIO"};
    } else if (first == ArgumentKind::kHistory &&
               (wants_scenario || wants_reproducer || verb == "explain")) {
      send_to("check", "a history");
    } else if (wants_scenario &&
               (first == ArgumentKind::kReproducer || first == ArgumentKind::kTrace)) {
      send_to("replay", first == ArgumentKind::kTrace ? "a trace" : "a reproducer");
    } else if (wants_scenario && first == ArgumentKind::kPlantedBug) {
      send_to("replay", "a planted bug");
    } else if (is_one_of(verb, {"check", "analyze"}) &&
               (first == ArgumentKind::kReproducer || first == ArgumentKind::kPlantedBug)) {
      send_to("replay", "a reproducer", {"--trace", "run.seedtrace"});
    } else if (wants_scenario && first == ArgumentKind::kProgram &&
               find_verb(app_, "exec") != nullptr) {
      send_to("exec", "a program");
      if (verb == "hunt" && options_.empty()) options_ = {"--seeds", "100"};
      command_ = std::exchange(operands_, {});
      command_.insert(command_.begin(), "--");
    }
  }

  const CLI::App& app_;
  const Context& context_;
  Words verb_;  // two words for `learn`
  Words operands_;
  Words options_;  // with their values
  Words command_;  // from "--" on
  std::string reason_;
  bool has_changed_ = false;
};

// The lines of the verb's examples that call it.
Words examples_of(const CLI::App& verb) {
  const std::string parent = verb.get_parent()->get_name();
  const std::string begin =
      fmt::format("  seedbed {}{}", parent == "learn" ? "learn " : "", verb.get_name());
  Words examples;
  std::istringstream lines(verb.get_footer());
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with(begin)) examples.push_back(line.substr(line.find(' ', 2)));
  }
  return examples;
}

}  // namespace

std::vector<std::string> options_like(std::string_view name, const CLI::App& verb) {
  name.remove_prefix(std::min(name.find_first_not_of('-'), name.size()));
  Words options = option_names(verb);
  std::erase_if(options,
                [&](const std::string& one) { return !name.starts_with(one.substr(2, 1)); });
  return options;
}

std::string nearest_example(const std::vector<std::string>& typed, const CLI::App& verb) {
  const Words examples = examples_of(verb);
  const auto shared_words = [&](const std::string& example) {
    return std::ranges::count_if(typed, [&](const std::string& word) {
      return (example + ' ').find(' ' + word + ' ') != std::string::npos;
    });
  };
  return examples.empty() ? "" : *std::ranges::max_element(examples, {}, shared_words);
}

std::optional<MeantCommand> meant_command(const std::vector<std::string>& typed,
                                          const CLI::App& app, const Context& context) {
  if (typed.empty()) return std::nullopt;
  return CommandRepair(app, context).repair(typed);
}

}  // namespace seedbed
