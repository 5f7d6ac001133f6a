# Renews costs.json. It has the mean seconds of a case for each test method that needs half a second or more. plan.jq leaves such methods
# to --full, and orders and balances the groups by these figures. The figures of long tests are in history.json.
#
# Input: the reports of a run (CTRF). $costs: costs.json in a list. $tests: all tests, as xUnit lists them, in a list.

include "tests";

($tests[0] | map(select(is_long | not)) | INDEX(name)) as $existing
| [inputs.results.tests[] | select(.status == "passed") | {key: (listed | select(is_long | not) | name), duration}]
| group_by(.key)
| map({key: .[0].key, value: (map(.duration) | add / length / 100 | round / 10)})
| $costs[0] + from_entries
| with_entries(select($existing[.key] and .value >= 0.5))
