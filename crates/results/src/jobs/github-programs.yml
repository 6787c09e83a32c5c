      - name: Install the programs of the nodes
        run: |
          # Add the commands that install or build them here. The shards and the merge need the same versions.
          # shellcheck disable=SC1003,SC1112,SC2016,SC2088
          programs=(%PROGRAMS%)
          for program in "${programs[@]}"; do
            [[ -f "$program" ]] || command -v "$program" || { echo "::error::install $program in this step"; exit 2; }
          done
