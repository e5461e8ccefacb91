# Copyright 2026 Google LLC
#
# Licensed under the Apache License, Version 2.0 (the "License");
# you may not use this file except in compliance with the License.
# You may obtain a copy of the License at
#
#      http://www.apache.org/licenses/LICENSE-2.0
#
# Unless required by applicable law or agreed to in writing, software
# distributed under the License is distributed on an "AS IS" BASIS,
# WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
# See the License for the specific language governing permissions and
# limitations under the License.
#
################################################################################

FROM gcr.io/oss-fuzz-base/base-builder-rust:ubuntu-24-04
# The image's own nightly is older than vopr needs. The second variable lets a stable compiler use sanitizers.
ENV RUSTUP_TOOLCHAIN=1.100.1 RUSTC_BOOTSTRAP=1
RUN rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
# Fill in the address of the repository.
ARG REPOSITORY=https://repository.example/vopr.git
RUN git clone --depth 1 "$REPOSITORY" $SRC/vopr
WORKDIR $SRC/vopr
COPY build.sh $SRC/build.sh
