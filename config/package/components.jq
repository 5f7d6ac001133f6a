# The components of a release in the CycloneDX format, for scripts/release.
#
# Input: the programs' lock files in a list. $version, $runtime: the versions of Connect and .NET. $notices: THIRD-PARTY-NOTICES.md.
# $npm: the editor's lock file in a list. $debian: a line with name and version for each package of the image.

def component($kind; $name; $number):
  {type: "library", name: $name, version: $number, purl: "pkg:\($kind)/\($name | sub("^@"; "%40"))@\($number | @uri)"};

[$notices | split("\n")[] | capture("^\\| (?<name>[^ ]+)(?<rest>[^|]*)\\| (?<license>[^|]+) \\|")] as $rows
| INDEX($rows[]; .name) as $named
| [
    (.[].dependencies[] | to_entries[] | select(.value.resolved) | component("nuget"; .key; .value.resolved)),
    ($rows[] | select(.rest | contains("in the editor")) | component("npm"; .name; $npm[0].packages["node_modules/\(.name)"].version)),
    # Files that were copied into the source have their version in the notices.
    ($rows[] | component("generic"; .name; .rest | capture("^ (?<number>[0-9][0-9.]*) ").number))
    | if $named[.name] then .licenses = [{license: {name: $named[.name].license}}] else . end
  ]
| {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: {component: {type: "application", name: "connect", version: $version, licenses: [{license: {id: "MIT"}}]}},
    components: (
      unique_by(.purl)
      + [("Microsoft.NETCore.App", "Microsoft.AspNetCore.App") | component("generic"; .; $runtime) | .type = "framework"]
      + [{
          type: "container",
          name: "connect-image",
          version: $version,
          components: [$debian | split("\n")[] | select(. != "") | split(" ") | component("deb/debian"; .[0]; .[1])]
        }]
    )
  }
