# shellcheck shell=bash disable=SC2154 # scripts/test sets the variables
# Part of scripts/test. It keeps $history, which says when the long tests last passed, and which tests have been flaky.

# note_history NAME [SECOND]   Adds the results of a group, and those of its second run. Each group does so at its end, so that a run that
# is interrupted keeps them.
note_history() {
  local log code seconds ending=reported reports=() renewed
  [[ -d /proc/$$ ]] || return 0 # an interrupted run has killed the group
  log=$(log_of "$1")
  read -r code seconds <"$log.ended"
  if was_stopped "$1"; then
    ending=stopped
  elif ! jq -e --argjson code "$code" '$code == 0 or .results.summary.failed > 0' "$log.json" &>/dev/null; then
    ending=broken
  else
    reports=("$log.json" ${2:+"$(log_of "$2").json"})
  fi
  (
    flock 9
    renewed=$(jq -L config/tests --null-input --raw-output --slurpfile history "$history" --slurpfile tests <(all_tests) \
      --rawfile keys "$log.keys" --rawfile page docs/start/guarantees.md --arg run "$run" --arg now "$now" --arg ending "$ending" \
      --argjson seconds "$seconds" --from-file config/tests/history.jq "${reports[@]}") || exit
    printf '%s\n' "$renewed" >"$history.new"
    mv -- "$history.new" "$history"
  ) 9>"$logs/history.lock" || touch "$log.unnoted"
}

# flaky_before NAME   Names the failed tests of a group that have been flaky before.
flaky_before() {
  jq -L config/tests -r --slurpfile history "$history" 'include "tests";
    .results.tests[] | select(.status == "failed") | listed | select($history[0][entry].flakes[.Method]) | name' \
    "$(log_of "$1").json" | sort -u
}
