# Names the long tests of the guarantees that have not passed since a time. CI runs the others for every commit.
#
# Input: history.json. $page: the text of docs/start/guarantees.md. $since: a time like those in the file.

[.[].guarantees // {} | to_entries[] | select(.value > $since) | .key] as $passed
| [$page | scan("`(\\w+)` \\| (?:long|idle machine|other release) \\|")[]]
| unique - $passed
| .[]
