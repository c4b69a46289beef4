// SecretReplacements: keeps the secrets of a project's variables out of its scenario. The project
// is read twice: the first reading finds the secrets, and the second gets their replacements. See
// docs/reference/secrets.md.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/os/process/variables.h"

namespace seedbed::compose_file {

class SecretReplacements {
 public:
  // The lists of `x-seedbed.secrets`.
  struct Choices {
    std::vector<std::string> kept;
    std::vector<std::string> added;
    std::vector<std::string> declared_public;
    bool keeps_all = false;
  };

  // `stored` are the values that were made up for an earlier run.
  explicit SecretReplacements(Variables stored = {}) : stored_(std::move(stored)) {}

  // --- Both readings call these. ---

  // The value that the variable of the shell or of an env file has in this reading.
  std::string take(const std::string& name, std::string value);
  // Gives `variables` the stored values that it lacks.
  void add_stored(Variables& variables);
  bool has_stored() const { return !stored_.empty(); }
  void note_use(const std::string& name) { used_.insert(name); }
  // `secrets:` takes a value from this variable.
  void note_declaration(const std::string& name) { added_.insert(name); }
  const std::string& compose_texts() const { return compose_texts_; }
  void note_compose_text(std::string_view text) { compose_texts_.append(text) += '\n'; }

  // Ends the first reading. Returns false if the project uses no secret.
  bool choose(const Choices& choices);

  // The variables that the project uses and whose secrets were made up, with their new values.
  Variables made_up() const;

 private:
  std::vector<std::string> secrets_of(const std::string& name, const std::string& value) const;
  std::string replaced(const std::string& name, const std::string& value) const;

  bool is_second_reading_ = false;
  std::multimap<std::string, std::string> found_;  // two files may have one name
  std::set<std::string> used_;
  std::string compose_texts_;
  std::set<std::string> added_;
  std::set<std::string> public_;
  std::set<std::string> kept_secrets_;
  std::map<std::string, std::string> substitutes_;  // by secret
  Variables made_up_;
  Variables stored_;
  std::set<std::string> taken_from_stored_;
};

}  // namespace seedbed::compose_file
