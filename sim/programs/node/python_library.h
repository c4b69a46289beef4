// The library for Python, which every node with sockets can import.
#pragma once

#include <map>
#include <string>

namespace seedbed::programs {

// The texts of seedbed.py and seedbed_client.py in nodes/python, by those names.
std::map<std::string, std::string> python_library();

}  // namespace seedbed::programs
