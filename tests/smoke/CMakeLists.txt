# A short test of each system and of each way to run a program. No run of tools/test leaves them
# out, and CI runs the commands under sanitizers too.
seedbed_python_suites(Smoke smoke_test.py QUICK Programs Commands)
if(NOT SEEDBED_PROTOCOLS)
  seedbed_python_suites(Smoke smoke_test.py QUICK Systems)
endif()
add_custom_target(smoke_test ALL DEPENDS seedbed)
