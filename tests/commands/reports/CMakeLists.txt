seedbed_python_suites(Reports reports_test.py
  QUICK Answers Hunts Slips SeveralFiles
  SLOW Screen Programs
  FULL Screen.test_nine_of_ten)
