#include "sim/run/rates.h"

#include <fmt/format.h>
#include <google/protobuf/message.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/run/scenario.h"

namespace seedbed {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// A field of a part of the scenario: "loss_permille" of "network".
struct Place {
  const FieldDescriptor* part = nullptr;
  const FieldDescriptor* field = nullptr;

  bool is_range() const { return field->message_type() == run::Range::descriptor(); }
};

Place place_of(std::string_view setting) {
  const size_t dot = setting.find('.');
  CHECK(dot != std::string_view::npos);  // the catalogue names fields of a part of the scenario
  Place place;
  place.part = run::Scenario::descriptor()->FindFieldByName(std::string(setting.substr(0, dot)));
  CHECK(place.part != nullptr);
  place.field = place.part->message_type()->FindFieldByName(std::string(setting.substr(dot + 1)));
  CHECK(place.field != nullptr);
  return place;
}

// The sub-message that `place` names, or null unless the scenario sets the field in it.
const Message* part_with(const run::Scenario& data, const Place& place) {
  if (!data.GetReflection()->HasField(data, place.part)) return nullptr;
  const Message& part = data.GetReflection()->GetMessage(data, place.part);
  return part.GetReflection()->HasField(part, place.field) ? &part : nullptr;
}

// The range in the fault's dedicated field; null if there is no such field or it is unset.
const run::Range* own_range(const run::Scenario& data, const FaultInfo& fault) {
  const Place place = place_of(fault.setting);
  const Message* part = place.is_range() ? part_with(data, place) : nullptr;
  if (part == nullptr) return nullptr;
  return &dynamic_cast<const run::Range&>(part->GetReflection()->GetMessage(*part, place.field));
}

// The mutable range that holds the fault's rate, created if necessary.
run::Range& mutable_range(run::Scenario& data, const FaultInfo& fault) {
  for (int i = 0; i < data.faults().rate_size(); ++i) {
    if (data.faults().rate(i).fault() != fault.name) continue;
    run::Rate& rate = *data.mutable_faults()->mutable_rate(i);
    return rate.has_ppm() ? *rate.mutable_ppm() : *rate.mutable_permille();
  }
  const Place place = place_of(fault.setting);
  if (place.is_range()) {
    Message* part = data.GetReflection()->MutableMessage(&data, place.part);
    return dynamic_cast<run::Range&>(*part->GetReflection()->MutableMessage(part, place.field));
  }
  run::Rate& rate = *data.mutable_faults()->add_rate();
  rate.set_fault(std::string(fault.name));
  return fault.of == 1000 ? *rate.mutable_permille() : *rate.mutable_ppm();
}

std::vector<std::string> names_of_rates() {
  std::vector<std::string> names;
  for (const FaultInfo& fault : fault_catalogue()) {
    if (!fault.site.empty()) names.emplace_back(fault.name);
  }
  return names;
}

std::string complaint_about(const run::Rate& rate) {
  const FaultInfo* fault = find_fault(rate.fault());
  if (fault == nullptr) {
    return unknown_name("fault", rate.fault(), names_of_rates(), "seedbed list faults");
  }
  if (fault->site.empty()) {
    return fmt::format("{} is set by {}", fault->name,
                       fault->is_rate() ? fault->setting : "faults.dose");
  }
  if (rate.odds_case() == run::Rate::ODDS_NOT_SET) {
    return fmt::format("say how often {} happens, as in permille {{ max: 20 }}", fault->name);
  }
  return {};
}

bool doses(const run::Scenario& data, std::string_view fault) {
  for (const run::Dose& dose : data.faults().dose()) {
    const bool none = (dose.has_slots() && dose.slots() == 0) ||
                      (dose.has_odds_percent() && dose.odds_percent() == 0);
    if (dose.fault() == fault && !none) return true;
  }
  return false;
}

// Whether the scenario gives a positive value to the fault's integer machine setting.
bool sets_number(const run::Scenario& data, const FaultInfo& fault) {
  const Place place = place_of(fault.setting);
  const Message* part = part_with(data, place);
  return part != nullptr && part->GetReflection()->GetInt32(*part, place.field) > 0;
}

}  // namespace

std::string field_of(const FaultInfo& fault) {
  if (place_of(fault.setting).field->is_repeated()) {
    return fmt::format("{}[{}].{}", fault.setting, fault.name,
                       fault.of == 1000 ? "permille" : "ppm");
  }
  return std::string(fault.setting);
}

std::vector<RateSetting> rate_settings(const run::Scenario& data) {
  std::vector<RateSetting> settings;
  for (const FaultInfo& fault : fault_catalogue()) {
    if (fault.site.empty()) continue;
    if (const run::Range* range = own_range(data, fault)) {
      settings.push_back({&fault, std::string(fault.setting), range, fault.of});
    }
  }
  for (int i = 0; i < data.faults().rate_size(); ++i) {
    const run::Rate& rate = data.faults().rate(i);
    if (!complaint_about(rate).empty()) continue;
    const std::string field = fmt::format("faults.rate[{}].", i);
    settings.push_back(
        rate.has_ppm()
            ? RateSetting{find_fault(rate.fault()), field + "ppm", &rate.ppm(), 1'000'000}
            : RateSetting{find_fault(rate.fault()), field + "permille", &rate.permille(), 1000});
  }
  return settings;
}

void set_rate(run::Scenario& data, const FaultInfo& fault, int64_t value) {
  run::Range& range = mutable_range(data, fault);
  range.set_min(value);
  range.set_max(value);
}

std::string complaint_about_rates(const run::Scenario& data) {
  for (int i = 0; i < data.faults().rate_size(); ++i) {
    const std::string complaint = complaint_about(data.faults().rate(i));
    if (!complaint.empty()) return fmt::format("faults.rate[{}]: {}", i, complaint);
  }
  const std::vector<RateSetting> settings = rate_settings(data);
  for (auto one = settings.begin(); one != settings.end(); ++one) {
    const auto other = std::find_if(settings.begin(), one, [&](const RateSetting& earlier) {
      return earlier.fault == one->fault;
    });
    if (other == one) continue;
    return fmt::format("{} and {} both set {}", other->field, one->field, one->fault->name);
  }
  return {};
}

Rates rates_of(const run::Scenario& data, FaultGroup part) {
  Rates rates;
  for (const RateSetting& setting : rate_settings(data)) {
    if (setting.fault->group == part) rates.add(setting.fault->site, setting.ratio());
  }
  return rates;
}

std::vector<std::string_view> configured_faults(const run::Scenario& data) {
  const std::vector<RateSetting> settings = rate_settings(data);
  const auto is_configured = [&](const FaultInfo& fault) {
    if (!fault.is_rate()) return doses(data, fault.name);
    if (fault.site.empty()) return sets_number(data, fault);
    return std::any_of(settings.begin(), settings.end(), [&](const RateSetting& setting) {
      return setting.fault == &fault && setting.range->max() > 0;
    });
  };
  std::vector<std::string_view> names;
  for (const FaultInfo& fault : fault_catalogue()) {
    if (is_configured(fault)) names.push_back(fault.name);
  }
  return names;
}

}  // namespace seedbed
