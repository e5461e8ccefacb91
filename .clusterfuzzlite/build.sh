#!/usr/bin/env bash
# Builds the fuzz targets as ClusterFuzzLite and OSS-Fuzz want them in $OUT: for each an executable, its seeds and its
# options. `kimberlite_NAME` is the target NAME with Kimberlite and its known bugs compiled in. VOPR_FUZZ_TARGETS names some
# of them only. So does CFL_EXTRA_TARGETS, which a workflow can pass into the builder.
set -eu
cd "$SRC/vopr"

kimberlite="byzantine_dvc byzantine_prepare byzantine_start_view combined crash_recovery swarm view_change_race"
# shellcheck disable=SC2086 # several names
names=${VOPR_FUZZ_TARGETS:-${CFL_EXTRA_TARGETS:-$(cargo fuzz list; printf 'kimberlite_%s\n' $kimberlite)}}

for name in $names; do
    target=${name#kimberlite_} features=
    [ "$target" = "$name" ] || features=--features=kimberlite
    if [ "$SANITIZER" = coverage ]; then
        # Their wrapper of Cargo makes this of `cargo fuzz build`, but leaves the features out.
        RUSTFLAGS="$RUSTFLAGS -Cdebug-assertions=no --remap-path-prefix fuzz_targets=$PWD/fuzz/fuzz_targets" \
            cargo build --manifest-path fuzz/Cargo.toml --bin "$target" ${features:+"$features"}
        output=debug
    else
        # The sanitizer and the fuzzing engine are in RUSTFLAGS and CUSTOM_LIBFUZZER_PATH already; cargo-fuzz adds what it needs
        # to see the edges of the code. Debug assertions are worth their price in a search for bugs. Traces of comparisons are
        # not: they take more than half of the time, and the mutator of the protocol targets does not use them.
        cargo fuzz build -O --debug-assertions --sanitizer none --no-trace-compares ${features:+"$features"} "$target"
        output=x86_64-unknown-linux-gnu/release
    fi
    cp "${CARGO_TARGET_DIR:-fuzz/target}/$output/$target" "$OUT/$name"
    # A header and 127 actions; inputs are whole actions, so nothing is gained by growing them byte by byte. A format's
    # inputs may be larger.
    options="max_len = 2048
len_control = 0"
    seeds=$OUT/${name}_seed_corpus.zip
    case $target in
        kmb_reader | corpus_reader | disk_records | message_codec) options="max_len = 65536" ;;
        plan_decoder) ;;
        # The mutator chooses the inputs to change. So libFuzzer need not count how rare their features are.
        *) options="$options
entropic = 0" ;;
    esac
    printf '[libfuzzer]\n%s\ntimeout = 25\n' "$options" > "$OUT/$name.options"
    case $target in
        disk_records | message_codec) ;;
        kmb_reader) python3 -m zipfile -c "$seeds" corpus/regressions/*.kmb ;;
        corpus_reader) python3 -m zipfile -c "$seeds" corpus/*.corpus ;;
        plan_decoder | swarm) python3 .clusterfuzzlite/seeds.py corpus/combined.corpus "$seeds" ;;
        *) python3 .clusterfuzzlite/seeds.py "corpus/$target.corpus" "$seeds" ;;
    esac
done
