# Builds Seedbed with a compiler and libraries from conda-forge. Sourced after tools/dev/setup.sh by
# a script that has set `work` to its folder below build/.
# shellcheck shell=bash disable=SC2154,SC2034  # variables are shared with that script

toolchain=$work/toolchain
tools=$toolchain/bin/x86_64-conda-linux-gnu
conda_options=(--yes --override-channels --channel conda-forge)

refuse() {
  say "$*"
  exit "$exit_usage"
}

# step TITLE COMMAND...: shows the command's output only if it fails, and then exits.
step() {
  say "$1"
  "${@:2}" &>"$work/step.log" </dev/null && return
  tail -n 40 "$work/step.log" >&2
  say "that failed; ${work#"$root/"}/step.log has the whole output"
  exit "$exit_internal"
}

require_micromamba() {
  command -v micromamba >/dev/null ||
    refuse "micromamba is not on the PATH. It installs a compiler from conda-forge;" \
      "see https://mamba.readthedocs.io for how to get it"
}

# conda-forge has no Zydis, so the toolchain gets a copy of this machine's. Linking it shows at once
# whether it needs more than the toolchain's glibc.
add_zydis() {
  local prefix=${SEEDBED_ZYDIS_PREFIX:-/usr} folder
  for folder in "$prefix"/{lib/x86_64-linux-gnu,lib64,lib}; do
    [[ ! -e $folder/libZydis.so ]] || break
  done
  [[ -e $folder/libZydis.so && -d $prefix/include/Zydis && -d $prefix/include/Zycore ]] ||
    refuse "Zydis is not below $prefix. Install libzydis-dev, or set SEEDBED_ZYDIS_PREFIX;" \
      "see docs/guide/install.md"
  rm -rf "$toolchain"/lib/libZydis.so* "$toolchain"/include/{Zydis,Zycore}
  cp -RPp "$folder"/libZydis.so* "$toolchain/lib"
  cp -RLp "$prefix"/include/{Zydis,Zycore} "$toolchain/include"
  step "checking that Zydis has version 4 and needs only the toolchain's glibc" \
    "$tools-g++" -shared -o "$work/zydis_check.so" "$toolchain/lib/libZydis.so" \
    -Wl,--no-allow-shlib-undefined,--require-defined=ZydisDecoderDecodeOperands
}

# configure_with_toolchain LINKER_FLAGS [-DNAME=VALUE...]: configures $work/build so that it finds
# no library of this machine.
configure_with_toolchain() {
  step "configuring" cmake -S "$root" --preset release -B "$work/build" -DCCACHE=OFF \
    -DCMAKE_CXX_COMPILER="$tools-g++" -DCMAKE_PREFIX_PATH="$toolchain" \
    -DCMAKE_IGNORE_PREFIX_PATH="/;/usr;/usr/local" \
    -DCMAKE_CXX_FLAGS="-isystem $toolchain/include -ffile-prefix-map=$root/=" \
    -DCMAKE_EXE_LINKER_FLAGS="$1 -L$toolchain/lib -Wl,-rpath,$toolchain/lib" "${@:2}"
}
