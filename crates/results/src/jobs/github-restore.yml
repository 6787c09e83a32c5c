      - name: Restore the known failures and the coverage
        uses: actions/cache/restore@v5
        with:
          path: %FOLDERS%
          key: %NAME%/${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: %NAME%/
      - name: Prefer the files of the repository, such as accepted failures
        run: git checkout -- .
