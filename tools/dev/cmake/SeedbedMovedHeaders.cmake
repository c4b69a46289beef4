# Earlier paths of headers, for programs that were written against them: each becomes a small header
# that includes the present one. Our own sources do not see them.
set(moved_headers ${PROJECT_BINARY_DIR}/moved_headers)
set(table ${CMAKE_CURRENT_LIST_DIR}/moved_headers.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${table})

# seedbed_moved_schema(EARLIER PRESENT): a schema that imports the present one, and its generated
# code. That code joins the library of the present schema, which is named after its folder: a
# user's schema that imports the earlier path links against it.
function(seedbed_moved_schema earlier present)
  file(CONFIGURE OUTPUT ${moved_headers}/${earlier} @ONLY
    CONTENT "syntax = \"proto3\";\nimport public \"${present}\";\n")
  string(REGEX REPLACE "\\.proto$" ".pb" stem ${moved_headers}/${earlier})
  if(${moved_headers}/${earlier} IS_NEWER_THAN ${stem}.h)
    get_target_property(protoc protobuf::protoc LOCATION)
    execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND ${protoc}
      --cpp_out=${moved_headers} -I ${moved_headers} -I ${PROJECT_SOURCE_DIR} ${earlier})
  endif()
  string(REGEX REPLACE "^.*/([^/]+)/[^/]+$" "seedbed_\\1" library ${present})
  target_sources(${library} PRIVATE ${stem}.cc)
  set_source_files_properties(${stem}.cc TARGET_DIRECTORY ${library}
    PROPERTIES INCLUDE_DIRECTORIES ${moved_headers})
  set(written ${written} ${stem}.h PARENT_SCOPE)
endfunction()

# seedbed_moved_header(EARLIER PRESENT DECLARATIONS): one row of the table.
function(seedbed_moved_header earlier present declarations)
  if(EXISTS ${PROJECT_SOURCE_DIR}/${earlier})
    message(FATAL_ERROR "${table}: ${earlier} is where it was; no row may stand in its way")
  elseif(NOT EXISTS ${PROJECT_SOURCE_DIR}/${present})
    message(FATAL_ERROR "${table}: ${earlier} is now ${present}, which does not exist")
  endif()
  if(earlier MATCHES "\\.proto$")
    seedbed_moved_schema(${earlier} ${present})
  else()
    file(CONFIGURE OUTPUT ${moved_headers}/${earlier} @ONLY
      CONTENT "#pragma once\n#include \"${present}\"\n${declarations}")
    list(APPEND written ${moved_headers}/${earlier})
  endif()
  set(written ${written} PARENT_SCOPE)
endfunction()

file(STRINGS ${table} rows REGEX "^[^#]")
set(earlier "")
foreach(row IN LISTS rows)
  if(NOT row MATCHES "^([^ ]+) ([^ ]+)$")
    string(STRIP "${row}" row)
    string(APPEND declarations "${row}\n")
    continue()
  endif()
  set(next ${CMAKE_MATCH_1} ${CMAKE_MATCH_2})
  if(earlier)
    seedbed_moved_header(${earlier} "${declarations}")
  endif()
  set(earlier ${next})
  set(declarations "")
endforeach()
seedbed_moved_header(${earlier} "${declarations}")

# Of a row that is gone: it would stand in the way of a header that moved back.
file(GLOB_RECURSE stale ${moved_headers}/*.h)
list(REMOVE_ITEM stale ${written})
if(stale)
  file(REMOVE ${stale})
endif()

if(NOT PROJECT_IS_TOP_LEVEL)
  target_include_directories(seedbed_core PUBLIC $<BUILD_INTERFACE:${moved_headers}>)
endif()
