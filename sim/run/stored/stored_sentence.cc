#include "sim/run/stored/stored_sentence.h"

#include <algorithm>
#include <array>
#include <utility>

namespace seedbed {
namespace {

constexpr std::array kChecksOfBreakdowns{"ProgramRuns", "SpeaksProtocol", "CheckerRuns",
                                         "Succeeds",    "NoDeadlock",     "WithinLimits"};

// The first row whose words a sentence has gives its cause.
constexpr std::pair<std::string_view, Cause> kWordsOfCauses[] = {
    {"hung for ", Cause::kHang},
    {" MiB of memory", Cause::kMemory},
    {"Seedbed does not support ", Cause::kRefusedCall},
    {"got too little processor time", Cause::kStarved},
    {"is deadlocked: ", Cause::kDeadlock},
    {"panicked: it ", Cause::kPanic},
    {"never got ready", Cause::kLateSetup},
    {"never answered ", Cause::kSilence},
    {"did not end within ", Cause::kTimeLimit},
    {" did not end", Cause::kLateSetup},
    {"printed more than ", Cause::kFlood},
    {"recorded more than ", Cause::kFlood},
    {"sent more than ", Cause::kFlood},
    {"exited with status ", Cause::kExit},
    {"was killed by signal ", Cause::kExit}};

// Removes the first `mark` and all that follows from `sentence`, and returns what follows.
std::string_view split_off(std::string_view& sentence, std::string_view mark) {
  const size_t at = sentence.find(mark);
  if (at == std::string_view::npos) return {};
  const std::string_view rest = sentence.substr(at + mark.size());
  sentence = sentence.substr(0, at);
  return rest;
}

StoredSentence read_stored_breakdown(std::string_view check, std::string_view sentence) {
  std::string_view lines = split_off(sentence, "; its last lines: ");
  if (lines.empty()) lines = split_off(sentence, "; its stderr: ");
  Diagnosis diagnosis{.cause = check == "SpeaksProtocol" ? Cause::kBadOutput : Cause::kError};
  while (!lines.empty()) {
    const std::string_view rest = split_off(lines, " | ");
    diagnosis.output.append(lines).append(rest.empty() ? "" : "\n");
    lines = rest;
  }
  std::string own_words;  // without the commands, which stand between backquotes
  bool is_quoted = false;
  for (const char c : sentence) {
    is_quoted ^= c == '`';
    if (!is_quoted) own_words += c;
  }
  const auto* const row = std::ranges::find_if(kWordsOfCauses, [&](const auto& words) {
    return own_words.find(words.first) != std::string::npos;
  });
  if (row != std::end(kWordsOfCauses)) diagnosis.cause = row->second;
  return {std::move(diagnosis), std::string(sentence)};
}

// "c2 (customer) found it false at bank.py:27: DETAILS", or a checker's "MESSAGE (at check.py:9)".
Diagnosis read_stored_assertion(std::string_view sentence) {
  for (const auto& [verb, cause] : {std::pair(" found it false", Cause::kAssertion),
                                    std::pair(" reached it", Cause::kUnreachable)}) {
    std::string_view node = sentence;
    std::string_view place = split_off(node, verb);
    if (node == sentence) continue;
    std::string_view role = split_off(node, " (");
    if (node.find(' ') != std::string_view::npos) continue;
    split_off(role, ")");
    const std::string_view details = split_off(place, ": ");
    return {cause, std::string(role), std::string(split_off(place, " at ")), std::string(details)};
  }
  const size_t at = sentence.ends_with(')') ? sentence.rfind(" (at ") : std::string_view::npos;
  if (at == std::string_view::npos) return {};
  std::string_view end = sentence.substr(at, sentence.size() - at - 1);
  return {.place = std::string(split_off(end, " (at "))};
}

}  // namespace

StoredSentence read_stored_sentence(std::string_view check, std::string_view sentence) {
  if (std::ranges::count(kChecksOfBreakdowns, check) > 0)
    return read_stored_breakdown(check, sentence);
  return {read_stored_assertion(sentence), std::string(sentence)};
}

std::string process_end_in(std::string_view phrase) {
  for (const auto& [words, kind] : {std::pair("exited with status ", "status "),
                                    std::pair("was killed by signal ", "signal ")}) {
    const std::string_view rest = split_off(phrase, words);
    if (!rest.empty())
      return kind + std::string(rest.substr(0, rest.find_first_not_of("0123456789")));
  }
  return "";
}

bool was_taken_as_routine(std::string_view call, std::string_view command,
                          std::string_view output) {
  std::string_view program = command.substr(0, command.find(' '));
  program.remove_prefix(program.rfind('/') + 1);
  const bool is_node_js = program == "node" || program == "nodejs" || program.ends_with(".js") ||
                          output.find("Node.js v") != std::string_view::npos;
  return call == "socket(AF_INET6)" || (is_node_js && call == "io_uring_setup");
}

}  // namespace seedbed
