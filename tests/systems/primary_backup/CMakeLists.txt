seedbed_test(primary_backup DEPENDS seedbed::primary_backup seedbed::registry LABELS slow)
