// Atomic work across three services. The checks read the actions of the services:
//
//   commit   run {txn} -> {committed}, over the participants p1, p2 and p3
//   saga     order {order} -> {completed}, over the steps stock, payment and shipping
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "protocols/maelstrom/services/effects.h"
#include "protocols/maelstrom/services/participants.h"
#include "protocols/maelstrom/workloads/kind.h"

namespace seedbed::maelstrom {
namespace {

// The actions of the services for one transaction or order.
struct Work {
  std::vector<const Effect*> effects;

  // The first action `what` by `service`, or by any service if that is empty. Null if there is
  // none.
  const Effect* find(std::string_view what, std::string_view service = {}) const {
    for (const Effect* one : effects) {
      if (one->what == what && (service.empty() || one->service == service)) return one;
    }
    return nullptr;
  }
  // The facts of all actions, with `first` in front.
  std::vector<Fact> story(const Fact& first) const {
    std::vector<Fact> facts{first};
    for (const Effect* one : effects) {
      if (one->fact.event != first.event) facts.push_back(one->fact);
    }
    return facts;
  }
};

std::map<std::string, Work> works_of(const Observed& run, Judge& judge) {
  std::map<std::string, Work> works;
  for (const Effect& one : run.effects()) works[one.subject].effects.push_back(&one);
  judge.evaluated(works.size());
  return works;
}

bool came_before(const Effect* one, const Effect& other) {
  return one != nullptr && one->fact.event < other.fact.event;
}

// Adds an outage near the first fact, because a crash is the usual cause of unfinished work.
std::vector<Fact> with_next_outage(const Observed& run, std::vector<Fact> facts) {
  const Time time = facts.front().time;
  for (const Outage& outage : run.outages()) {
    if (outage.end < time || outage.begin.time > time + 1s) continue;
    facts.push_back(outage.begin);
    break;
  }
  return facts;
}

struct Coordination {
  const char* request;
  const char* subject;
  const char* outcome;
  std::array<const char*, 3> services;
  std::string_view success;   // the effect that each service must have
  std::string_view reversal;  // the effect that no service may have

  bool succeeded(const Work& work) const {
    return work.find(reversal) == nullptr &&
           std::all_of(services.begin(), services.end(),
                       [&](const char* service) { return work.find(success, service) != nullptr; });
  }
};
constexpr Coordination kTwoPhases{
    "run", "txn", "committed", {"p1", "p2", "p3"}, effect::kCommits, effect::kAborts};
constexpr Coordination kSaga{"order",       "order",
                             "completed",   {"stock", "payment", "shipping"},
                             effect::kDoes, effect::kUndoes};

template <const Coordination& kWhat>
struct Coordinated {
  static Operation draw(Draw& draw) {
    return {.function = "begin",
            .key = draw.unique_text(fmt::format("{}{}", kWhat.subject[0], draw.unique()))};
  }

  static Response ask(Session& session, const Operation& operation) {
    const bool succeeded =
        session.call(kWhat.request, {{kWhat.subject, operation.key}})[kWhat.outcome];
    return Response::found(succeeded ? kWhat.outcome : "aborted");
  }

  static void answer_is_true(const Observed& run, Judge& judge) {
    if (!run.completed()) return;
    auto works = works_of(run, judge);
    for (const Call* call : run.acknowledged(kWhat.request)) {
      const std::string name = call->request[kWhat.subject];
      const bool said = call->reply[kWhat.outcome];
      if (said == kWhat.succeeded(works[name])) continue;
      return judge.find(
          {fmt::format("{} told its client that {} is {}{}, and in the end it is{}", call->server,
                       name, said ? "" : "not ", kWhat.outcome, said ? " not" : ""),
           works[name].story(call->answered), "the client is told the real outcome of " + name});
    }
  }

  static void gets_work_done(const Observed& run, Judge& judge) {
    auto works = works_of(run, judge);
    std::vector<const Call*> needless = run.acknowledged(kWhat.request);
    std::erase_if(needless, [&](const Call* call) {
      return call->reply[kWhat.outcome] == true ||
             works[call->request[kWhat.subject]].find(effect::kRefuses) != nullptr;
    });
    const uint64_t most = judge.planned_operations() / 2;
    if (needless.size() <= most) return;
    judge.find({fmt::format("{} gave up {} times though no service had refused",
                            needless.back()->server, needless.size()),
                {needless[most]->answered},
                fmt::format("at most {} times: half of the scenario's operations", most)});
  }

