# What the other files of this folder know about a test, as xUnit lists it.

def has_trait($name): .Traits[$name] != null;
def folder: .Class | split(".")[3];
def program: .Class | split(".")[1:3] | join(".");
def is_story: folder == "Cluster";
def name: "\(.Class).\(.Method)";

# No run of CI has these tests.
def is_long: .Traits.Run // [] | any(. == "all");

# As in QuickTests.cs.
def is_quick: has_trait("Run") | not;

# The long cases of a method, or its other ones. Lists and reports have no id in common.
def key: name + (if is_long then ":long" else "" end);

# A result of a report (CTRF) in the form of a list. In a report, a label with one value is a string, not an array.
def listed: {Class: .extra.type, Method: .extra.method, Traits: (.labels // {} | map_values([.] | flatten))};

def find_part:
  if .Traits.Part == ["upgrades"] then "upgrades"
  elif has_trait("Needs") then "idle"
  elif has_trait("Part") then .Traits.Part[0]
  elif program == "BoardWeb.Tests" then "board"
  else {Cluster: "rings", Machines: "machines", Containers: "containers", Versions: "versions", Aws: "aws"}[folder] // "daemon"
  end;

# The name of a test's entry in history.json. An upgrade or a search for histories takes minutes, so it has one of its own.
def entry: if find_part | IN("upgrades", "histories") then name else .Class end;

# The names between backticks in the text of docs/start/guarantees.md, as keys.
def promised_by($page): $page | INDEX(split("`")[]; .);
