#include "sim/programs/compose/broker_images.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/programs/compose/known_images.h"

namespace seedbed::compose_file {
namespace {

enum class Broker { kNone, kRabbitMq, kNats, kMongoDb, kKafka };

struct BrokerImage {
  std::string_view repository;
  Broker broker;
  std::string_view program;  // with which a `command` may begin
};

constexpr BrokerImage kBrokerImages[] = {
    {"rabbitmq", Broker::kRabbitMq, "rabbitmq-server"},
    {"nats", Broker::kNats, "nats-server"},
    {"mongo", Broker::kMongoDb, "mongod"},
    {"mongodb/mongodb-community-server", Broker::kMongoDb, "mongod"},
    {"apache/kafka", Broker::kKafka},
    {"apache/kafka-native", Broker::kKafka},
    {"bitnami/kafka", Broker::kKafka},
    {"bitnamilegacy/kafka", Broker::kKafka},
    {"confluentinc/cp-kafka", Broker::kKafka}};

struct BrokerStart {
  Broker broker = Broker::kNone;
  Words options = {};
};

// An image also serves for its tools, and for scripts of the user's.
BrokerStart broker_start_of(const Service& service, const std::string& image) {
  const auto* const known = std::ranges::find(kBrokerImages, image, &BrokerImage::repository);
  if (known == std::end(kBrokerImages) || service.entrypoint || !service.build_context.empty())
    return {};
  // A stand-in for Kafka is a single node. Under ZooKeeper, clients would get other errors.
  for (const auto& [name, value] : service.environment) {
    if ((name.ends_with("CONTROLLER_QUORUM_VOTERS") && value.find(',') != std::string::npos) ||
        name.ends_with("_ZOOKEEPER_CONNECT"))
      return {};
  }
  Words options = service.command.value_or(Words());
  if (!options.empty() && options.front() == known->program) options.erase(options.begin());
  if (!options.empty() && !options.front().starts_with('-')) return {};
  return {known->broker, std::move(options)};
}

std::string monitoring_port(const Words& options) {
  return value_of_option(options, {"-m", "--http_port", "-http_port"}, "8222");
}

Words joined(Words first, const Words& rest) {
  first.insert(first.end(), rest.begin(), rest.end());
  return first;
}

Words python_script(const char* name) { return {"python3", "-c", image_scripts().at(name)}; }

// The host lacks the image's tools, and those of RabbitMQ and Kafka cost seconds for each look.
void check_health_by_port(Service& service, const std::string& port) {
  if (!service.health_test.empty())
    service.health_test = {"CMD", "bash", "-c", fmt::format(": </dev/tcp/$HOSTNAME/{}", port)};
}

}  // namespace

std::optional<std::string> stand_in_for_broker(RoleDraft& role, const std::string& image) {
  const auto [broker, options] = broker_start_of(role.service, image);
  const Place place = role.service.keys["image"].place;
  switch (broker) {
    case Broker::kNone: return std::nullopt;
    case Broker::kRabbitMq:
      role.add("package", "rabbitmq-server", place);
      role.add("env", "PATH+=/usr/lib/rabbitmq/bin", place);  // Debian's, without its wrapper
      role.add("setup", "rabbitmqctl version", place);
      role.command = {
          "sh", "-c",
          image_scripts().at("configure_rabbitmq.sh") + "\n" + image_scripts().at("start.sh"), "sh",
          "/data"};
      check_health_by_port(role.service, "${RABBITMQ_NODE_PORT:-5672}");
      return "rabbitmq-server";
    case Broker::kNats:
      role.add("package", "nats-server", place);
      role.add("env", "PATH+=/usr/sbin", place);
      role.command = joined(joined({"nats-server"}, options), {"-m", monitoring_port(options)});
      check_health_by_port(role.service, value_of_option(options, {"-p", "--port"}, "4222"));
      return "nats-server";
    case Broker::kMongoDb:
      role.add("package", "MongoDB (from conda-forge, or its makers), and python3-pymongo", place);
      role.add("setup", "mongod --version", place);
      role.command = joined(python_script("start_mongodb.py"), options);
      check_health_by_port(role.service, value_of_option(options, {"--port"}, "27017"));
      return "mongod";
    case Broker::kKafka:
      role.add("package", "default-jre-headless, Kafka 4 (its jars on CLASSPATH), and kafka-python",
               place);
      role.add("setup", "java -version", place);
      role.command = python_script("start_kafka.py");
      check_health_by_port(role.service, "29098");
      return "java";
  }
  return std::nullopt;
}

Words broker_client_of(const Service& service, const std::string& image) {
  const auto [broker, options] = broker_start_of(service, image);
  switch (broker) {
    case Broker::kRabbitMq:
      return {"sh", "-c", image_scripts().at("read_rabbitmq.sh"), "seedbed-rows"};
    case Broker::kNats:
      return joined(python_script("read_nats.py"), {"seedbed-rows", monitoring_port(options)});
    case Broker::kMongoDb:
      return joined(python_script("read_mongodb.py"),
                    {"seedbed-rows", value_of_option(options, {"--port"}, "27017")});
    case Broker::kKafka: return joined(python_script("read_kafka.py"), {"seedbed-rows"});
    case Broker::kNone: break;
  }
  return {};
}

}  // namespace seedbed::compose_file