  static Kind kind(Kind kind, void (*serve)(Endpoint& service)) {
    kind.draw = draw;
    kind.ask = ask;
    kind.checks.push_back(check(
        "AnswerIsTrue", "a client is told the outcome that the services reach", answer_is_true));
    kind.checks.push_back(
        check("GetsWorkDone", "most work that no service refuses succeeds", gets_work_done));
    kind.services.clear();
    for (const char* service : kWhat.services) kind.services.emplace_back(service, serve);
    return kind;
  }
};

void commit_needs_all_votes(const Observed& run, Judge& judge) {
  for (const auto& [txn, work] : works_of(run, judge)) {
    const Effect* commit = work.find(effect::kCommits);
    for (const char* participant : kTwoPhases.services) {
      if (commit == nullptr || came_before(work.find(effect::kPrepares, participant), *commit))
        continue;
      return judge.find({fmt::format("{} was told to commit {}, for which {} had not voted yes",
                                     commit->service, txn, participant),
                         work.story(commit->fact),
                         txn + " commits only after a yes from all three"});
    }
  }
}

void one_decision(const Observed& run, Judge& judge) {
  for (const auto& [txn, work] : works_of(run, judge)) {
    const Effect* commit = work.find(effect::kCommits);
    const Effect* abort = work.find(effect::kAborts);
    if (commit == nullptr || abort == nullptr) continue;
    return judge.find({fmt::format("{} was told to commit {}, and {} to abort it", commit->service,
                                   txn, abort->service),
                       {commit->fact, abort->fact},
                       "a single, final decision on " + txn});
  }
}

void nobody_in_doubt(const Observed& run, Judge& judge) {
  if (!run.completed()) return;
  for (const auto& [txn, work] : works_of(run, judge)) {
    for (const char* participant : kTwoPhases.services) {
      const Effect* vote = work.find(effect::kPrepares, participant);
      if (vote == nullptr || work.find(effect::kCommits, participant) != nullptr ||
          work.find(effect::kAborts, participant) != nullptr)
        continue;
      return judge.find(
          {fmt::format("{} voted yes on {}, and is never told the decision", participant, txn),
           with_next_outage(run, work.story(vote->fact)),
           fmt::format("{} is told to commit or abort {}: until then it holds its locks",
                       participant, txn)});
    }
  }
}

void steps_in_order(const Observed& run, Judge& judge) {
  for (const auto& [order, work] : works_of(run, judge)) {
    for (size_t i = 1; i < kSaga.services.size(); ++i) {
      const char* earlier = kSaga.services[i - 1];
      const Effect* step = work.find(effect::kDoes, kSaga.services[i]);
      if (step == nullptr) continue;
      if (!came_before(work.find(effect::kDoes, earlier), *step)) {
        return judge.find(
            {fmt::format("{} did its step of {} though {} had not", step->service, order, earlier),
             work.story(step->fact),
             "stock, payment, shipping: each step of " + order + " after the one before"});
      }
      const Effect* undone = work.find(effect::kUndoes, step->service);
      const Effect* too_early = work.find(effect::kUndoes, earlier);
      if (undone == nullptr || !came_before(too_early, *undone)) continue;
      return judge.find(
          {fmt::format("{} undid its step of {} before {} had", earlier, order, step->service),
           work.story(too_early->fact),
           "the steps of " + order + " are undone from the last to the first"});
    }
  }
}

void all_or_nothing(const Observed& run, Judge& judge) {
  if (!run.completed()) return;
  for (const auto& [order, work] : works_of(run, judge)) {
    if (kSaga.succeeded(work)) continue;
    for (const char* service : kSaga.services) {
      const Effect* step = work.find(effect::kDoes, service);
      if (step == nullptr || work.find(effect::kUndoes, service) != nullptr) continue;
      return judge.find(
          {fmt::format("{} is left half done: the step of {} is in effect, and others are not",
                       order, service),
           with_next_outage(run, work.story(step->fact)),
           "all three steps of " + order + " are in effect, or none"});
    }
  }
}

}  // namespace

Kind commit_kind() {
  return Coordinated<kTwoPhases>::kind(
      {.name = "commit",
       .meaning = "a coordinator of two-phase commit, with three participants",
       .replies = {{"run", R"({"committed": true})"}},
       .checks = {check("CommitNeedsAllVotes",
                        "a transaction commits only if all participants voted yes",
                        commit_needs_all_votes),
                  check("OneDecision", "no transaction is both committed and aborted",
                        one_decision),
                  check("NobodyInDoubt", "every participant that voted yes learns the decision",
                        nobody_in_doubt)}},
      serve_participant);
}

Kind saga_kind() {
  return Coordinated<kSaga>::kind(
      {.name = "saga",
       .meaning = "an orchestrator of orders, over three services",
       .replies = {{"order", R"({"completed": true})"}},
       .checks = {check("StepsInOrder", "steps are done in their order, and undone in reverse",
                        steps_in_order),
                  check("AllOrNothing", "in the end all steps of an order are in effect, or none",
                        all_or_nothing)}},
      serve_saga_step);
}

}  // namespace seedbed::maelstrom
