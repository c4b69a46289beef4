# Decides what this system lacks, before anything is installed. Sourced by tools/dev/setup.sh.
# Callers name packages as Debian does; packages.txt has the rest.
# shellcheck shell=bash disable=SC2154  # setup.sh and its caller set the other variables

os_release=/etc/os-release

# system_family: prints debian, fedora or other.
system_family() (
  # shellcheck source=/dev/null
  [[ ! -r $os_release ]] || source "$os_release"
  case " ${ID:-} ${ID_LIKE:-} " in
    *' debian '* | *' ubuntu '*) echo debian ;;
    *' fedora '*) echo fedora ;;
    *) echo other ;;
  esac
)

# look_up_package PACKAGE: sets `fedora`, `kind`, `name` and `oldest` to its row of packages.txt.
# A package without a row has one name everywhere, which is also that of its command.
look_up_package() {
  local debian
  while read -r debian fedora kind name oldest; do
    if [[ $debian == "$1" ]]; then oldest=${oldest#-} && return; fi
  done <"$root/tools/dev/setup/packages.txt"
  fedora=$1 kind=command name=$1 oldest=''
}

# is_older VERSION OLDEST: false if either is empty.
is_older() { [[ $1 && $2 ]] && ! printf '%s\n' "$2" "$1" | sort --check=quiet --version-sort; }

# offered_version PACKAGE: the upstream version that apt has or would install, if it knows one.
offered_version() {
  LC_ALL=C apt-cache policy "$1" 2>/dev/null |
    sed -nE '/Candidate:/{s/.*Candidate: ([0-9]+:)?([0-9.]*).*/\2/p;q}'
}

say_ways_without_packages() {
  say "a wheel or an archive needs none of this, and tools/dev/release makes both without root;"
  say "see docs/guide/install.md"
}

# refuse_old_versions FAMILY PACKAGE...: exits if a command on the PATH is too old, or else the
# package that Debian's family would install.
refuse_old_versions() {
  local package fedora kind name oldest version where is_refused=''
  for package in "${@:2}"; do
    look_up_package "$package"
    [[ $oldest ]] || continue
    version=''
    if [[ $kind == command ]] && where="$(command -v "$name") is"; then
      version=$("$name" --version | sed -nE '1{s/\([^)]*\)//;s/.* ([0-9]+\.[0-9.]+).*/\1/p}')
    elif [[ $1 == debian ]]; then
      where="this system offers" version=$(offered_version "$package")
    fi
    if is_older "$version" "$oldest"; then
      say "building needs $name $oldest or later, and $where $version"
      is_refused=1
    fi
  done
  [[ $is_refused ]] || return 0
  say "nothing was installed"
  say_ways_without_packages
  exit "$exit_usage"
}

# unmet_packages FAMILY PACKAGE...: those whose content is nowhere to be found, one a line.
unmet_packages() {
  local package fedora kind name oldest candidates=("${@:2}") scratch
  if [[ $1 == debian ]]; then mapfile -t candidates < <(missing_packages "${@:2}"); fi
  scratch=$(mktemp -d)
  for package in "${candidates[@]}"; do
    look_up_package "$package"
    [[ $1 == debian || $fedora != - ]] || continue
    case $kind in
      command) command -v "$name" ;;
      module) python3 -c "import $name" ;;
      library)
        cmake -S "$root/tools/dev/setup" -B "$scratch" -G Ninja -DCMAKE_CXX_COMPILER=g++ \
          "-DNAME=$name" "-DVERSION=$oldest"
        ;;
    esac &>/dev/null </dev/null || echo "$package"
  done
  rm -rf "$scratch"
}

# refuse_missing FAMILY PACKAGE...: names the packages as this system does, and exits.
refuse_missing() {
  local package fedora kind name oldest of_fedora=() names=()
  for package in "${@:2}"; do
    look_up_package "$package"
    if [[ $kind == module ]]; then name=$package; fi
    of_fedora+=("$fedora") names+=("$name")
  done
  case $1 in
    debian)
      say "missing Debian packages: ${*:2}"
      say "install them with: apt-get install ${*:2}"
      ;;
    fedora)
      say "missing Fedora packages: ${of_fedora[*]}"
      say "install them with: dnf install ${of_fedora[*]}"
      ;;
    *) say "install this system's development packages of: ${names[*]}" ;;
  esac
  say "if they are installed elsewhere, set PATH, CMAKE_PREFIX_PATH, CXXFLAGS and LDFLAGS"
  say_ways_without_packages
  exit "$exit_usage"
}

# require_packages PACKAGE...: installs what is missing, or names it and exits. A stamp remembers a
# list that was complete; a package removed later shows up as a failing build.
require_packages() {
  local stamp=$root/build/.packages family unmet
  require_linux
  if grep -qxF "$*" "$stamp" 2>/dev/null; then return; fi
  family=$(system_family)
  refuse_old_versions other "$@"  # first, because an old CMake would find no library
  mapfile -t unmet < <(unmet_packages "$family" "$@")
  mkdir -p "$root/build"
  if ((${#unmet[@]} > 0)); then
    refuse_old_versions "$family" "${unmet[@]}"
    if [[ $family != debian ]] || ! may_install; then refuse_missing "$family" "${unmet[@]}"; fi
    if [[ ! $(offered_version "${unmet[0]}") ]]; then  # a new system has no lists
      apt update
      refuse_old_versions "$family" "${unmet[@]}"
    fi
    install_packages "${unmet[@]}" || refuse_missing "$family" "${unmet[@]}"
    if [[ " $* " == *' g++ '* ]]; then wish_packages ccache; fi
  fi
  echo "$*" >>"$stamp"
}
