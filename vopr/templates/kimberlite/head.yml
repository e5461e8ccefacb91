      - name: Compare the replica on the best inputs of the night
        if: steps.before.outputs.built
        run: >
          cargo run --bin vopr -- regress --before "$RUNNER_TEMP/before" --system kimberlite
          --iterations 0 --inputs 300 --runs 100 --seed 1
