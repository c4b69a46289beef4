add_subdirectory(plan)
add_subdirectory(requests)
add_subdirectory(runners)
add_subdirectory(compose)
seedbed_library(programs
  DEPENDS seedbed::core seedbed::child seedbed::guest seedbed::image seedbed::world seedbed::fault
          seedbed::history seedbed::formats seedbed::check seedbed::workload seedbed::run
          seedbed::program_plan
  WARM EXCEPT supervision.proto)
# These are linked by name, so that a project that runs no programs configures without them.
target_link_libraries(seedbed_programs PRIVATE
  re2 sodium z $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)

# Every node finds the Python library in /proc/seedbed, so its text is compiled in.
seedbed_text_files(seedbed_programs seedbed::programs python_library
  ${PROJECT_SOURCE_DIR}/nodes/python seedbed.py seedbed_client.py seedbed_kit.py seedbed_server.py
  http_kit/seedbed_http.py http_kit/seedbed_http_request.py http_kit/seedbed_http_session.py
  http_kit/seedbed_http_client.py http_kit/seedbed_http_setup.py http_kit/seedbed_json_path.py
  http_kit/seedbed_proxy.py http_kit/seedbed_runners.py http_kit/seedbed_script.bash
  http_kit/seedbed_sender.py server_kit/seedbed_kit_bank.py server_kit/seedbed_kit_counter.py
  server_kit/seedbed_kit_ids.py server_kit/seedbed_kit_lock.py server_kit/seedbed_kit_log.py)
