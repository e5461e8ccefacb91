# The builder of ClusterFuzzLite.
FROM gcr.io/oss-fuzz-base/base-builder-rust:v1
# The image's own nightly is older than vopr needs.
ENV RUSTUP_TOOLCHAIN=nightly-2026-05-20
RUN rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
COPY . $SRC/project
WORKDIR $SRC/project
COPY .clusterfuzzlite/build.sh $SRC/build.sh
