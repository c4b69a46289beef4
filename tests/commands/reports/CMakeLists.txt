seedbed_python_suites(Reports reports_test.py
  QUICK Answers Hunts Slips SeveralFiles
  SLOW Screen Programs)
