      # The replica, the kernel and the modules are searched at night.
      - name: Search the server with a fixed seed
        if: env.NIGHT != 'true'
        run: |
          cargo run --bin vopr -- fuzz --system vopr/server/gate.toml --runs 100 --seed 1
          cargo run --bin vopr -- fuzz --system vopr/server/gate.toml --runs 200 --seed 2
      - if: ${{ !cancelled() && github.event_name == 'push' && steps.build.outcome == 'success' }}
        uses: actions/cache/save@v5
        with:
          path: |
            ~/.cargo/git
            ~/.cargo/registry
            vopr/target
            vopr/server/target
          key: ${{ env.BUILDS }}-plain-${{ github.sha }}
