      - name: Pack the failures of this night
        if: always()
        run: |
          # shellcheck disable=SC1003,SC1112,SC2016,SC2088
          folder=%FAILURES% program=%PROGRAM%
          [[ -d "$folder" ]] || exit 0
          find "$folder" -name '*.json' -newer "$RUNNER_TEMP/start" -print0 | while IFS= read -r -d '' file; do
            archive="$RUNNER_TEMP/report/$(basename "$file" .json).tar.gz"
            "$program" pack "$file" --out "$archive" </dev/null || echo "::warning::a failure could not be packed"
          done
