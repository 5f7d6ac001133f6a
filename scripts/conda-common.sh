# shellcheck shell=bash

# from_conda NAME PACKAGE...   Unpacks packages of conda-forge once into a folder of the cache, and prints the folder of their programs.
from_conda() {
  local log prefix=${XDG_CACHE_HOME:-$HOME/.cache}/connect/$1
  shift
  mkdir -p "${prefix%/*}"
  exec 9>"$prefix.lock"
  flock --wait 900 9
  if [[ $(cat "$prefix/packages" 2>/dev/null) != "$*" ]]; then
    if ! command -v micromamba >/dev/null; then
      printf '%s: install micromamba, so that this script can fetch %s.\n' "${0##*/}" "$*" >&2
      exit 1
    fi
    rm -rf -- "$prefix"
    if ! log=$(micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$@" 2>&1); then
      printf '%s: the packages could not be fetched:\n%s\n' "${0##*/}" "$log" >&2
      exit 1
    fi
    printf '%s\n' "$*" >"$prefix/packages"
  fi
  printf '%s\n' "$prefix/bin"
}
