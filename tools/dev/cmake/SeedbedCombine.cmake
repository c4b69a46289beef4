# Files that are compiled together. Most of the time that a small file takes goes into the headers
# and templates that its neighbours need as well. SEEDBED_COMBINE says how many at most; without it
# each file is compiled alone.
include_guard(GLOBAL)
set(combine_tests ${CMAKE_CURRENT_LIST_DIR}/combine_tests.cmake)

# seedbed_combine(TARGET FILES files... [ALONE files...] [ACROSS]): with SEEDBED_COMBINE the files
# of a folder are compiled together, up to so many at once, which halves the time of a whole build.
# They are named from the root of the repository, so that the compiler cache knows them again in
# another clone. ACROSS also combines the files of different sub-folders.
function(seedbed_combine target)
  cmake_parse_arguments(ARG "ACROSS" "" "FILES;ALONE" ${ARGN})
  if(NOT SEEDBED_COMBINE)
    return()
  endif()
  list(REMOVE_ITEM ARG_FILES ${ARG_ALONE})
  set_source_files_properties(${ARG_FILES} PROPERTIES HEADER_FILE_ONLY ON)
  foreach(file IN LISTS ARG_FILES)
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${file})
    cmake_path(GET path PARENT_PATH folder)
    if(ARG_ACROSS)
      file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
    endif()
    if(NOT folder STREQUAL last_folder OR count EQUAL SEEDBED_COMBINE)
      math(EXPR number "${number} + 1")
      set(combined ${PROJECT_BINARY_DIR}/combined/${folder}/${number}.cc)
      list(APPEND all ${combined})
      set(text_${number} "")
      set(last_folder ${folder})
      set(count 0)
    endif()
    math(EXPR count "${count} + 1")
    string(APPEND text_${number} "#include \"${path}\"\n")
  endforeach()
  set(number 0)
  foreach(combined IN LISTS all)
    math(EXPR number "${number} + 1")
    file(CONFIGURE OUTPUT ${combined} CONTENT "${text_${number}}" @ONLY)
  endforeach()
  target_sources(${target} PRIVATE ${all})
endfunction()

# seedbed_combine_tests(TARGET files...): the same for tests, whose files may use the same names:
# each gets a namespace of its own. Files beside them (what tests share) are compiled alone.
function(seedbed_combine_tests target)
  set(files ${ARGN})
  list(FILTER files INCLUDE REGEX "_test\\.cc$")
  if(NOT SEEDBED_COMBINE OR NOT files)
    return()
  endif()
  set_source_files_properties(${files} PROPERTIES HEADER_FILE_ONLY ON)
  set(number 0)
  while(files)
    math(EXPR number "${number} + 1")
    list(SUBLIST files 0 8 some)
    list(REMOVE_ITEM files ${some})
    set(combined ${CMAKE_CURRENT_BINARY_DIR}/${target}_${number}.cc)
    add_custom_command(OUTPUT ${combined}
      COMMAND ${CMAKE_COMMAND} -DROOT=${PROJECT_SOURCE_DIR} -DOUTPUT=${combined}
        "-DFILES=${some}" -P ${combine_tests}
      DEPENDS ${some} ${combine_tests}
      COMMENT "Combining ${target} ${number}"
      VERBATIM)
    target_sources(${target} PRIVATE ${combined})
  endwhile()
endfunction()
