name: %NAME%
on:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
concurrency: %NAME%
jobs:
  # All shards must run the same build. If the program comes from another repository, set the repository variables
  # SPLITBRAIN_GIT to its address, and SPLITBRAIN_REV to a commit.
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - name: Install the program
        env:
          ADDRESS: ${{ vars.SPLITBRAIN_GIT }}
          REV: ${{ vars.SPLITBRAIN_REV }}
        run: |
          # shellcheck disable=SC1003,SC1112,SC2016,SC2088
          program=%PROGRAM%
          if [[ -n "$ADDRESS" ]]; then
            cargo install --locked --git "$ADDRESS" ${REV:+--rev "$REV"} --root tool "$program"
          elif ! cargo install --locked --path . --bin "$program" --root tool; then
            echo "::error::this repository does not build $program: set the variable SPLITBRAIN_GIT to one that does"
            exit 2
          fi
      - uses: actions/upload-artifact@v6
        with:
          name: tool
          path: tool
  shard:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: %MINUTES%
    strategy:
      fail-fast: false
      matrix:
        shard: [%NUMBERS%]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          name: tool
          path: tool
%PREPARE%      - env:
          SHARD: ${{ matrix.shard }}
        run: |
%SEEDS%          # shellcheck disable=SC1003,SC1112,SC2016,SC2088
          chmod +x tool/bin/* && %TASK%
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: shard-${{ matrix.shard }}
          path: %FOLDER%
          include-hidden-files: true
          overwrite: true
  merge:
    needs: [build, shard]
    if: ${{ !cancelled() && needs.build.result == 'success' }}
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          name: tool
          path: tool
      - uses: actions/download-artifact@v7
        with:
          pattern: shard-*
          merge-multiple: true
          path: %FOLDER%
%PREPARE%%FIXES%      - run: |
          # shellcheck disable=SC1003,SC1112,SC2016,SC2088
          chmod +x tool/bin/* && touch "$RUNNER_TEMP/start" && %MERGE%
      - name: Collect the files that the merge has written
        if: always()
        run: |
          mkdir "$RUNNER_TEMP/report"
          find . -type f -newer "$RUNNER_TEMP/start" -exec cp --parents -t "$RUNNER_TEMP/report" {} +
%KEEP%      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: report
          path: ${{ runner.temp }}/report
          if-no-files-found: ignore
          overwrite: true
