# Shell functions that tools/seedbed, tools/test and the scripts beside this file share. Sourced,
# never run: the caller sets `root` to the repository first. Everything said here goes to stderr, so
# that stdout belongs to the program.
#
#   SEEDBED_NO_INSTALL=1   name missing packages and stop instead of installing them
#   SEEDBED_JOBS=N         how many compilers at once (default: see default_jobs)

source "$root/tools/dev/system.sh"
source "$root/tools/dev/setup/requirements.sh"

packages_build=(g++ cmake ninja-build libboost-context-dev libprotobuf-dev protobuf-compiler
  libfmt-dev libcli11-dev nlohmann-json3-dev libsqlite3-dev zlib1g-dev libsodium-dev
  libzydis-dev libelf-dev libdw-dev libyaml-dev libre2-dev libarchive-dev)
packages_test=(libgtest-dev git python3)
# What each mode of tools/test adds. A test whose package is absent is skipped, and says so.
packages_quick=(ccache curl gdb musl-tools procps python3-redis python3-venv python3-yaml
  redis-tools zstd)
# A pass holds only for the same packages, so the linters must not install theirs during the run.
packages_ci=(clang libclang-rt-dev clang-tidy clang-format-14 checkstyle shellcheck valgrind
  g++-aarch64-linux-gnu libbenchmark-dev libraft-dev chromium python3-psycopg2 libicu72 libxml2
  tzdata junit5)
packages_full=(file dpkg-dev iproute2 e2fsprogs xfsprogs etcd-client python3-etcd3 rsync
  libmunge2 libhwloc15 libnuma1 liblz4-1 libaio1 liburing2 libedit2 libncurses6 tshark)
# Installing these would start a service, so the tests get their programs by unpack_servers().
servers_ci=(postgresql-15)
servers_full=(etcd-server parallel munge slurmctld slurmd slurm-client slurm-wlm-basic-plugins
  mariadb-server mariadb-server-core mariadb-client mariadb-client-core)

exit_internal=3  # the build is broken
exit_usage=4     # something that only the user can change

say() { echo "seedbed: $*" >&2; }

# missing_packages NAME...: those of the names that are not installed, one a line.
missing_packages() {
  local installed
  installed=$(dpkg-query --show --showformat '${db:Status-Status} ${Package}\n' "$@" 2>/dev/null)
  local name
  for name in "$@"; do
    grep -qxF "installed $name" <<<"$installed" || echo "$name"
  done
}

# may_install: whether packages can be installed here; sets `as_root`, a prefix for the command.
may_install() {
  as_root=()
  [[ ${SEEDBED_NO_INSTALL:-} != 1 ]] || return 1
  [[ $EUID -ne 0 ]] || return 0
  command -v sudo >/dev/null || return 1
  if [[ -t 0 && -t 2 ]]; then as_root=(sudo); else as_root=(sudo -n); fi
  "${as_root[@]}" true 2>/dev/null
}

# follow FUNCTION STATE: gives FUNCTION each line that is read. FUNCTION sets `state` where a line
# says how far things are, and may set `due` to the value of SECONDS at which it expects the end. On
# a terminal the state is a line that is written again and again; elsewhere it is said every 15
# seconds, also while nothing happens.
follow() {
  local state=$2 due='' live='' line='' part begun=$SECONDS said=$SECONDS status=0 progress
  if [[ -t 2 ]]; then live=$'\r\e[K'; fi
  while ((status == 0 || status > 128)); do  # above 128: a second has passed, perhaps within a line
    IFS= read -r -t 1 part
    status=$? line+=$part
    if ((status <= 128)) && [[ $line ]]; then
      "$1" "$line"
      line=''
    fi
    progress="$state, $((SECONDS - begun)) s"
    if [[ $due ]] && ((due - SECONDS >= 60)); then
      progress+=", about $(((due - SECONDS + 30) / 60)) min left"
    elif [[ $due ]]; then
      progress+=", less than a minute left"
    fi
    if [[ $live ]]; then
      printf '%sseedbed: %s' "$live" "$progress" >&2
    elif ((SECONDS - said >= 15)); then
      say "$progress"
      said=$SECONDS
    fi
  done
  printf '%s' "$live" >&2
}

