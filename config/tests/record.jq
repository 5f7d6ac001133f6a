# Renews costs.json. It has the mean seconds of a case for each test method that needs half a second or more, and for the long tests of
# each class. plan.jq leaves such methods to --full, and orders and balances the groups by these figures.
#
# Input: the reports of a run (CTRF). $costs: costs.json in a list. $tests: all tests, as xUnit lists them, in a list.

def key($class; $method; $traits): $class + (if $traits.Run or $traits.Needs then " (long)" else ".\($method)" end);

($tests[0] | INDEX(key(.Class; .Method; .Traits))) as $existing
| [inputs.results.tests[] | select(.status == "passed") | {key: key(.extra.type; .extra.method; .extra.traits), duration}]
| group_by(.key)
| map({key: .[0].key, value: (map(.duration) | add / length / 100 | round / 10)})
| $costs[0] + from_entries
| with_entries(select($existing[.key] and (.value >= 0.5 or (.key | endswith("(long)")))))
