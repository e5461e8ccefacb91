# vopr as a gate. It fails at a cause that @FOLDER@known.toml does not list.
#
# A change gets a fixed seed and a fixed number of runs, so the same programs always get the same verdict. The search at night
# has a fresh seed, and continues from the corpus and the tried pairs of the night before.
# Put the files of fixed failures into @FOLDER@regressions/.
@INSTALL@      # Install and build here what the cluster file starts.
      - name: Replay the failures that were fixed
        if: hashFiles('@FOLDER@regressions/**/*.kmb') != ''
        run: vopr repro @FOLDER@regressions
      - name: Search with a fixed seed
        if: env.NIGHT != 'true'
        run: vopr fuzz --runs 100 --seed 1
      - if: env.NIGHT == 'true'
        uses: actions/cache/restore@v5
        with:
          path: failures
          key: vopr-corpus-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: vopr-corpus-
      - name: Search for an hour
        if: env.NIGHT == 'true'
        run: vopr fuzz --time 1h --jobs 4
      # Plain `actions/cache` would save nothing after a finding.
      - if: always() && env.NIGHT == 'true'
        uses: actions/cache/save@v5
        with:
          path: failures
          key: vopr-corpus-${{ github.run_id }}-${{ github.run_attempt }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: vopr-failures
          path: failures/*.kmb
          if-no-files-found: ignore
