#!/usr/bin/env bash
# Builds the fuzz targets for ClusterFuzzLite, with their system and its known bugs compiled in. VOPR_FUZZ_TARGETS names
# some of them only. So does CFL_EXTRA_TARGETS, which a workflow can pass into the builder.
set -eu
cd "@FUZZ@/.."

# The sanitizer and the fuzzing engine are in RUSTFLAGS and CUSTOM_LIBFUZZER_PATH already.
for target in ${VOPR_FUZZ_TARGETS:-${CFL_EXTRA_TARGETS:-$(cargo fuzz list --fuzz-dir fuzz)}}; do
    cargo fuzz build --fuzz-dir fuzz -O --debug-assertions --sanitizer none --no-trace-compares "$target"
    cp "${CARGO_TARGET_DIR:-fuzz/target}/x86_64-unknown-linux-gnu/release/$target" "$OUT/"
    # An input is a header and up to 127 actions, and vopr's mutator chooses which inputs to change.
    printf '[libfuzzer]\nmax_len = 2048\nlen_control = 0\nentropic = 0\ntimeout = 25\n' > "$OUT/$target.options"
done
