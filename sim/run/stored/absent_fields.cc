#include "sim/run/stored/absent_fields.h"

#include <memory>

#include "sim/run/options.h"
#include "sim/run/plan/subject.h"

namespace seedbed {

void fill_absent_limits(Scenario& recorded) {
  if (!subject_of(recorded).has_processes && !recorded.data.limits().has_follow_queues())
    recorded.data.mutable_limits()->set_follow_queues(false);
}

void take_recorded_options(Scenario& recorded) {
  if (!recorded.data.has_options()) return;
  google::protobuf::Message& options = *recorded.options;
  const std::unique_ptr<google::protobuf::Message> defaults(options.New());
  defaults->CopyFrom(options);
  options.Clear();
  (void)recorded.data.options().UnpackTo(&options);
  const google::protobuf::Reflection& values = *options.GetReflection();
  for (int i = 0; i < options.GetDescriptor()->field_count(); ++i) {
    const google::protobuf::FieldDescriptor* const field = options.GetDescriptor()->field(i);
    if (field->is_repeated() || values.HasField(options, field)) continue;
    const OptionSpec* const range = declared_range(*recorded.protocol, field->name());
    if (field->message_type() != nullptr || (range != nullptr && range->min > 0))
      values.SwapFields(&options, defaults.get(), {field});
  }
}

}  // namespace seedbed
