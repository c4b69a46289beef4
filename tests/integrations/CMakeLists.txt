# The files of integrations/, run as their users run them.
function(integration_test name tests)
  seedbed_script_test(Integrations.${name}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:seedbed> ${tests} ${ARGN})
endfunction()

integration_test(Reports reports_test)
integration_test(GitHub ci_test.GitHub LABELS slow)
integration_test(GitLab ci_test.GitLab LABELS slow)
integration_test(Slurm clusters_test.Slurm LABELS slow)
integration_test(Parallel clusters_test.Parallel LABELS slow)
integration_test(Kubernetes clusters_test.Kubernetes LABELS slow)
