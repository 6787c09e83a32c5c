      - name: Record the fixes, so that a failure that returns is an alarm
        run: |
          # shellcheck disable=SC1003,SC1112,SC2016,SC2088
          folder=%FAILURES% program=%PROGRAM%
          chmod +x tool/bin/*
          for file in "$folder"/*.json; do
            [[ ! -e "$file" ]] || grep --quiet '^  "fixed":' "$file" || "$program" replay --update "$file" || true
          done
          if ! git diff --quiet -- "$folder"; then
            echo "::warning::run 'replay --update' on the committed failures and commit them, or a fix is forgotten"
          fi
