# shellcheck shell=bash
# Sourced by the measure scripts: builds everything once, and runs a verb of the load tests.
set -euo pipefail

root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P)
# shellcheck source=scripts/dotnet-common.sh
source "$root/scripts/dotnet-common.sh"
worst=0 # the worst exit code so far: 3 (void) is worse than 1 (a target was missed)

build() {
  [[ -z ${CONNECT_BUILT-} ]] || return 0 # scripts/benchmarks has done it
  "$root/connect" --help >/dev/null # builds the programs if they are older than their sources
  complete_build "$root" BoardWeb || exit 3
  complete_build "$root" loadtests || exit 3
}

measure() {
  dotnet "$root/artifacts/bin/LoadTests/release/Connect.LoadTests.dll" "$@"
}

# Installs wrk, Galera and the other programs that only measurements need.
get_tools() {
  "$root/scripts/setup" --measure >&2
}

# A folder for a ring that is measured; outside the checkout, so that no other ring is in the way.
ring_folder() {
  mktemp -d "${TMPDIR:-/tmp}/connect-measure.XXXXXX"
}

# has_option NAME ARGUMENTS...
has_option() {
  local name=$1
  shift
  [[ " $* " == *" --$name"[\ =]* ]]
}

# Help begins with the comment at the top of the script, because the verb does not know the script's own arguments.
if [[ " $* " == *" --help "* || " $* " == *" -h "* ]]; then
  sed -n '1d; /^# shellcheck /q; /^#/!q; s/^# \?//p' "$0"
  echo
fi

# run_once VERB ARGUMENTS...: builds, measures and exits.
run_once() {
  build
  measure "$@"
  exit
}

# run_engines VERB ARGUMENTS...: builds, measures on a new ring of each engine, and exits with the worst code. Options that are given win.
# `positions` names the options that the first arguments stand for, with their defaults if the verb has others:
#   positions='engine signal=KILL,STOP port' run_engines failover "$@"
# An option with several values is measured with each.
run_engines() {
  local verb=$1 position name value line code lines=("") longer words
  local -A values=([engine]="mariadb mysql" [port]=8800)
  local names=()
  shift
  for position in ${positions-}; do
    name=${position%%=*}
    names+=("$name")
    if [[ $position == *=* ]]; then values[$name]=${position#*=}; fi
    if (($# > 0)) && [[ $1 != -* ]]; then
      values[$name]=${1:-${values[$name]-}}
      shift
    fi
  done
  if has_option help "$@"; then run_once "$verb" --help; fi
  for name in engine "${names[@]}" port; do
    if [[ -z ${values[$name]-} ]] || has_option "$name" "$@"; then continue; fi
    longer=()
    for line in "${lines[@]}"; do
      for value in ${values[$name]//,/ }; do longer+=("$line --$name $value"); done
    done
    lines=("${longer[@]}")
    values[$name]=
  done
  build
  trap 'exit 3' INT # the verb cleans up after Ctrl-C, and no further one may begin
  for line in "${lines[@]}"; do
    read -ra words <<<"$line"
    has_option data "$@" || words+=(--data "$(ring_folder)")
    code=0
    measure "$verb" "${words[@]}" "$@" || code=$?
    if ((code > worst)); then worst=$code; fi
  done
  exit "$worst"
}
