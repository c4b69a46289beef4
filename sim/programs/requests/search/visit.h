// Visit: the example requests as the steps of one user, and how another user would take them.
//
// A step depends on an earlier one through a variable, a cookie, or a name: a text that the user
// has chosen, such as "ann" in "POST /carts/ann". A root of a step is an earlier step, or itself,
// that has introduced something that it uses. Another user repeats one root with new names, and
// shares all the rest: so two users fill their own carts with the same product.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

struct VisitStep {
  Request request;  // without its reply
  bool has_succeeded = false;
  bool is_endless = false;
  bool sets_cookie = false;  // a new one, or any if it logs in; many services renew theirs always
  // The search fills these in, step by step.
  bool writes = false;
  std::set<std::string> names = {};  // that it introduces, and for which the service takes others
};

// What another user does differently for a step.
struct UserKind {
  std::optional<size_t> root;  // none: the same user sends the same request again
  bool repeats_all = false;    // also the steps that the root has affected, such as filling a cart
};

struct OtherUser {
  std::vector<Request> before;
  Request tested;
  std::vector<Request> reads;  // that the first user does not have
};

class Visit {
 public:
  // `linked` are those of LinkFinder::requests().
  explicit Visit(const google::protobuf::RepeatedPtrField<Request>& linked);

  std::vector<VisitStep> steps;

  // The earlier steps that have an effect on later ones.
  std::vector<size_t> prefix_of(size_t step) const;
  // True if the step begins a session: it gets a cookie, or a token for a password or for a header.
  bool is_login(size_t step) const;
  // The different requests with a safe method.
  std::vector<Request> reads() const;
  // True if `step` could not be sent without `earlier`. The steps before it must be filled in.
  bool needs(size_t step, size_t earlier) const { return needed_by(step).contains(earlier); }
  // The texts that may be names, and that no earlier step has. Those of its path are apart.
  std::set<std::string> new_texts_of(size_t step, bool of_path) const;
  // The latest comes first.
  std::vector<size_t> roots_of(size_t step) const;

  // `number` is 1 for the second user.
  OtherUser other_user(size_t step, const UserKind& kind, uint32_t number) const;
  // With other texts of the same shape in place of `names`.
  Request renamed(const Request& request, const std::set<std::string>& names,
                  uint32_t number) const;

 private:
  std::set<size_t> sources_of(size_t step) const;
  std::set<size_t> namers_of(size_t step) const;
  const std::set<size_t>& needed_by(size_t step) const;
  std::set<size_t> repeated_steps(size_t step, const UserKind& kind) const;

  std::map<std::string, size_t> sources_;              // of the variables
  mutable std::map<size_t, std::set<size_t>> needed_;  // a cache of needed_by()
  std::set<std::string> texts_;                        // of all requests
};

}  // namespace seedbed::examples
