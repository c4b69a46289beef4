// The rules of a job queue. The deliveries of each job are judged separately, and each audit is
// compared with the jobs that were unfinished from its invocation to its return.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/check/services/rules.h"
#include "sim/check/text.h"

namespace seedbed {
namespace {

// The operations that name one job. Only `failed_submission` has failed.
struct QueuedJob {
  std::string_view name;
  ServiceOperations submissions;
  ServiceOperations deliveries;
  ServiceOperations abandonments;
  const Entry* failed_submission = nullptr;
  const Entry* witness = nullptr;          // the first to return that shows the job in the queue
  const Entry* finished = nullptr;         // the first ok finish to return
  EventIndex finishing = kAfterAllEvents;  // the first invocation of a finish
  bool is_audited = false;                 // some audit has the job
};

class JobQueueRules {
 public:
  JobQueueRules(const EventTimes& times, WorkloadOutcome* outcome)
      : times_(times), outcome_(*outcome) {}

  void check(const ServiceOperations& operations) {
    for (const ServiceOperation* operation : operations) collect(*operation);
    for (auto& [name, job] : jobs_) {
      job.name = name;
      if (job.witness != nullptr) check_job(job);
    }
    check_audits();
  }

 private:
  void collect(const ServiceOperation& operation) {
    using enum ServiceFunction;
    if (operation.is_ok(kAudit)) audits_.push_back(&operation);
    for (const std::string& name : operation.jobs) {
      QueuedJob& job = jobs_[name];
      job.witness = first_to_return(job.witness, operation.entry);
      job.is_audited = true;
    }
    if (!operation.subject) return;
    QueuedJob& job = jobs_[*operation.subject];
    if (operation.failed()) {
      if (operation.function == kSubmit) job.failed_submission = operation.entry;
    } else if (operation.function == kFinish) {
      job.finishing = std::min(job.finishing, operation.entry->invoked);
      if (operation.entry->ok()) job.finished = first_to_return(job.finished, operation.entry);
    } else if (operation.function == kAbandon) {
      job.abandonments.push_back(&operation);
    } else {
      (operation.function == kSubmit ? job.submissions : job.deliveries).push_back(&operation);
      if (operation.entry->ok()) job.witness = first_to_return(job.witness, operation.entry);
    }
  }

  void check_job(const QueuedJob& job) {
    if (job.submissions.empty() || precedes(*job.witness, *job.submissions.front()->entry)) {
      return outcome_.add("phantom-job", {job.failed_submission, job.witness}, [&] {
        return fmt::format(
            "{} found the job {}, but {}", client_name(job.witness->client), in_quotes(job.name),
            job.failed_submission ? "its submission failed" : "nobody had submitted it");
      });
    }
    accepted_.emplace(job.witness->returned, &job);
    // A queue may keep a copy of the job for each submission.
    if (job.submissions.size() > 1 || job.deliveries.empty()) return;
    const Entry* last = job.deliveries.back()->entry;
    if (job.finished != nullptr && precedes(*job.finished, *last)) {
      outcome_.add("revived-job", {job.finished, last}, [&] {
        return fmt::format("{} got the job {} after {} had finished it", client_name(last->client),
                           in_quotes(job.name), client_name(job.finished->client));
      });
    }
    check_limits(job, *job.submissions.front());
    check_exclusion(job);
  }

  void check_limits(const QueuedJob& job, const ServiceOperation& submission) {
    if (submission.max_attempts && std::ssize(job.deliveries) > *submission.max_attempts) {
      outcome_.add("too-many-attempts",
                   {submission.entry, job.deliveries.front()->entry, job.deliveries.back()->entry},
                   [&] {
                     return fmt::format("the job {} was delivered {} times, but max_attempts is {}",
                                        in_quotes(job.name), job.deliveries.size(),
                                        *submission.max_attempts);
                   });
    }
    if (!submission.duration || !times_.known()) return;
    for (const ServiceOperation* delivery : job.deliveries) {
      const Duration age = time_between(submission.entry->invoked_at, delivery->entry->returned_at);
      if (age >= *submission.duration) continue;
      outcome_.add("early-job", {submission.entry, delivery->entry}, [&] {
        return fmt::format("the job {} was delivered after {} ms, but delay_ms is {}",
                           in_quotes(job.name), age / 1ms, *submission.duration / 1ms);
      });
    }
  }

  void check_exclusion(const QueuedJob& job) {
    std::vector<Tenure> tenures;
    auto next = job.abandonments.begin();  // the first that may take effect after the delivery
    for (const ServiceOperation* delivery : job.deliveries) {
      const Entry& entry = *delivery->entry;
      Tenure& tenure = tenures.emplace_back(Tenure::of(entry));
      if (!delivery->duration) continue;
      while (next != job.abandonments.end() && precedes(*(*next)->entry, entry)) ++next;
      const EventIndex abandoned =
          next == job.abandonments.end() ? kAfterAllEvents : (*next)->entry->invoked;
      tenure.extend(std::min(abandoned, times_.last_within(entry, *delivery->duration)), entry);
    }
    for (const auto& pair : TenureIndex(std::move(tenures)).overlaps()) {
      const Entry* earlier = pair.first.first;
      const Entry* later = pair.second.first;
      outcome_.add("two-workers", {earlier, later}, [&] {
        return fmt::format("{} got the job {} while it was leased to {}",
                           client_name(later->client), in_quotes(job.name),
                           client_name(earlier->client));
      });
    }
  }

  // An audit visits only jobs that it lists, and lost ones, which are then dropped.
  void check_audits() {
    std::multimap<EventIndex, const QueuedJob*> due;  // accepted before the audit; by `finishing`
    auto next = accepted_.begin();
    for (const ServiceOperation* audit : audits_) {
      for (; next != accepted_.end() && next->first < audit->entry->invoked; ++next)
        due.emplace(next->second->finishing, next->second);
      const std::set<std::string_view> listed(audit->jobs.begin(), audit->jobs.end());
      for (auto at = due.upper_bound(audit->entry->returned); at != due.end();) {
        if (listed.contains(at->second->name)) {
          ++at;
          continue;
        }
        report_loss(*at->second, *audit->entry);
        at = due.erase(at);
      }
    }
    for (; next != accepted_.end(); ++next) {
      const QueuedJob& job = *next->second;
      if (job.finishing != kAfterAllEvents || job.is_audited) continue;
      outcome_.undecided = fmt::format(
          "the job {} may be lost: nobody finished it, and no audit followed", in_quotes(job.name));
    }
  }

  void report_loss(const QueuedJob& job, const Entry& audit) {
    const Entry* delivery = job.deliveries.empty() ? nullptr : job.deliveries.back()->entry;
    outcome_.add("lost-job", {job.witness, delivery, &audit}, [&] {
      return fmt::format("the audit by {} lacks the job {}, which was {}",
                         client_name(audit.client), in_quotes(job.name),
                         delivery ? "delivered but not finished" : "accepted but never delivered");
    });
  }

  const EventTimes& times_;
  WorkloadOutcome& outcome_;
  std::map<std::string_view, QueuedJob> jobs_;
  std::multimap<EventIndex, const QueuedJob*> accepted_;  // by the return of their witnesses
  ServiceOperations audits_;
};

}  // namespace

void check_job_queue(const ServiceObject& queue, WorkloadOutcome* outcome) {
  JobQueueRules(queue.times, outcome).check(queue.operations);
}

}  // namespace seedbed
