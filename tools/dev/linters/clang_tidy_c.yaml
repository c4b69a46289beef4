# clang-tidy for C: Clang's warnings, the static analyzer, and the checks for likely bugs.
# Two checks are off. DeprecatedOrUnsafeBufferHandling asks for functions that glibc lacks, such as
# memcpy_s, and easily-swappable-parameters rejects any function that takes two descriptors.
Checks: >
  clang-diagnostic-*,
  clang-analyzer-*,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,
  bugprone-*,
  -bugprone-easily-swappable-parameters
WarningsAsErrors: '*'
HeaderFilterRegex: '.*'
