# Names the long tests of the guarantees that have not passed since a time. CI runs the others for every commit.
#
# Input: history.json. $page: the text of docs/start/guarantees.md. $since: a time like those in the file.

# One engine is enough, unless the class of the other one has failed.
def twins: sub("\\.(MariaDb|MySql)"; ".");

INDEX(to_entries[] | select(.value.failed) | .key | twins; .) as $failed
| [to_entries[] | select($failed[.key | twins] | not) | .value.guarantees // {} | to_entries[] | select(.value > $since) | .key] as $passed
| [$page | scan("`(\\w+)` \\| (?:long|idle machine|other release) \\|")[]]
| unique - $passed
| .[]
