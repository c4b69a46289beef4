# What a team does that builds on Seedbed, in each of the ways in which it can be had.
set(programs ${CMAKE_CURRENT_SOURCE_DIR}/project)
set(place ${CMAKE_CURRENT_BINARY_DIR})
set(prefix ${place}/prefix)

# consumer_test(NAME ...): takes the arguments of seedbed_script_test().
function(consumer_test name)
  seedbed_script_test(Consumer.${name} ${ARGN})
  set_property(TEST Consumer.${name} PROPERTY ENVIRONMENT CXX=${CMAKE_CXX_COMPILER})
endfunction()

consumer_test(Installs
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/install ${PROJECT_BINARY_DIR} ${prefix}
  PROPERTIES FIXTURES_SETUP installed_package)
consumer_test(FindsThePackageOfEveryLaterRelease
  COMMAND ${CMAKE_COMMAND} -DPACKAGE=${prefix}/${CMAKE_INSTALL_LIBDIR}/cmake/seedbed
    -DPLACE=${place}/versions -P ${CMAKE_CURRENT_SOURCE_DIR}/versions.cmake
  PROPERTIES FIXTURES_REQUIRED installed_package)
consumer_test(CompilesAllInstalledHeaders LABELS slow
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/headers ${CMAKE_CXX_COMPILER} ${prefix}
  PROPERTIES FIXTURES_REQUIRED installed_package)
consumer_test(BuildsAgainstTheInstalledPackage LABELS slow
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/installed ${prefix} ${place}/installed ${programs}
  PROPERTIES FIXTURES_REQUIRED installed_package)
consumer_test(FindsTheBugOfTheProtocolTemplate LABELS slow full
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/template ${prefix} ${place}/template
  PROPERTIES FIXTURES_REQUIRED installed_package)
consumer_test(BuildsFurtherProjectsAgainstTheInstalledPackage LABELS slow full
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/installed ${prefix} ${place}/installed
    ${CMAKE_CURRENT_SOURCE_DIR}/trips ${CMAKE_CURRENT_SOURCE_DIR}/gateway
    ${CMAKE_CURRENT_SOURCE_DIR}/lease
  PROPERTIES FIXTURES_REQUIRED installed_package)
consumer_test(BuildsFromSourceWhatItLinks LABELS slow full
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/from_source ${place}/from_source ${programs})
consumer_test(CallsTheScriptOfAClone LABELS slow
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/clone $<TARGET_FILE:seedbed> ${place}/clone)
consumer_test(BuildsOnlyTheProtocolThatACommandUses LABELS slow
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/choice $<TARGET_FILE:seedbed> ${place}/choice)
consumer_test(RunsThePackagesWithoutTheSources LABELS slow full
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/packages ${PROJECT_BINARY_DIR} ${place}/packages)
consumer_test(InstallsFromAWheelAndAGitUrl LABELS slow full
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/wheel ${PROJECT_BINARY_DIR})
if(SEEDBED_SLOW_TESTS)
  add_custom_target(consumer_programs ALL DEPENDS seedbed_for_programs seedbed_with_raft
    seedbed_with_raft_lean seedbed_with_raft_play seedbed_without_protocols
    seedbed_without_protocols_lean seedbed_without_protocols_play)
endif()
