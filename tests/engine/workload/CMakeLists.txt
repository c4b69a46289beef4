seedbed_test(workload DEPENDS seedbed::workload)
