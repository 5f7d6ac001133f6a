# A tag like v0.2.250 becomes the draft of a release with the files of scripts/release (docs/operate/releases.md).
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # scripts/release asks when the last release was made
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - name: Install the tools for the manual
        run: sudo apt-get update && sudo apt-get install --yes mkdocs mkdocs-material
      # In a step of its own, so that no code of a package runs while the key is there.
      - name: Build the programs
        run: ./connect --version
      - name: Make and sign the files
        env:
          KEY: ${{ secrets.CONNECT_SIGN_KEY }}
        run: |
          export CONNECT_VERSION="${GITHUB_REF_NAME#v}" CONNECT_SIGN_KEY="$RUNNER_TEMP/release.key"
          trap 'rm -f "$CONNECT_SIGN_KEY"' EXIT
          (umask 077 && printenv KEY >"$CONNECT_SIGN_KEY")
          env -u KEY scripts/release --builder docker "$RUNNER_TEMP/release"
      - name: Create the draft
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Connect ${GITHUB_REF_NAME#v}" \
            --notes 'CHANGELOG.md says what is new, and what you must do before you upgrade.' "$RUNNER_TEMP"/release/*
