# Adds what one group of tests has done to history.json, and prints that file. CONTRIBUTING.md describes its entries.
#
# Input: the group's report (CTRF), followed by that of its second run. There is none if the group has not ended by itself.
# $history: history.json in a list. $tests: all tests, as xUnit lists them, in a list.
# $keys: those of the group's tests, as a text. $page: the text of docs/start/guarantees.md. $run: as in plan.jq. $now: when the run began.
# $ending: "reported", "stopped" by the end of --overdue after $seconds, or "broken" for a reason that no test reports.

include "tests";

def has_failed: .status == "failed";

# These tests last as long as a variable says, and --overdue needs to know the length of its own short form.
def has_known_length: $run == "overdue" or (find_part != "histories" and (.Class | endswith("DrillStories") | not));

def by_key: . // [] | map(select(.status | IN("passed", "failed", "skipped"))) | group_by(listed | key) | INDEX(.[0] | listed | key);

[inputs.results.tests] as [$first, $second]
| promised_by($page) as $promised
| INDEX($keys | scan("\\S+"); .) as $is_planned
| ($first | by_key) as $before
| ($before + ($second | by_key)) as $results
| $tests[0]
| group_by(key)
| map(
    length as $cases
    | .[0]
    | .results = ($results[key] // [])
    | .has_run = (.results | length >= $cases)
    | .has_passed = (.has_run and all(.results[]; .status == "passed"))
  )
| map(select(.has_passed and any($before[key][]?; has_failed))) as $flaky
| (map(select(is_long)) | group_by(entry) | map(select(any($is_planned[key])))) as $entries
| reduce $entries[] as $long ($history[0];
    .[$long[0] | entry] |= (
      ($long | map(.results[].status)) as $states
      | if $ending == "stopped" then .seconds = ([.seconds, 2 * $seconds / ($entries | length) | values | ceil] | max)
        elif $ending == "broken" or any($states[]; . == "failed") then .failed = $now
        elif any($long[]; .has_run | not) or all($states[]; . == "skipped") then .
        elif any($states[]; . == "skipped") then del(.failed) | .passed = $now | .skipped = ($states - ["passed"] | length)
        else
          del(.failed, .skipped)
          | .passed = $now
          | if $long[0] | has_known_length then .seconds = ([$long[].results[].duration] | add / 1000 | ceil) else . end
        end
      | reduce ($long[] | select($promised[.Method] and .has_passed)) as $test (.; .guarantees[$test.Method] = $now)
      | reduce ($long[] | select(any(.results[]; has_failed))) as $test (.; del(.guarantees[$test.Method]))
    )
  )
| reduce $flaky[] as $test (.; .[$test | entry].flakes[$test.Method] = $now)
| to_entries
| sort_by(.key)
| "{", (map(select(.value != null) | "  \(.key | tojson): \(.value | tojson)") | join(",\n")), "}"
