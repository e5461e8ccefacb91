# The command line in a container. Findings and corpora stay in the folder that is mounted:
#
#   docker build --file Containerfile --tag vopr .
#   docker run --rm --volume "$PWD/failures:/failures" vopr fuzz combined --time 10m --output-dir /failures
FROM docker.io/library/rust:1-slim-bookworm AS build
RUN apt-get update && apt-get install --yes --no-install-recommends g++ && rm -rf /var/lib/apt/lists/*
COPY . /vopr
WORKDIR /vopr
RUN cargo build --release --locked --features cloud,kimberlite --bin vopr

FROM docker.io/library/debian:bookworm-slim
RUN apt-get update && apt-get install --yes --no-install-recommends ca-certificates libstdc++6 && rm -rf /var/lib/apt/lists/*
COPY --from=build /vopr/target/release/vopr /usr/local/bin/vopr
ENTRYPOINT ["vopr"]