# For follow(): a line of apt-get. What does not say how far it is goes to the log.
follow_apt() {
  local kind percent
  IFS=: read -r kind _ percent _ <<<"$1"
  case $kind in
    dlstatus) state="downloading, ${percent%.*} %" ;;
    pmstatus) state="installing, ${percent%.*} %" ;;
    *) echo "$1" >>"$root/build/install.log" ;;
  esac
}

# step_cost DIRECTORY STEP: sets `cost` for a step that ninja describes as STEP. The unit is the
# time that a compiler takes for one byte of our sources; the constants are fitted to a cold build.
step_cost() {
  local object=${2##* } files=() sizes
  case $2 in
    'Building '*.gch) cost=60000 && return ;;
    'Building '*) cost=10000 ;;  # for the headers
    'Linking '*' executable '*) cost=10000 && return ;;
    *) cost=1000 && return ;;
  esac
  # FOLDER/CMakeFiles/TARGET.dir/SOURCE.o, where SOURCE has __ for each ..
  local folder=${object%%CMakeFiles/*} source=${object#*.dir/}
  source=${source//__\//..\/} source=$folder${source%.o}
  case $source in
    */combined/*) mapfile -t files < <(sed -n 's/^#include "\(.*\)"$/\1/p' "$1/$source") ;;
    *_test_[0-9]*.cc) files=("$root/$folder"*.cc) ;;  # the build has yet to combine these
    *) files=("$source") ;;
  esac
  sizes=$(cd "$root" && cat "${files[@]}" </dev/null 2>/dev/null | wc -c) || true
  cost=$((cost + sizes))
}

# plan_build DIRECTORY TARGET...: fills the table `step_costs` with the steps that ninja is going to
# run, and sets `total_cost`.
plan_build() {
  local step cost
  total_cost=0
  # With its absolute path, the manifest is no target. Otherwise a dry run would end at its check.
  while IFS= read -r step; do
    [[ $step == '> '* ]] || continue
    step_cost "$1" "${step#> }"
    step_costs[${step#> }]=$cost
    total_cost=$((total_cost + cost))
  done < <(NINJA_STATUS='> ' ninja -C "$1" -f "$1/build.ninja" -n "${@:2}" </dev/null 2>/dev/null)
}

# For follow(): a line of ninja, after plan_build(). What does not say how far it is went wrong, or
# is a warning. The estimate assumes that the rest of the cost is worked off at the same speed.
follow_ninja() {
  case $1 in
    '-- '* | 'ninja: Entering directory'* | 'ninja: no work to do.') ;;
    '['*/*'] '?*)
      state="building, ${1%%]*}" state=${state/[/} state="${state/\// of } steps"
      local step=${1#*] }
      finished_cost=$((finished_cost + ${step_costs[$step]:-0}))
      if ((finished_cost > total_cost / 20)); then  # the first few steps say too little
        due=$((begun + (SECONDS - begun) * total_cost / finished_cost))
      fi
      ;;
    *) printf '%s%s\n' "$live" "$1" >&2 ;;
  esac
}

# apt ARGUMENT...: runs apt-get, shows how far it is, and logs the rest.
apt() {
  "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 apt-get -q -y \
    -o DPkg::Lock::Timeout=300 -o APT::Status-Fd=1 "$@" </dev/null 2>&1 |
    follow follow_apt "asking for packages"
  return "${PIPESTATUS[0]}"
}

# install_packages NAME...: true if all of them are there afterwards.
install_packages() {
  mkdir -p "$root/build"
  : >"$root/build/install.log"
  say "installing Debian packages, with what they need: $*"
  apt install --no-install-recommends "$@" ||
    { apt update && apt install --no-install-recommends "$@"; } ||
    { say "that failed; the end of build/install.log:"
      tail -n 15 "$root/build/install.log" >&2
      return 1; }
}

