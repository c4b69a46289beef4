seedbed_test(migration DEPENDS seedbed::migration SLOW MigrationTest.*)
