add_subdirectory(plan)
seedbed_library(programs
  DEPENDS seedbed::core seedbed::child seedbed::guest seedbed::image seedbed::world seedbed::fault
          seedbed::history seedbed::formats seedbed::check seedbed::workload seedbed::run
          seedbed::program_plan
  WARM EXCEPT supervision.proto)
# These are linked by name, so that a project that runs no programs configures without them.
target_link_libraries(seedbed_programs PRIVATE
  re2 sodium z $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)

# Every node finds the Python library in /proc/seedbed, so its text is compiled in.
set(python_modules "")
foreach(module seedbed seedbed_client seedbed_kit seedbed_server http_kit/seedbed_http
               http_kit/seedbed_http_request http_kit/seedbed_http_session
               http_kit/seedbed_http_setup http_kit/seedbed_json_path)
  set(file ${PROJECT_SOURCE_DIR}/nodes/python/${module}.py)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  file(READ ${file} text)
  get_filename_component(name ${file} NAME)
  string(APPEND python_modules "{\"${name}\", R\"python(${text})python\"},\n")
endforeach()
configure_file(node/python_library.cc.in python_library.cc @ONLY)
target_sources(seedbed_programs PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/python_library.cc)

# A released target, whose contents are now part of this one.
add_library(seedbed_supervision INTERFACE)
add_library(seedbed::supervision ALIAS seedbed_supervision)
set_target_properties(seedbed_supervision PROPERTIES EXPORT_NAME supervision)
target_link_libraries(seedbed_supervision INTERFACE seedbed::programs)
set_property(GLOBAL APPEND PROPERTY SEEDBED_LIBRARIES seedbed_supervision)
