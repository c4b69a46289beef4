# Looks for the library NAME of packages.txt as the build would, in VERSION or later if that is not
# empty. Configuring succeeds only if the library is found.
cmake_minimum_required(VERSION 3.25)
project(seedbed_find_library LANGUAGES CXX)

if(NAME STREQUAL "Boost.Context")
  find_package(Boost ${VERSION} REQUIRED CONFIG COMPONENTS context)
elseif(NAME STREQUAL "protoc")
  find_program(PROTOC protoc REQUIRED)
elseif(NAME STREQUAL "libsodium")
  # The build links it by name, so the compiler has to find it.
  include(CheckCXXSymbolExists)
  set(CMAKE_REQUIRED_LIBRARIES sodium)
  check_cxx_symbol_exists(sodium_init sodium.h HAS_SODIUM)
  if(NOT HAS_SODIUM)
    message(FATAL_ERROR "libsodium cannot be linked")
  endif()
else()
  find_package(${NAME} ${VERSION} REQUIRED)
endif()
