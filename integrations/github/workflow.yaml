# Copy this file to .github/workflows/seedbed.yaml, and name your scenarios in the last step.
# Put one line into seedbed-requirements.txt: a git URL of Seedbed with a revision, or a wheel.
# A git URL compiles once; SEEDBED_SYSTEMS=none in that step leaves out the built-in systems.
name: Seedbed

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

jobs:
  hunt:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: python:3.12-bookworm
      options: --cap-add SYS_PTRACE --security-opt seccomp=unconfined # for unmodified programs
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false

      # The installation is saved at once, so that a job that finds a bug keeps it too.
      - name: Restore Seedbed
        id: installed
        uses: actions/cache/restore@v5
        with:
          path: .seedbed-ci/venv
          key: seedbed-venv-python3.12-${{ hashFiles('seedbed-requirements.txt') }}
      - name: Install Seedbed
        if: steps.installed.outputs.cache-hit != 'true'
        run: |
          python3 -m venv .seedbed-ci/venv
          .seedbed-ci/venv/bin/pip install -v -r seedbed-requirements.txt
      - name: Save Seedbed
        if: steps.installed.outputs.cache-hit != 'true'
        uses: actions/cache/save@v5
        with:
          path: .seedbed-ci/venv
          key: ${{ steps.installed.outputs.cache-primary-key }}
      - name: Put Seedbed on the PATH
        run: echo "$PWD/.seedbed-ci/venv/bin" >>"$GITHUB_PATH"

      # Build your programs here.

      - uses: ./.seedbed-ci/venv/share/seedbed/integrations/github
        with:
          scenarios: scenarios/*.textproto
          time: ${{ github.event_name == 'schedule' && '1h' || '5m' }}
