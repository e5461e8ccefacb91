# The builder of ClusterFuzzLite; docs/guides/other-fuzzers.md says how the pieces fit together.
FROM gcr.io/oss-fuzz-base/base-builder-rust:v1
# The image's own nightly is older than the 2024 edition. This one is what scripts/oss-fuzz-build was tried with.
ENV RUSTUP_TOOLCHAIN=nightly-2026-05-20
RUN rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
COPY . $SRC/vopr
WORKDIR $SRC/vopr
COPY .clusterfuzzlite/build.sh $SRC/build.sh
