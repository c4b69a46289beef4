// The rules of a lease. Each holder has the lock for one period. Its ok operations and their times
// to live prove a part of that period, and those parts must not overlap.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "sim/check/services/rules.h"
#include "sim/check/text.h"

namespace seedbed {
namespace {

// The operations that name one holder. Only `failed_grant` has failed.
struct LeaseHolder {
  ServiceOperations grants;
  ServiceOperations terms;  // grants and renewals
  ServiceOperations revocations;
  ServiceOperations proofs;  // ok grants, renewals and inspections
  const Entry* failed_grant = nullptr;
};

// The periods in which tokens were held or accepted.
using TokenUses = std::multimap<int64_t, Tenure>;

class LeaseRules {
 public:
  LeaseRules(const EventTimes& times, WorkloadOutcome* outcome)
      : times_(times), outcome_(*outcome) {}

  void check(const ServiceOperations& operations) {
    for (const ServiceOperation* operation : operations) collect(*operation);
    for (const auto& [name, holder] : holders_) check_holder(name, holder);
    check_exclusion();
    check_tokens_rise(granted_, "stale-token");
    check_tokens_rise(accepted_, "unfenced-write");
  }

 private:
  void collect(const ServiceOperation& operation) {
    using enum ServiceFunction;
    if (operation.is_ok(kFencedWrite))
      accepted_.emplace(*operation.token, Tenure::of(*operation.entry));
    if (!operation.subject) {
      if (operation.is_ok(kInspect)) found_free_.push_back(operation.entry);
      return;
    }
    LeaseHolder& holder = holders_[*operation.subject];
    if (operation.failed()) {
      if (operation.function == kGrant) holder.failed_grant = operation.entry;
      return;
    }
    if (operation.function == kRevoke) return holder.revocations.push_back(&operation);
    if (operation.function == kGrant) holder.grants.push_back(&operation);
    if (operation.function != kInspect) holder.terms.push_back(&operation);
    if (operation.entry->ok()) holder.proofs.push_back(&operation);
  }

  void check_holder(std::string_view name, const LeaseHolder& holder) {
    if (holder.proofs.empty()) return;
    if (holder.grants.size() > 1) {
      outcome_.undecided = fmt::format(
          "the holder {} has several grants that did not fail: give each grant a new holder",
          in_quotes(name));
      return;
    }
    Tenure tenure = tenure_of(holder);
    tenure.owner = name;
    if (holder.grants.empty() || holder.grants.front()->entry->invoked > tenure.since()) {
      return outcome_.add("phantom-holder", {holder.failed_grant, tenure.first}, [&] {
        return fmt::format("{} had the lease, but {}", in_quotes(name),
                           holder.failed_grant ? "its grant failed" : "had not asked for it");
      });
    }
    tenures_.push_back(tenure);
    if (const std::optional<int64_t> token = holder.grants.front()->token)
      add_grant(*token, tenure);
    check_revocations(holder, tenure);
    if (times_.known()) check_expiry(name, holder);
  }

  Tenure tenure_of(const LeaseHolder& holder) const {
    // A renewal may shorten the lease, and may take effect late. So only the shortest time counts.
    Duration ttl = Duration::max();
    for (const ServiceOperation* term : holder.terms)
      ttl = std::min(ttl, term->duration.value_or(ttl));
    const EventIndex revoked =
        holder.revocations.empty() ? kAfterAllEvents : holder.revocations.front()->entry->invoked;
    Tenure tenure = Tenure::of(*holder.proofs.front()->entry);
    for (const ServiceOperation* proof : holder.proofs) {
      const Entry& entry = *proof->entry;
      tenure.first = first_to_return(tenure.first, &entry);
      tenure.extend(entry.invoked, entry);
      if (proof->duration && proof->function != ServiceFunction::kInspect)
        tenure.extend(std::min(revoked, times_.last_within(entry, ttl)), entry);
    }
    return tenure;
  }

  void add_grant(int64_t token, const Tenure& tenure) {
    if (const auto same = granted_.find(token); same != granted_.end()) {
      return outcome_.add("stale-token", {same->second.first, tenure.first}, [&] {
        return fmt::format("both {} and {} got the token {}", in_quotes(same->second.owner),
                           in_quotes(tenure.owner), token);
      });
    }
    granted_.emplace(token, tenure);
  }

