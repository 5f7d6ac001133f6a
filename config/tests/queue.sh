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
  mend_json "${lists[@]}" | jq --slurp --compact-output add
}

plan() {
  all_tests | jq -L config/tests --arg run "$run" --arg only "$only" --rawfile page docs/start/guarantees.md \
    --slurpfile history "$history" --from-file config/tests/plan.jq --args "${parts[@]}"
}

# run_queue PLAN   Starts each group as soon as there is room for it, and notes it in $groups, $sizes and, with whole rings, $stories.
# With a $deadline, it leaves out the groups that would not end in time, and notes in $too_long those that need more than a whole run.
run_queue() {
  local entries entry name program part has_rings width seconds planned keys arguments running=1 available=$((deadline - SECONDS))
  mapfile -t entries < <(jq -r '.[]
    | [.name, .program, .part, .stories, .width, .seconds, (.tests | length), (.keys | join(" ")), .arguments[]] | @tsv' <<<"$1")
  for entry in "${entries[@]}"; do
    IFS=$'\t' read -r name program part has_rings width seconds planned keys entry <<<"$entry"
    IFS=$'\t' read -r -a arguments <<<"$entry"
    ((deadline == 0 || seconds <= available)) || too_long+=("$name: about $(((seconds + 59) / 60)) minutes")
    fits "$seconds" || continue
    while (($(jobs -rp | wc -l) >= (width < running ? width : running))); do wait -n || true; done
    fits "$seconds" || continue
    running=$width
    groups+=("$name") sizes+=("$planned")
    [[ $has_rings == false ]] || stories+=("$name")
    printf '%s\n' "$keys" >"$(log_of "$name").keys"
    run_entry "$part" "$name" "$program" "${arguments[@]}" &
  done
  wait
}

fits() { ((deadline == 0 || SECONDS + $1 <= deadline)); }

run_entry() {
  if [[ $1 == histories && $run != pattern ]]; then
    export DOTNET_TC_CallCountThreshold=1E # they run long enough to profit from optimized code
    limit=$((limit + ${CONNECT_HISTORY_SECONDS:-0}))
  fi
  # Otherwise a test that hangs would only ever be stopped, and never fail.
  [[ $run != overdue || -n ${CONNECT_TEST_LIMIT-} ]] || limit=$((600 + 4 * seconds))
  shift
  group "$@"
  [[ $long == no && $run != pattern ]] || note_history "$1"
}
