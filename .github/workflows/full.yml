name: Long run

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      run:
        description: Which run; a release needs all
        type: choice
        options: [regular, all]
        default: all

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        env:
          RUN: ${{ inputs.run || 'regular' }}
        run: echo "names=$(.ci/full --list "$RUN" | jq -cRn '[inputs]')" >>"$GITHUB_OUTPUT"

  part:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.parts.outputs.names) }}
    uses: ./.github/workflows/on-debian.yml
    with:
      name: ${{ matrix.name }}
      command: .ci/full ${{ matrix.name }}
