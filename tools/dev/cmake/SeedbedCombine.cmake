# Files that are compiled together. Most of the time that a small file takes goes into the headers
# and templates that its neighbours need as well. SEEDBED_COMBINE says how many at most; without it
# each file is compiled alone.
include_guard(GLOBAL)
set(combine_tests ${CMAKE_CURRENT_LIST_DIR}/combine_tests.cmake)

# seedbed_take_unit(UNIT FILES): moves the files of one unit from the list FILES to the list UNIT.
# Repeated calls divide FILES into as few units as possible, all of about the same size.
function(seedbed_take_unit unit_name files_name)
  set(rest ${${files_name}})
  list(LENGTH rest count)
  math(EXPR units "(${count} + ${SEEDBED_COMBINE} - 1) / ${SEEDBED_COMBINE}")
  math(EXPR size "(${count} + ${units} - 1) / ${units}")
  list(SUBLIST rest 0 ${size} taken)
  list(REMOVE_ITEM rest ${taken})
  set(${unit_name} ${taken} PARENT_SCOPE)
  set(${files_name} ${rest} PARENT_SCOPE)
endfunction()

# seedbed_include_messages(RESULT protos...): the lines that add the generated code of these files
# to a unit. protoc gives two local tables the same names in every file.
function(seedbed_include_messages result)
  set(text "")
  foreach(proto IN LISTS ARGN)
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${proto})
    cmake_path(REPLACE_EXTENSION path pb.cc)
    set_source_files_properties(${PROJECT_BINARY_DIR}/${path} PROPERTIES HEADER_FILE_ONLY ON)
    string(MAKE_C_IDENTIFIER ${path} suffix)
    string(APPEND text "#include <google/protobuf/generated_message_reflection.h>\n")
    foreach(name schemas file_default_instances)
      string(APPEND text "#undef ${name}\n#define ${name} ${name}_${suffix}\n")
    endforeach()
    string(APPEND text "#include \"${path}\"\n")
  endforeach()
  set(${result} "${text}" PARENT_SCOPE)
endfunction()

# seedbed_combine(TARGET FILES files... [PROTOS files...] [ALONE files...] [GROUPS patterns...]
#                 [WARM_GROUPS patterns...]):
# compiles FILES in few units. The files whose path matches a pattern share units only with each
# other; a release compiles those of WARM_GROUPS with -O1. Units name their files from the root of
# the repository, so that the compiler cache recognises them in another clone.
function(seedbed_combine target)
  cmake_parse_arguments(ARG "" "" "FILES;PROTOS;ALONE;GROUPS;WARM_GROUPS" ${ARGN})
  if(NOT SEEDBED_COMBINE OR NOT ARG_FILES)
    return()
  endif()
  list(REMOVE_ITEM ARG_FILES ${ARG_ALONE})
  set_source_files_properties(${ARG_FILES} PROPERTIES HEADER_FILE_ONLY ON)
  set(paths "")
  foreach(file IN LISTS ARG_FILES)
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${file})
    list(APPEND paths ${path})
  endforeach()
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  get_directory_property(number SEEDBED_UNITS)  # of another target in this folder
  set(warm_units "")
  foreach(pattern IN LISTS ARG_WARM_GROUPS ARG_GROUPS ITEMS ".")
    set(group ${paths})
    list(FILTER group INCLUDE REGEX ${pattern})
    list(FILTER paths EXCLUDE REGEX ${pattern})
    while(group)
      seedbed_take_unit(unit group)
      math(EXPR number "0${number} + 1")
      set_directory_properties(PROPERTIES SEEDBED_UNITS ${number})
      set(combined ${PROJECT_BINARY_DIR}/combined/${folder}/${number}.cc)
      list(JOIN unit "\"\n#include \"" text)
      set(messages "")
      if(NOT group AND NOT paths)  # the last unit
        seedbed_include_messages(messages ${ARG_PROTOS})
      endif()
      file(CONFIGURE OUTPUT ${combined} CONTENT "#include \"${text}\"\n${messages}" @ONLY)
      if(pattern IN_LIST ARG_WARM_GROUPS)
        list(APPEND warm_units ${combined})
      else()
        target_sources(${target} PRIVATE ${combined})
      endif()
    endwhile()
  endforeach()
  # These come last, because the linker keeps the first copy of a template that it finds.
  target_sources(${target} PRIVATE ${warm_units})
  seedbed_warm_sources(${warm_units})
endfunction()

# seedbed_combine_tests(TARGET files...): the same for tests, whose files may use the same names:
# each gets a namespace of its own. The files that the tests share come last, so that no test sees
# their local names.
function(seedbed_combine_tests target)
  if(NOT SEEDBED_COMBINE)
    return()
  endif()
  set(files ${ARGN})
  set(shared ${ARGN})
  list(FILTER files INCLUDE REGEX "_test\\.cc$")
  list(FILTER shared EXCLUDE REGEX "_test\\.cc$")
  list(APPEND files ${shared})
  set_source_files_properties(${files} PROPERTIES HEADER_FILE_ONLY ON)
  set(number 0)
  while(files)
    seedbed_take_unit(unit files)
    math(EXPR number "${number} + 1")
    set(combined ${CMAKE_CURRENT_BINARY_DIR}/${target}_${number}.cc)
    add_custom_command(OUTPUT ${combined}
      COMMAND ${CMAKE_COMMAND} -DROOT=${PROJECT_SOURCE_DIR} -DOUTPUT=${combined}
        "-DFILES=${unit}" -P ${combine_tests}
      DEPENDS ${unit} ${combine_tests}
      COMMENT "Combining ${target} ${number}"
      VERBATIM)
    target_sources(${target} PRIVATE ${combined})
  endwhile()
endfunction()
