name: %NAME%
on:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
jobs:
  # All shards must run the same build. Change the command if the program comes from another repository.
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - run: cargo install --locked --path . --root tool
      - uses: actions/upload-artifact@v6
        with:
          name: tool
          path: tool
  shard:
    needs: build
    runs-on: ubuntu-latest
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
          # shellcheck disable=SC1003,SC1112,SC2016,SC2088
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
%PREPARE%      - run: |
          # shellcheck disable=SC1003,SC1112,SC2016,SC2088
          chmod +x tool/bin/* && touch "$RUNNER_TEMP/start" && %MERGE%
      - name: Collect the files that the merge has written
        if: always()
        run: |
          mkdir "$RUNNER_TEMP/report"
          find . -type f -newer "$RUNNER_TEMP/start" -exec cp --parents -t "$RUNNER_TEMP/report" {} +
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: report
          path: ${{ runner.temp }}/report
          if-no-files-found: ignore
          overwrite: true
