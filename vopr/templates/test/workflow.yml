# The tests with vopr-test. The campaign at night continues from the corpus of the night before.
@INSTALL@      # Each test first replays its saved failures. Then it makes the same short search each time.
      - name: Test
        if: env.NIGHT != 'true'
        run: cargo test@PACKAGE@ --test vopr
      - if: env.NIGHT == 'true'
        uses: actions/cache/restore@v5
        with:
          path: "**/debug/vopr-test/*/campaign"
          key: vopr-corpus-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: vopr-corpus-
      - name: Search for ten minutes with each test
        if: env.NIGHT == 'true'
        run: VOPR_TIME=10m VOPR_JOBS=4 cargo test@PACKAGE@ --test vopr -- --test-threads=1
      # Plain `actions/cache` would save nothing after a finding.
      - if: always() && env.NIGHT == 'true'
        uses: actions/cache/save@v5
        with:
          path: "**/debug/vopr-test/*/campaign"
          key: vopr-corpus-${{ github.run_id }}-${{ github.run_attempt }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: vopr-failures
          path: "**/vopr-regressions"
          if-no-files-found: ignore
