#include "sim/programs/compose/example_requests.h"

#include <algorithm>
#include <charconv>

#include "sim/os/secrets/secrets.h"

namespace seedbed::compose_file {
namespace {

// Images that no example request is meant for, unless it names their port.
constexpr std::string_view kImagesOfStores =
    "postgres postgresql postgis timescaledb pgvector pgbouncer mariadb mysql mysql-server redis "
    "redis-stack-server valkey mongo mongodb memcached rabbitmq kafka cp-kafka zookeeper nats "
    "cassandra elasticsearch opensearch minio etcd adminer pgadmin4 phpmyadmin mailhog mailpit";

struct PortRange {
  uint32_t first = 0;
  uint32_t last = 0;
};

// "8000" or "8000-8009"
PortRange port_range_in(std::string_view text) {
  uint16_t first = 0;
  const char* const end = text.data() + text.size();
  const char* const dash = std::from_chars(text.data(), end, first).ptr;
  uint16_t last = first;
  if (dash != end && *dash == '-') std::from_chars(dash + 1, end, last);
  return {.first = first, .last = last};
}

// "[[HOST:]PUBLISHED:]INNER[/PROTOCOL]", or the long syntax.
void add_ports_of_entry(const Tree& entry, examples::ServicePorts& service) {
  constexpr uint32_t kMaxPortsOfRange = 64;
  const auto text_of = [](const Tree& value) {
    return value.is_scalar() ? revealed(value.text()) : "";
  };
  const std::vector<std::string> parts =
      entry.is_mapping() ? std::vector{text_of(entry["published"]),
                                       text_of(entry["target"]) + "/" + text_of(entry["protocol"])}
                         : split(text_of(entry), ':');
  if (parts.empty() || parts.back().ends_with("/udp")) return;
  const PortRange inner = port_range_in(parts.back());
  const uint32_t published = parts.size() > 1 ? port_range_in(parts[parts.size() - 2]).first : 0;
  for (uint32_t i = 0; inner.first > 0 && inner.first + i <= inner.last && i < kMaxPortsOfRange;
       ++i)
    service.ports.push_back(
        {.published = published == 0 ? 0 : published + i, .inner = inner.first + i});
}

bool runs_store_image(const Service& service) {
  const std::string last = service.image.substr(service.image.rfind('/') + 1);
  const std::string name = last.substr(0, last.find_first_of(":@"));
  return service.build_context.empty() && std::ranges::count(split(kImagesOfStores, ' '), name) > 0;
}

}  // namespace

std::optional<Tree> example_fields(const Tree& extension,
                                   const std::vector<std::string>& outside_roles) {
  const Tree* const requests = extension.find("requests");
  if (requests == nullptr) {
    for (const char* const key : {"accept", "once"}) {
      if (const Tree* const patterns = extension.find(key)) patterns->refuse("it needs `requests`");
    }
    return std::nullopt;
  }
  Tree fields(Tree::Kind::kMapping, requests->place);
  Tree keys(Tree::Kind::kMapping, requests->place);
  if (requests->is_mapping()) keys = *requests;
  keys.require_keys("files tests accept wait_ms max_repeats");
  bool from_tests = keys["tests"].boolean(false);
  for (const Tree& file : (requests->is_mapping() ? keys["files"] : *requests).as_list()) {
    if (file.text() == "tests") {
      from_tests = true;
    } else {
      fields.entry("file").append(file);
    }
  }
  if (from_tests) fields.set("from_tests", "true");
  if (fields.children().empty()) requests->refuse("name a file of requests, or `tests`");
  for (const Tree* const accept : {&extension["accept"], &keys["accept"]}) {
    for (const Tree& pattern : accept->as_list()) fields.entry("accept").append(pattern);
  }
  for (const Tree& pattern : extension["once"].as_list()) fields.entry("once").append(pattern);
  for (const char* const key : {"wait_ms", "max_repeats"}) {
    if (!keys[key].is_null()) fields.set(key, keys[key]);
  }
  for (const std::string& role : outside_roles)
    fields.entry("outside_role").append({role, fields.place});
  return fields;
}

std::vector<examples::ServicePorts> ports_of_services(const std::vector<Service>& services) {
  std::vector<examples::ServicePorts> all;
  for (const Service& service : services) {
    all.push_back({.role = service.role, .is_database = runs_store_image(service)});
    for (const char* const key : {"ports", "expose"}) {
      for (const Tree& entry : service.keys[key].as_list()) add_ports_of_entry(entry, all.back());
    }
  }
  return all;
}

}  // namespace seedbed::compose_file
