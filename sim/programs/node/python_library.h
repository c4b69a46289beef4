// The library for Python, which every node with sockets can import.
#pragma once

#include <map>
#include <string>

namespace seedbed::programs {

// The modules of nodes/python that every node can import, by the names of their files.
std::map<std::string, std::string> python_library();

}  // namespace seedbed::programs
