# Nothing to build: this file keeps the folder out of guest_test.
