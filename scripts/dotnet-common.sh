# shellcheck shell=bash
# Sourced by the scripts that need .NET. If the machine has no SDK 11, they use the one of scripts/get-dotnet, also if it is fetched later.

have_dotnet() { [[ $'\n'$(dotnet --list-sdks 2>/dev/null) == *$'\n11.'* ]]; }

if ! have_dotnet; then
  export DOTNET_ROOT=${XDG_CACHE_HOME:-$HOME/.cache}/connect/dotnet/lib/dotnet
  export PATH=$DOTNET_ROOT:$PATH DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false
fi

# complete_build CHECKOUT PROJECT   Builds what the launcher leaves out: a project, or the machine code of the board. The projects that it
# uses stay as the launcher has built them.
complete_build() {
  local log
  log=$(flock "$1/artifacts/connect.lock" dotnet build "$1/$2" --configuration Release --nologo --verbosity quiet --no-dependencies \
    --disable-build-servers -p:RunAnalyzers=false 2>&1) && return 0
  printf '%s\n%s could not be built.\n' "$log" "$2" >&2
  return 1
}
