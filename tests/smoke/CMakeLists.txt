# A short test of each system and of each way to run a program. No run of tools/test leaves them
# out, and CI runs the commands under sanitizers too.
if(SEEDBED_PROTOCOLS)
  seedbed_python_suites(Smoke smoke_test.py EXCEPT Systems)
else()
  seedbed_python_suites(Smoke smoke_test.py)
endif()
add_custom_target(smoke_test ALL DEPENDS seedbed)