# wish_packages NAME...: installs what is missing if it can; never fails. Sets `absent_packages`.
# What this system does not offer keeps nothing else from being installed.
wish_packages() {
  absent_packages=()
  [[ $(system_family) == debian ]] || return 0
  mapfile -t absent_packages < <(missing_packages "$@")
  if ((${#absent_packages[@]} == 0)) || ! may_install; then return 0; fi
  local offered
  compgen -G '/var/lib/apt/lists/*_Packages*' >/dev/null || apt update  # a new system has no lists
  mapfile -t offered < <(apt-cache madison "${absent_packages[@]}" | awk '{print $1}' | sort -u)
  if ((${#offered[@]} > 0)); then install_packages "${offered[@]}"; fi
  mapfile -t absent_packages < <(missing_packages "$@")
}

# unpack_servers NAME...: puts the programs of those packages on the PATH, without installing them.
# Never fails: a test whose server is missing is skipped.
unpack_servers() {
  local folder=$root/build/servers name
  [[ $(system_family) == debian ]] || return 0
  for name in $(missing_packages "$@"); do
    if [[ ! -e $folder/$name.unpacked && ${SEEDBED_NO_INSTALL:-} != 1 ]]; then
      say "unpacking the Debian package $name into build/servers"
      (mkdir -p "$folder" && cd "$folder" && apt-get -q download "$name" >download.log 2>&1 &&
        dpkg-deb --extract "$name"_*.deb . && rm "$name"_*.deb && touch "$name.unpacked") ||
        say "that failed: see build/servers/download.log"
    fi
  done
  if [[ -d $folder ]]; then export PATH=$PATH:$folder/usr/bin:$folder/usr/sbin; fi
  local postgres=$folder/usr/lib/postgresql/15/bin
  if [[ -d $postgres ]]; then export PATH=$PATH:$postgres; fi
}

# clang_tool NAME [VERSION]: the command for one of Clang's tools: of that version, or else of the
# newest that is here. Fails if there is none.
clang_tool() {
  local newest
  newest=$(compgen -c "$1-" | grep -xE '.*-[0-9]+' | sort -V | tail -n 1)
  command -v "$1-${2:-}" || command -v "${newest:-$1}"
}

# newest_clang: the compiler for the presets that ask for Clang.
newest_clang() { clang_tool clang++; }

# configure PRESET [-DNAME=VALUE...]: runs cmake if there is no build directory yet, or if a value
# is given; ninja does it from then on.
configure() {
  local directory=$root/build/$1 compiler=()
  [[ ! -f $directory/build.ninja || $# -gt 1 ]] || return 0
  case $1 in
    clang* | fuzz)
      compiler=("-DCMAKE_CXX_COMPILER=$(newest_clang)") ||
        { say "preset $1 takes Clang, which is not installed"; return 1; }
      ;;
  esac
  mkdir -p "$directory"
  say "configuring build/$1"
  (cd "$root" && cmake --preset "$1" "${compiler[@]}" "${@:2}") >"$directory/configure.log" 2>&1 ||
    { tail -n 40 "$directory/configure.log" >&2; return 1; }
}

# default_jobs: one compiler for each processor, but at most one for each 2 GB of memory that the
# machine or the container has.
memory_limit_files=(/sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes)
default_jobs() {
  local count bytes each=2000000000
  count=$(nproc)
  for bytes in $(($(getconf _PHYS_PAGES) * $(getconf PAGESIZE))) \
    $(grep -hsxE '[0-9]+' "${memory_limit_files[@]}"); do
    if ((bytes / each < count)); then count=$((bytes / each)); fi
  done
  echo $((count > 0 ? count : 1))
}

# build PRESET TARGET...: configures and builds, and shows how far it is, an estimate of the time
# that is left, and what went wrong.
build() {
  local directory=$root/build/$1 preset=$1 total_cost finished_cost=0
  local -A step_costs=()
  shift
  configure "$preset" || return
  plan_build "$directory" "$@"
  NINJA_STATUS='[%f/%t] ' ninja -C "$directory" -j "${SEEDBED_JOBS:-$(default_jobs)}" -k 0 "$@" \
    </dev/null 2>&1 | tee "$directory/build.log" |
    follow follow_ninja "building $preset"
  return "${PIPESTATUS[0]}"
}

# has_target PRESET TARGET: whether the build has such a target.
has_target() {
  ninja -C "$root/build/$1" -t query "$2" >/dev/null 2>&1
}
