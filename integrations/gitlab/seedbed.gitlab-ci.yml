# Copy this file to your project, name your scenarios below, and add this to .gitlab-ci.yml:
#
#   include:
#     - local: seedbed.gitlab-ci.yml
#
# Set the variable SEEDBED_PACKAGE to the path of a wheel or an archive of Seedbed. Or put one line
# into seedbed-requirements.txt: a git URL of Seedbed with a revision, or a wheel.
seedbed:
  stage: test
  image: python:3.12-bookworm
  timeout: 2h
  # The head of ci.sh describes these variables and others. A variable of the pipeline overrides
  # them, so a nightly schedule can set SEEDBED_TIME to 1h.
  variables:
    SEEDBED_SCENARIOS: scenarios/*.textproto
    SEEDBED_TIME: 5m
    SEEDBED_COMMIT: $CI_COMMIT_SHA
  before_script:
    - |
      if [ -n "${SEEDBED_PACKAGE:-}" ]; then
        rm -rf .seedbed-ci/venv
        mkdir -p .seedbed-ci/venv
        case $SEEDBED_PACKAGE in
          *.tar.gz) tar -xz -C .seedbed-ci/venv --strip-components=1 <"$SEEDBED_PACKAGE" ;;
          *.whl)
            python3 -m venv --system-site-packages .seedbed-ci/venv
            .seedbed-ci/venv/bin/pip install --no-index --no-deps -I -- "$SEEDBED_PACKAGE"
            ;;
          *) echo "$SEEDBED_PACKAGE is neither a wheel (.whl) nor an archive (.tar.gz)"; exit 4 ;;
        esac
        unset SEEDBED_PACKAGE  # or ci.sh would install it again
      elif ! cmp -s seedbed-requirements.txt .seedbed-ci/venv/installed.txt; then
        python3 -m venv --clear .seedbed-ci/venv
        .seedbed-ci/venv/bin/pip install -v -r seedbed-requirements.txt
        cp seedbed-requirements.txt .seedbed-ci/venv/installed.txt
      fi
    - export PATH="$PWD/.seedbed-ci/venv/bin:$PATH"
  script:
    # Build your programs here.
    - bash .seedbed-ci/venv/share/seedbed/integrations/ci.sh
  cache:
    - key:
        prefix: seedbed-venv
        files: [seedbed-requirements.txt]
      paths: [.seedbed-ci/venv]
      when: always
    - key: seedbed-stores-$CI_JOB_NAME_SLUG-$CI_COMMIT_REF_SLUG
      paths: [.seedbed-ci/stores]
      when: always
  artifacts:
    when: always
    expose_as: Seedbed results
    paths: [seedbed-results/]
    reports:
      junit: seedbed-results/*.xml
