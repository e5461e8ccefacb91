# The recipes that contributors know. `just` alone lists them.

vopr := "cargo run --release -p vopr --"

_default:
    @just --list

# The command line itself: `just vopr run --scenario baseline`.
vopr *arguments:
    {{ vopr }} {{ arguments }}

# The list of scenarios.
vopr-scenarios:
    {{ vopr }} scenarios

# One scenario: `just vopr-scenario combined 1000`.
vopr-scenario name iterations="1000":
    {{ vopr }} run --scenario {{ name }} --iterations {{ iterations }}

# 100 iterations of every scenario.
vopr-quick: (vopr-full "100")

# So many iterations of every scenario, on all processors.
vopr-full iterations="10000":
    {{ vopr }} run --scenario all --iterations {{ iterations }} --jobs {{ num_cpus() }}

# Which scenario catches which planted bug, with 10,000 runs of each scenario on the correct protocol: results/kill-matrix.md.
kill-matrix:
    {{ vopr }} matrix --own --iterations 20000 --correct-iterations 10000 --seed 1 --jobs {{ num_cpus() }} --output results/kill-matrix.md --output results/kill-matrix.json

# Replays a failure.
vopr-repro file:
    {{ vopr }} repro {{ file }} --verbose

# A failure as a picture, in the terminal: `--output FILE.html` makes a page of it.
vopr-timeline file *arguments:
    {{ vopr }} timeline {{ file }} {{ arguments }}

# The smallest plan that still breaks the same invariant.
vopr-minimize file:
    {{ vopr }} minimize {{ file }}

# The event from which the failure is certain.
vopr-bisect file:
    {{ vopr }} bisect {{ file }}

# The failure in numbered sentences.
vopr-explain file:
    {{ vopr }} explain {{ file }}

# A campaign: `just fuzz byzantine_dvc --time 10m`.
fuzz target *arguments:
    {{ vopr }} fuzz {{ target }} {{ arguments }}

# All targets in turns: `just fuzz-all --time 8h --jobs 2`.
fuzz-all *arguments:
    {{ vopr }} fuzz --targets all {{ arguments }}

# What the campaigns so far reached and found.
vopr-stats *arguments:
    {{ vopr }} stats {{ arguments }}

# The same in the browser, at http://127.0.0.1:8080/.
vopr-dashboard *arguments:
    {{ vopr }} dashboard {{ arguments }}

# Campaigns, failures and their runs in the terminal.
vopr-tui *arguments:
    {{ vopr }} tui {{ arguments }}

# A faster vopr for long campaigns, target/pgo/vopr: compiled for what it does most.
release-pgo *arguments:
    benches/release-pgo {{ arguments }}

# The seed corpora of the repository, made anew from campaigns, baselines and old failures, and minimized.
corpus-min runs="20000" bytes="20000" *targets:
    cargo build --release --quiet -p vopr
    corpus/regenerate target/release/vopr {{ runs }} {{ bytes }} {{ targets }}

# The seeds of a target as a folder, for AFL++ and `cargo fuzz coverage`: `just fuzz-corpus clock`.
fuzz-corpus target:
    {{ vopr }} corpus unpack {{ target }} --output fuzz/corpus/{{ target }}

# vopr on kimberlite-vsr with the corrections, target/release/vopr-corrected: `just corrected --only 3,12 my.edit`.
corrected *arguments:
    systems/kimberlite/corrected/build {{ arguments }}

# The corrections as a series of patches for the crate's maintainers: `just corrected-patches --checkout ~/kimberlite > corrections.patch`.
corrected-patches *arguments:
    @systems/kimberlite/corrected/series.py {{ arguments }}

# After a deliberate change of the traces: stores the new ones in the kept failure files, and lists what each shows. Needs libraft-dev.
renew:
    scripts/kept-files --renew cargo run --release --quiet --bin vopr --features raft,raftbare,noraft,omnipaxos,openraft,textbook-raft,malachite,c-raft --
    cargo run --quiet --manifest-path systems/simplex/Cargo.toml --target-dir target -- repro --format compact --time-limit 60s --renew results/findings/simplex-0.0.53 || [ $? = 1 ]
    for name in omnipaxos-0.2.0 omnipaxos-0.2.2 openraft-0.9.24; do \
        cargo run --quiet --manifest-path systems/versions/$name/Cargo.toml --target-dir target -- repro --format compact --renew results/findings/$name || [ $? = 1 ] || exit; \
    done

# All that CI checks.
ci:
    .ci/run

# Hostile input, kills and deaths for so many seconds: scripts/attack says what has to hold.
attack seconds="600" seed="1":
    cargo build --release --quiet -p vopr
    cargo build --quiet -p vopr --example dying --example mutants
    scripts/attack target/release/vopr target/debug/examples {{ seconds }} {{ seed }}

# Whether guided search beats random search, for every planted bug in the target that is made for it.
bench-bugs *arguments:
    {{ vopr }} bench bugs {{ arguments }}

# Runs and events per second, beside tikv's raft.
bench:
    cargo bench -p benches --bench peers
