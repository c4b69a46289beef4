# The tests use the command as a learner does. solutions/ is data: `learn` builds it.
seedbed_test(learn DEPENDS test_shell SLOW */Solutions.* */Languages.*)
add_dependencies(learn_test seedbed)
