# shellcheck shell=bash disable=SC2154 # scripts/test sets the variables
# Part of scripts/test. It makes the queue of groups, and works through it. Groups run side by side, because most tests also wait.

# All tests of the last build, as one JSON list. Finding them takes seconds, so the answer stays beside each program.
all_tests() {
  local name program lists=()
  for name in BoardWeb.Tests RingDaemon.Tests; do
    program=artifacts/bin/$name/release/$name
    lists+=("$program.tests.json")
    [[ ${lists[-1]} -nt $program.dll ]] && continue
    "$program" -noColor -noLogo -preEnumerateTheories -list full/json >"${lists[-1]}.$$" || return
    mv -- "${lists[-1]}.$$" "${lists[-1]}"
  done
  # Some names have halves of surrogate pairs, which jq refuses.
  sed -E 's/\\u[Dd][89A-Fa-f][0-9A-Fa-f]{2}/\\uFFFD/g' "${lists[@]}" | jq --slurp --compact-output add
}

plan() {
  all_tests | jq --arg run "$run" --arg only "$only" --rawfile page docs/start/guarantees.md --slurpfile costs config/tests/costs.json \
    --from-file config/tests/plan.jq --args "${parts[@]}"
}

record_costs() {
  local tests costs
  tests=$(all_tests)
  costs=$(jq --null-input --sort-keys --slurpfile costs config/tests/costs.json --slurpfile tests <(printf %s "$tests") \
    --from-file config/tests/record.jq "$logs"/*.json)
  printf '%s\n' "$costs" >config/tests/costs.json
}

# Prints the commit if the checkout has no other changes.
clean_commit() { [[ -z $(git status --porcelain 2>&1) ]] && git rev-parse HEAD 2>/dev/null; }

# resume NAME PROGRAM ARGUMENTS...   Takes a group's result from an earlier run of this commit, or runs it and keeps the result if it passes.
resume() {
  local log kept
  log=$(log_of "$1")
  # Variables like CONNECT_MYSQL_PREFIX and CONNECT_HISTORY_SECONDS change what is tested.
  kept=$results/$({ printf '%s\n' "$@" && env | sed -n '/^CONNECT_TEST_LIMIT=/d; /^CONNECT_/p' | sort; } | sha256sum | cut -c1-16)
  if [[ $fresh == no && -d $kept ]]; then
    cp -- "$kept"/* "$logs"
    printf '%s: passed in an earlier run of this commit\n' "$1"
    return
  fi
  rm -rf -- "$kept"
  group "$@"
  if [[ $(<"$log.ended") != '0 '* ]] || ! is_complete "$1" "$planned"; then
    # The run may be stopped before its summary, and the next one deletes the logs.
    cp -- "$log.log" "$results/failed-$(date +%s)-${log##*/}.log"
    printf '%s: FAILED; a copy of its log is in %s\n' "$1" "$results"
    return
  fi
  printf '%s: passed\n' "$1"
  [[ $(clean_commit) == "${results##*/}" ]] || return 0
  # Tests that lacked a tool or root get another chance. Those that ask for one of these variables get it when that is set.
  (($(jq '[.results.tests[] | select(.status == "skipped")] | length' "$log.json") \
    <= $(grep -A 1 -F '[SKIP]' "$log.log" | grep -cE 'CONNECT_(FORUM_SAMPLES|IMPORT_MAILS)' || true))) || return 0
  mkdir "$kept.$$"
  cp -- "$log".{log,json,ended} "$kept.$$"
  mv -T -- "$kept.$$" "$kept"
}

# run_queue PLAN   Starts each group as soon as there is room for it, and notes it in $groups, $sizes and, with whole rings, $stories.
run_queue() {
  local entries entry name program has_rings width planned arguments
  mapfile -t entries < <(jq -r '.[] | [.name, .program, .stories, .width, (.tests | length), .arguments[]] | @tsv' <<<"$1")
  for entry in "${entries[@]}"; do
    IFS=$'\t' read -r name program has_rings width planned entry <<<"$entry"
    IFS=$'\t' read -r -a arguments <<<"$entry"
    while (($(jobs -rp | wc -l) >= width)); do wait -n || true; done
    groups+=("$name") sizes+=("$planned")
    [[ $has_rings == false ]] || stories+=("$name")
    run_entry "$name" "$program" "${arguments[@]}" &
  done
  wait
}

run_entry() {
  if [[ $1 == histories* ]]; then
    export DOTNET_TC_CallCountThreshold=1E # they run long enough to profit from optimized code
    limit=$((limit + ${CONNECT_HISTORY_SECONDS:-0}))
  fi
  if [[ -n $results ]]; then resume "$@"; else group "$@"; fi
}
