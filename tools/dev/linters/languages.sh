# One function for each language: lint_LANGUAGE FILE... installs the linters if they are missing,
# and prints their findings. It returns 0 if the files are clean, `exit_usage` if a linter cannot be
# installed, and 1 otherwise. Sourced by tools/dev/lint after setup.sh, and run from the root.
# shellcheck shell=bash disable=SC2154  # `root` and `exit_usage` come from the caller

settings=$root/tools/dev/linters
installed=$root/build/linters

# need PACKAGES COMMAND...: installs the Debian packages unless the command succeeds already.
need() {
  local packages
  read -ra packages <<<"$1"
  shift
  "$@" &>/dev/null || wish_packages "${packages[@]}"
  "$@" &>/dev/null || { say "missing Debian packages: ${packages[*]}"; return 1; }
}

# install_pinned FOLDER LIST FUNCTION: calls FUNCTION in a fresh build/linters/FOLDER, unless that
# folder was installed from the same list of versions.
install_pinned() {
  local folder=$installed/$1 list=$settings/$2
  if cmp -s "$list" "$folder/.installed"; then return; fi
  if [[ ${SEEDBED_NO_INSTALL:-} == 1 ]]; then
    say "not installed: the linters of tools/dev/linters/$2"
    return 1
  fi
  say "installing the linters of tools/dev/linters/$2"
  rm -rf "$folder" && mkdir -p "$folder" && cp "$list" "$folder" &&
    (cd "$folder" && "$3") >&2 && cp "$list" "$folder/.installed"
}

install_with_pip() {
  python3 -m venv . && bin/pip install --quiet --disable-pip-version-check -r requirements.txt
}

install_schemas() {
  python3 -m venv . && bin/pip install --quiet --disable-pip-version-check -r schemas.txt
}

# Debian 12 has Go 1.19, which can neither build actionlint nor switch to a later toolchain. It can
# download one, because Go publishes its toolchains as modules.
install_with_go() {
  local oldest=go1.25 toolchain go=(go)
  if ! printf '%s\n' "$oldest" "$(go env GOVERSION)" | sort --version-sort --check=quiet; then
    toolchain=golang.org/toolchain@v0.0.1-go1.26.8.linux-$(go env GOHOSTARCH)
    go mod download "$toolchain" && cp -r "$(go env GOMODCACHE)/$toolchain" toolchain &&
      chmod -R u+wx toolchain || return
    go=(env "GOROOT=$PWD/toolchain" toolchain/bin/go)
  fi
  GOBIN=$PWD CGO_ENABLED=0 "${go[@]}" install "$(cat actionlint.txt)" && rm -rf toolchain
}

install_with_npm() { npm install --loglevel=error --no-audit --no-fund --ignore-scripts; }

need_node_linters() {
  need 'nodejs npm' npm --version && install_pinned node package.json install_with_npm
}

# folder_with NAME FILE: the nearest folder above FILE that has a file NAME. Fails if there is none.
folder_with() {
  local folder=$2
  while [[ $folder != . && $folder != / ]]; do
    folder=$(dirname "$folder")
    if [[ -f $folder/$1 ]]; then echo "$folder" && return; fi
  done
  return 1
}

