      - name: Keep the known failures and the coverage
        if: always()
        uses: actions/cache/save@v5
        with:
          path: %FOLDERS%
          key: %NAME%/${{ github.run_id }}-${{ github.run_attempt }}
