# The builder of ClusterFuzzLite; fuzz/README.md says how the pieces fit together.
FROM gcr.io/oss-fuzz-base/base-builder-rust:v1
# The image's own nightly is older than vopr needs. The second variable lets a stable compiler use sanitizers.
ENV RUSTUP_TOOLCHAIN=1.100.1 RUSTC_BOOTSTRAP=1
RUN rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
COPY . $SRC/vopr
WORKDIR $SRC/vopr
COPY .clusterfuzzlite/build.sh $SRC/build.sh
