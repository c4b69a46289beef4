// The library for Python, which every node with sockets can import.
#pragma once

#include <map>
#include <string>

namespace seedbed::programs {

// The texts of seedbed.py, seedbed_client.py, seedbed_kit.py and seedbed_server.py in nodes/python,
// by those names.
std::map<std::string, std::string> python_library();

}  // namespace seedbed::programs
