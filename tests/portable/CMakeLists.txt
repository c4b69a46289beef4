# Failures that are found on one machine and replayed on another.
seedbed_python_suites(Portable replay_test.py QUICK Causes Inside SetUp
  SLOW Rebuilds RepeatCommands Closed Processor Leftovers)
seedbed_python_suites(Portable kinds_test.py SLOW Kinds)
seedbed_python_suites(Portable bundles_test.py QUICK Bundles SLOW BadBundles BundlesOfServers)
seedbed_python_suites(Portable secrets_test.py QUICK Secrets SLOW PublishedFiles)