  void check_revocations(const LeaseHolder& holder, const Tenure& tenure) {
    const Entry* last = holder.proofs.back()->entry;
    for (const ServiceOperation* revocation : holder.revocations) {
      // A revocation that may have overtaken the grant proves nothing.
      if (!precedes(*tenure.first, *revocation->entry) || !precedes(*revocation->entry, *last))
        continue;
      return outcome_.add("revived-lease", {revocation->entry, last}, [&] {
        return fmt::format("{} still had the lease after its revocation", in_quotes(tenure.owner));
      });
    }
  }

  void check_expiry(std::string_view name, const LeaseHolder& holder) {
    // By the invocation of each term: the last to return of the terms so far. It is null once a
    // term has an unknown outcome or no time to live.
    std::map<EventIndex, const Entry*> latest_terms;
    const Entry* latest = holder.terms.front()->entry;
    Duration ttl{};
    for (const ServiceOperation* term : holder.terms) {
      if (!term->entry->ok() || !term->duration) latest = nullptr;
      if (latest != nullptr && term->entry->returned > latest->returned) latest = term->entry;
      latest_terms[term->entry->invoked] = latest;
      ttl = std::max(ttl, term->duration.value_or(ttl));
    }
    for (const ServiceOperation* proof : holder.proofs) {
      if (proof->function != ServiceFunction::kInspect || !proof->duration) continue;
      const Entry* term = std::prev(latest_terms.upper_bound(proof->entry->returned))->second;
      if (term == nullptr) continue;
      const Duration age = time_between(term->returned_at, proof->entry->invoked_at);
      if (age <= ttl + *proof->duration) continue;
      outcome_.add("overdue-lease", {term, proof->entry}, [&] {
        return fmt::format("{} still had a lease of {} ms after {} ms without a renewal",
                           in_quotes(name), ttl / 1ms, age / 1ms);
      });
    }
  }

  void check_exclusion() {
    const TenureIndex index(tenures_);
    for (const auto& pair : index.overlaps()) {
      const Tenure& earlier = pair.first;
      const Tenure& later = pair.second;
      outcome_.add("two-holders", {earlier.first, earlier.last, later.first, later.last}, [&] {
        return fmt::format("{} got the lease while that of {} had neither run out nor been revoked",
                           in_quotes(later.owner), in_quotes(earlier.owner));
      });
    }
    for (const Entry* inspection : found_free_) {
      const Tenure* held = index.overlapping(Tenure::of(*inspection));
      if (held == nullptr) continue;
      outcome_.add("lost-lease", {held->first, held->last, inspection}, [&] {
        return fmt::format(
            "{} found the lock free while the lease of {} had neither run out nor been revoked",
            client_name(inspection->client), in_quotes(held->owner));
      });
    }
  }

  void check_tokens_rise(const TokenUses& uses, std::string_view anomaly) {
    const TokenUses::value_type* first = nullptr;   // of the uses so far, the first to begin
    const TokenUses::value_type* higher = nullptr;  // the same among those of higher tokens
    for (auto use = uses.rbegin(); use != uses.rend(); ++use) {
      const Tenure& tenure = use->second;
      if (first != nullptr && first->first > use->first) higher = first;
      if (first == nullptr || tenure.since() < first->second.since()) first = &*use;
      if (higher == nullptr || higher->second.since() > std::min(tenure.since(), tenure.until))
        continue;
      outcome_.add(anomaly, {higher->second.first, tenure.first, tenure.last}, [&] {
        return fmt::format("{} succeeded with the token {}, after {} had with the token {}",
                           client_name(tenure.first->client), use->first,
                           client_name(higher->second.first->client), higher->first);
      });
    }
  }

  const EventTimes& times_;
  WorkloadOutcome& outcome_;
  std::map<std::string_view, LeaseHolder> holders_;
  std::vector<const Entry*> found_free_;
  std::vector<Tenure> tenures_;
  TokenUses granted_;
  TokenUses accepted_;
};

}  // namespace

void check_lease(const ServiceObject& lock, WorkloadOutcome* outcome) {
  LeaseRules(lock.times, outcome).check(lock.operations);
}

}  // namespace seedbed
