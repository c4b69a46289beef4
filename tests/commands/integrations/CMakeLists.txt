# The files of integrations/, run as their users run them.
function(integration_test name tests)
  seedbed_script_test(Integrations.${name} HAS_CASES
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:seedbed> ${tests} ${ARGN})
endfunction()

integration_test(OneReport reports_test.Reports.test_a_bug_in_several_scenarios_points_at_each)
integration_test(Reports reports_test LABELS slow full)
integration_test(OneJob ci_test.GitHub.test_a_bug_is_found_fixed_and_caught_when_it_returns
  LABELS slow)
integration_test(GitHub ci_test.GitHub LABELS slow full)
integration_test(GitLab ci_test.GitLab LABELS slow full)
integration_test(Slurm clusters_test.Slurm LABELS slow full)
integration_test(Parallel clusters_test.Parallel LABELS slow full)
integration_test(Kubernetes clusters_test.Kubernetes LABELS slow full)