# findings_in FILES FOLDER COMMAND...: runs, in FOLDER, a linter that reads a whole package and
# begins each finding with a path. Drops the findings in files that are not among FILES (one a
# line). Fails if a finding is left, or if the command failed without any.
findings_in() {
  local files=$1 folder=$2 output line path status=0 kept=0 dropped=0
  output=$(cd "$folder" && "${@:3}" 2>&1) || status=1
  while IFS= read -r line; do
    path=$folder/${line%%[:(]*}
    if [[ ! -f $path ]]; then continue; fi
    if grep -qxF "$(realpath --relative-to=. "$path")" <<<"$files"; then
      echo "$folder/${line#./}"
      kept=1
    else
      dropped=1
    fi
  done <<<"$output"
  if ((status && !kept && !dropped)); then echo "$output" && return 1; fi
  ((!kept))
}

# Nothing is compiled: build/lint has the flags of the preset `release`, and the generated headers.
prepare_cpp() {
  cmake --preset release -B "$1" -DSEEDBED_TESTS=ON -DSEEDBED_COMBINE=OFF &&
    git ls-files --cached --others --exclude-standard '*.proto' \
      ':!tests/released' ':!tests/consumer' |
    xargs protoc --cpp_out="$1/generated" -I .
}

lint_cpp() {
  local folder=$root/build/lint
  need clang-tidy clang_tool clang-tidy 14 || return "$exit_usage"
  mkdir -p "$folder/generated"
  if ! prepare_cpp "$folder" &>"$folder/prepare.log"; then
    tail -n 40 "$folder/prepare.log"
    return 1
  fi
  python3 "$settings/clang_tidy.py" "$(clang_tool clang-tidy 14)" "$folder" \
    "${SEEDBED_JOBS:-$(nproc)}" "$@" || return 1
}

lint_c() {
  need clang-tidy clang_tool clang-tidy 14 || return "$exit_usage"
  "$(clang_tool clang-tidy 14)" --quiet --config-file="$settings/clang_tidy_c.yaml" "$@" \
    -- -D_GNU_SOURCE -Wall -Wextra -fno-caret-diagnostics || return 1
}

lint_java() {
  local file status=0
  need default-jdk-headless javac -version && need checkstyle command -v checkstyle &&
    need junit5 test -f /usr/share/java/junit-platform-launcher.jar || return "$exit_usage"
  local junit
  junit=$(printf '%s:' /usr/share/java/{junit4,junit-jupiter-api,apiguardian-api}.jar \
    /usr/share/java/junit-platform-{commons,engine,launcher}.jar)
  checkstyle -c "$settings/checkstyle.xml" "$@" || status=1
  # One file at a time: programs in different folders may have classes of the same name.
  for file in "$@"; do
    javac -Xlint:all -Werror -encoding UTF-8 -implicit:none -d "$installed/classes" \
      -cp "${junit%:}" -sourcepath "$(dirname "$file"):nodes/java" "$file" || status=1
  done
  return $status
}

lint_python() {
  local bin=$installed/python/bin file status=0
  need python3-venv python3 -c 'import ensurepip' &&
    install_pinned python requirements.txt install_with_pip || return "$exit_usage"
  "$bin/ruff" check --quiet --no-cache --config "$settings/ruff.toml" "$@" || status=1
  # One file at a time: scripts in different folders may have the same module name.
  for file in "$@"; do
    if [[ /$file == */tests/* || $file == *_test.py || /$file == */test_*.py ]]; then continue; fi
    MYPYPATH=$root/nodes/python:$root/nodes/python/store:$root/tools/dev \
      "$bin/mypy" --strict --follow-imports=silent --no-error-summary \
      --config-file "$settings/mypy.ini" --cache-dir "$installed/mypy" "$file" || status=1
  done
  return $status
}

lint_go() {
  local folder package status=0
  need golang-go go version || return "$exit_usage"
  while read -r folder; do
    package=(.)
    folder_with go.mod "$folder/file" >/dev/null || package=("$root/$folder"/*.go)
    findings_in "$(printf '%s\n' "$@")" "$folder" go vet "${package[@]}" || status=1
  done < <(dirname "$@" | sort -u)
  return $status
}

# clippy_crate: lints the crate of the current folder, and leaves no new lock file there. Lints are
# capped at warnings, so that cargo fails only if the crate does not compile.
clippy_crate() {
  local had_lock=0 status=0 output
  if [[ -f Cargo.lock ]]; then had_lock=1; fi
  output=$(cargo clippy --quiet --all-targets --message-format short \
    --target-dir "$installed/cargo" -- --cap-lints warn 2>&1) || status=1
  if ((!had_lock)); then rm -f Cargo.lock; fi
  # The indentation keeps findings_in from dropping a compile error in an older file.
  if ((status)); then echo "  ${output//$'\n'/$'\n'  }"; else echo "$output"; fi
  return $status
}

lint_rust() {
  local file crate status=0 rust='cargo rust-clippy'
  local -A crates=()
  # Debian 12's default Rust, 1.63, is too old for serde_json.
  if grep -qsx VERSION_CODENAME=bookworm /etc/os-release; then
    rust='cargo-web rust-web-clippy'
  fi
  need "$rust" cargo clippy --version || return "$exit_usage"
  for file in "$@"; do
    if crate=$(folder_with Cargo.toml "$file"); then
      crates[$crate]=1
    else
      clippy-driver --edition 2021 --emit metadata --out-dir "$installed/cargo" -D warnings \
        "$file" || status=1
    fi
  done
  for crate in "${!crates[@]}"; do
    findings_in "$(printf '%s\n' "$@")" "$crate" clippy_crate || status=1
  done
  return $status
}

lint_javascript() {
  need_node_linters || return "$exit_usage"
  cp "$settings/eslint.config.mjs" "$installed/node"
  "$installed/node/node_modules/.bin/eslint" --config "$installed/node/eslint.config.mjs" \
    --max-warnings 0 "$@" || return 1
}

# need_packages_of FOLDER: installs the packages of its lock file, for their types.
need_packages_of() {
  if [[ ! -f $1/package-lock.json || $1/node_modules -nt $1/package-lock.json ]]; then return; fi
  if [[ ${SEEDBED_NO_INSTALL:-} == 1 ]]; then
    say "not installed: the packages of $1/package-lock.json"
    return 1
  fi
  (cd "$1" && npm ci --loglevel=error --no-audit --no-fund --ignore-scripts) >&2
}

lint_typescript() {
  local modules=$installed/node/node_modules file project loose=() status=0
  local tsc=("$modules/.bin/tsc" --noEmit --pretty false)
  local -A projects=()
  need_node_linters || return "$exit_usage"
  lint_javascript "$@" || status=1
  for file in "$@"; do
    if project=$(folder_with tsconfig.json "$file"); then
      projects[$project]=1
    else
      loose+=("$file")
    fi
  done
  for project in "${!projects[@]}"; do
    need_packages_of "$project" || return "$exit_usage"
    "${tsc[@]}" --project "$project" || status=1
  done
  if ((${#loose[@]} > 0)); then
    "${tsc[@]}" --strict --skipLibCheck --target es2022 --module nodenext \
      --moduleDetection force --typeRoots "$modules/@types" "${loose[@]}" || status=1
  fi
  return $status
}

lint_shell() {
  need shellcheck shellcheck --version || return "$exit_usage"
  shellcheck --external-sources --source-path=SCRIPTDIR --format=gcc "$@" || return 1
}

# lint_workflow FILE: actionlint reads it in a project that has the action where an installation
# puts it, and so also checks the inputs that the workflow gives to the action.
lint_workflow() {
  local project status=0
  project=$(mktemp -d)
  mkdir -p "$project"/{.git,.github/workflows,.seedbed-ci/venv/share/seedbed}
  cp -r integrations "$project/.seedbed-ci/venv/share/seedbed"
  cp "$1" "$project/.github/workflows"
  (cd "$project" && "$installed/actionlint/actionlint") || status=1
  rm -rf "$project"
  return $status
}

lint_yaml() {
  local bin=$installed/schemas/bin file status=0
  local schema=("$bin/check-jsonschema" --builtin-schema)
  # Without shellcheck, actionlint would silently skip the scripts in a workflow.
  need python3-venv python3 -c 'import ensurepip' && need golang-go go version &&
    need shellcheck shellcheck --version &&
    install_pinned schemas schemas.txt install_schemas &&
    install_pinned actionlint actionlint.txt install_with_go || return "$exit_usage"
  for file in "$@"; do
    case $file in
      */github/action.yaml | .github/*/action.y*ml)
        "${schema[@]}" vendor.github-actions "$file"
        ;;
      */github/* | .github/workflows/*)
        "${schema[@]}" vendor.github-workflows "$file" && lint_workflow "$file"
        ;;
      */gitlab/*) "${schema[@]}" vendor.gitlab-ci "$file" ;;
      */kubernetes/*) "$bin/kubernetes-validate" --strict --kubernetes-version 1.33 "$file" ;;
      *) say "no linter knows $file" && false ;;
    esac || status=1
  done
  return $status
}
