# Chooses the tests of a run and divides them into groups, each for one process. The result is the queue of scripts/test.
#
# Input: all tests, as xUnit lists them. $only: a part, a pattern or "".
# $run: normal, slow (what normal leaves out), full (both), fast, all, promises or pattern.
# $page: the text of docs/start/guarantees.md. $costs: costs.json in a list. Further arguments: the names of the parts.

# A process needs up to a minute to start its servers and compile its code, so groups are large. An interrupted run loses two of them.
def seconds_of_group: 500;

def has_trait($name): .Traits[$name] != null;
def folder: .Class | split(".")[3];
def program: .Class | split(".")[1:3] | join(".");
def is_story: folder == "Cluster";
def is_long: has_trait("Run") or has_trait("Needs");
def name: "\(.Class).\(.Method)";
def cost: $costs[0][if is_long then "\(.Class) (long)" else name end];

def find_part:
  if .Traits.Part == ["upgrades"] then "upgrades"
  elif has_trait("Needs") then "idle"
  elif has_trait("Part") then .Traits.Part[0] | if IN($ARGS.positional[]) then . else error("There is no part named \(.).") end
  elif program == "BoardWeb.Tests" then "board"
  else {Cluster: "rings", Machines: "machines", Containers: "containers", Versions: "versions", Aws: "aws"}[folder] // "daemon"
  end;

def threads: if $run != "pattern" and (.part | IN("daemon", "aws")) then 4 else 1 end;

# These tests expect that no health check fails, or they overload the machine themselves.
def runs_alone: .part | IN("idle", "upgrades", "machines", "containers", "versions");

# Only slow tests have a record. A story costs little beside the ring, which the promises need anyway.
def can_wait($promised): cost != null and ($promised[.Method] or has_trait("Always") or is_story | not);

def is_chosen($promised):
  if $run == "all" then $only == "" or .part == $only
  elif $run == "pattern" then name | ascii_downcase | contains($only | ascii_downcase)
  elif $run == "promises" then $promised[.Method]
  elif is_long or (is_story or (.part | IN("board", "daemon")) | not) then false
  elif $run == "fast" then is_story | not
  else $run == "full" or can_wait($promised) == ($run == "slow")
  end;

# Only tests of one kind share a process.
def kind:
  if $run == "pattern" then program
  elif .part == "histories" then "histories, \(.Class | split(".")[-1])"
  elif $run == "slow" then "slow, \(.part)"
  elif runs_alone or (is_story | not) then .part
  elif $run == "normal" then (if .part == "networks" or (.Class | contains(".MySql")) then "further rings" else "one ring" end)
  else (if $run == "all" then .part else "rings" end) + (if .Class | contains(".MySql") then ", MySQL" else ", MariaDB" end)
  end;

# A test without a record gets a guess.
def seconds:
  if .part == "histories" then 1200
  else cost // (if runs_alone or is_story then 40 elif is_long then 5 else 0.07 end)
  end;

# Cuts tests into lists of about equal cost. Classes stay whole, and in the order of their names: neighbours share fixtures and code.
def cut:
  (map(.seconds) | add + 1) as $total
  | ($total / seconds_of_group | ceil) as $count
  | [foreach group_by(.Class)[] as $tests ({after: 0};
      {tests: $tests, before: .after, after: (.after + ($tests | map(.seconds) | add))})]
  | group_by((.before + .after) / 2 * $count / $total | floor)
  | map(map(.tests[]));

def filter:
  if $run == "pattern" then ["-method", "*\($only)*"]
  elif $run == "promises" then map(name) | unique | map("-method", .)
  else (if $run | IN("normal", "slow") then map(name) | unique | map("-method", .) else map(.Class) | unique | map("-class", .) end)
    + [(if .[0] | has_trait("Needs") then "-trait" else "-trait-" end), "Needs=idle machine"]
    + (if $run == "all" then [] else ["-trait-", "Run=all"] end)
  end;

# Some stories have rings of their own. A group runs one story at a time, or the machine would have five rings.
def options:
  if $run != "pattern" and .part == "histories" then ["-explicit", "only"]
  elif threads > 1 then ["-maxThreads", "\(threads)"]
  else ["-parallel", "none"]
  end;

# How many groups may run while this one does. With more than two rings at a time, servers miss their deadlines.
def width: if $run == "pattern" or runs_alone then 1 elif $run | IN("all", "promises") then 2 else 3 end;

($page | INDEX(split("`")[]; .)) as $promised
| map(.part = find_part | select(is_chosen($promised)) | .seconds = seconds / threads)
| group_by(kind)
| map(
    (if $run == "pattern" or ($run == "normal" and (.[0] | is_story)) then [.] else cut end)
    | length as $count
    | to_entries[]
    | (if $count > 1 then " \(.key + 1) of \($count)" else "" end) as $number
    | .value
    | {
        name: ((.[0] | kind) + $number),
        program: (.[0] | program),
        stories: ($run != "pattern" and (.[0] | is_story)),
        width: (.[0] | width),
        seconds: (map(.seconds) | add),
        arguments: (filter + (.[0] | options)),
        tests: map(.DisplayName)
      }
  )
# The chain on one ring cannot be divided, so it must not start late.
| sort_by(-.width, .name != "one ring", -.seconds)
