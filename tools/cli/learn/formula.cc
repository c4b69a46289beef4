#include "tools/cli/learn/formula.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <vector>

#include "sim/core/strings.h"
#include "tools/cli/common/context.h"

namespace seedbed::learn {
namespace {

constexpr double kUndefined = std::numeric_limits<double>::quiet_NaN();
constexpr size_t kMaxFormulaBytes = 1000;  // bounds the recursion

// Evaluates while it parses, by recursive descent. A `row` of nullptr is one that the run lacks.
class FormulaEvaluator {
 public:
  FormulaEvaluator(std::string_view formula, const FormulaInputs& inputs)
      : formula_(formula), inputs_(inputs) {}

  double evaluate() {
    if (formula_.size() > kMaxFormulaBytes) refuse("is too long");
    const double value = comparison(&inputs_.row);
    skip_blanks();
    if (at_ < formula_.size()) refuse(fmt::format("needs an operator at column {}", at_ + 1));
    return value;
  }

 private:
  double comparison(const Json* row) {
    const double left = sum(row);
    for (const std::string_view sign : {"==", "<", ">"}) {
      if (!accept(sign)) continue;
      const double right = sum(row);
      if (std::isunordered(left, right)) return kUndefined;
      if (left == right) return sign == "==" ? 1 : 0;
      return sign == (left < right ? "<" : ">") ? 1 : 0;
    }
    return left;
  }

  double sum(const Json* row) {
    for (double value = product(row);;) {
      if (accept("+")) {
        value += product(row);
      } else if (accept("-")) {
        value -= product(row);
      } else {
        return value;
      }
    }
  }

  double product(const Json* row) {
    for (double value = factor(row);;) {
      if (accept("*")) {
        value *= factor(row);
      } else if (accept("/")) {
        const double divisor = factor(row);
        value = divisor == 0 ? kUndefined : value / divisor;
      } else {
        return value;
      }
    }
  }

  double factor(const Json* row) {
    if (accept("(")) return until_parenthesis(row);
    if (std::isdigit(next()) != 0) {
      char* end = nullptr;
      const double value = std::strtod(formula_.c_str() + at_, &end);
      at_ = static_cast<size_t>(end - formula_.c_str());
      return value;
    }
    const std::string name = word();
    if (accept("(")) return call(name, row);
    if (accept("[")) {
      const Json* selected = select_row(table(name));
      expect(".");
      return field(selected, word());
    }
    if (accept(".")) return field(&table(name), word());
    const auto variable = inputs_.variables.find(name);
    return variable == inputs_.variables.end() ? field(row, name)
                                               : static_cast<double>(variable->second);
  }

  double call(const std::string& name, const Json* row) {
    if (name == "floor") return std::floor(until_parenthesis(row));
    if (name == "ceil") return std::ceil(until_parenthesis(row));
    if (name != "sum" && name != "max" && name != "min")
      refuse(fmt::format("has the unknown function '{}'", name));
    const Json& rows = table(word());
    expect(",");
    const size_t begin = at_;
    until_parenthesis(nullptr);  // passes the argument even if there are no rows
    double result = kUndefined;
    for (const Json& each : rows) {
      at_ = begin;
      const double value = until_parenthesis(&each);
      if (std::isnan(value)) continue;
      if (name == "sum") result = std::isnan(result) ? value : result + value;
      if (name == "max") result = std::fmax(result, value);
      if (name == "min") result = std::fmin(result, value);
    }
    return result;
  }

  double until_parenthesis(const Json* row) {
    const double value = comparison(row);
    expect(")");
    return value;
  }

  const Json* select_row(const Json& rows) {
    const size_t begin = at_;
    at_ = std::min(formula_.find(']', begin), formula_.size());
    const std::vector<std::string> texts = split(formula_.substr(begin, at_ - begin), ',');
    expect("]");
    for (const Json& row : rows) {
      const auto is_in_row = [&](const std::string& text) {
        return std::find(row.begin(), row.end(), Json(without_blanks(text))) != row.end();
      };
      if (std::all_of(texts.begin(), texts.end(), is_in_row)) return &row;
    }
    return nullptr;
  }

  const Json& table(const std::string& name) const {
    if (!inputs_.tables.contains(name)) refuse(fmt::format("has the unknown table '{}'", name));
    return inputs_.tables.at(name);
  }

  double field(const Json* row, const std::string& name) const {
    if (row == nullptr) return kUndefined;
    if (!row->contains(name)) refuse(fmt::format("has the unknown name '{}'", name));
    const Json& value = row->at(name);
    if (value.is_boolean()) return value.get<bool>() ? 1 : 0;
    return value.is_number() ? value.get<double>() : kUndefined;
  }

  std::string word() {
    skip_blanks();
    const size_t begin = at_;
    while (std::isalnum(next()) != 0 || next() == '_') ++at_;
    if (at_ == begin) refuse(fmt::format("needs a name or a number at column {}", at_ + 1));
    return formula_.substr(begin, at_ - begin);
  }

  bool accept(std::string_view sign) {
    skip_blanks();
    if (formula_.compare(at_, sign.size(), sign) != 0) return false;
    at_ += sign.size();
    return true;
  }
  void expect(std::string_view sign) {
    if (!accept(sign)) refuse(fmt::format("needs '{}' at column {}", sign, at_ + 1));
  }
  void skip_blanks() {
    while (std::isspace(next()) != 0) ++at_;
  }
  unsigned char next() const { return static_cast<unsigned char>(formula_[at_]); }  // 0 at the end

  [[noreturn]] void refuse(const std::string& what) const {
    throw ConfigError(fmt::format("the formula `{}` {}", formula_, what));
  }

  std::string formula_;
  const FormulaInputs& inputs_;
  size_t at_ = 0;
};

}  // namespace

double evaluate_formula(std::string_view formula, const FormulaInputs& inputs) {
  return FormulaEvaluator(formula, inputs).evaluate();
}

}  // namespace seedbed::learn
