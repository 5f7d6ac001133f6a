# Adds what one group of tests has done to history.json, and prints that file. CONTRIBUTING.md describes its entries.
#
# Input: the group's report (CTRF), followed by that of its second run. There is none if the group has not ended by itself.
# $history: history.json in a list. $tests: all tests, as xUnit lists them, in a list.
# $ids: those of the group's tests, as a text. $page: the text of docs/start/guarantees.md. $run: as in plan.jq. $now: when the run began.
# $ending: "reported", "stopped" by the end of --overdue after $seconds, or "broken" for a reason that no test reports.

include "tests";

def has_failed: .status == "failed";

# These tests last as long as a variable says, and --overdue needs to know the length of its own short form.
def has_known_length: $run == "overdue" or (find_part != "histories" and (.Class | endswith("DrillStories") | not));

[inputs.results.tests | map(select(.status | IN("passed", "failed", "skipped")))] as [$first, $second]
| promised_by($page) as $promised
| INDEX($ids | scan("\\S+"); .) as $is_planned
| ($first // [] | group_by(.extra.id) | INDEX(.[0].extra.id)) as $before
| ($before + ($second // [] | group_by(.extra.id) | INDEX(.[0].extra.id))) as $results
| $tests[0]
| map(.results = ($results[.ID] // []) | .has_passed = (.results != [] and all(.results[]; .status == "passed")))
| map(select(.has_passed and any($before[.ID][]?; has_failed))) as $flaky
| (map(select(is_long)) | group_by(entry) | map(select(any($is_planned[.ID])))) as $entries
| reduce $entries[] as $long ($history[0];
    .[$long[0] | entry] |= (
      if $ending == "stopped" then .seconds = ([.seconds, 2 * $seconds / ($entries | length) | values | ceil] | max)
      elif $ending == "broken" or any($long[].results[]; has_failed) then .failed = $now
      elif any($long[]; .results == []) then .
      else
        del(.failed, .skipped)
        | .passed = $now
        | if $long[0] | has_known_length then .seconds = ([$long[].results[].duration] | add / 1000 | ceil) else . end
        | ($long | map(select(.has_passed | not)) | length) as $skipped
        | if $skipped > 0 then .skipped = $skipped else . end
      end
      | reduce ($long | map(select($promised[.Method])) | group_by(.Method)[]) as $cases (.;
          if $ending == "reported" and all($cases[]; .has_passed) then .guarantees[$cases[0].Method] = $now
          elif any($cases[].results[]; has_failed) then del(.guarantees[$cases[0].Method])
          else .
          end)
    )
  )
| reduce $flaky[] as $test (.; .[$test | entry].flakes[$test.Method] = $now)
| to_entries
| sort_by(.key)
| "{", (map(select(.value != null) | "  \(.key | tojson): \(.value | tojson)") | join(",\n")), "}"
