seedbed_test(two_phase_commit DEPENDS seedbed::two_phase_commit seedbed::registry seedbed::explore
  LABELS slow)
