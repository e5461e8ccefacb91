# A tag such as v0.5.0 publishes the archive and the wheel as a GitHub release. The wheel also goes to PyPI if the repository
# is a trusted publisher there, and has the variable PUBLISH_TO_PYPI. Started by hand on a branch, this only builds them.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-latest
    # The program needs no newer glibc than that of this image, which is also the image of CI.
    container: rust:1.100-bookworm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - run: .ci/install python3-venv
      - run: scripts/dist
      - uses: actions/upload-artifact@v7
        with:
          name: distrib
          path: target/distrib
  try:
    needs: build
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: distrib
      - run: pipx install ./*.whl
      - name: Compare the version with the tag
        if: github.ref_type == 'tag'
        run: test "$(vopr --version)" = "vopr ${GITHUB_REF_NAME#v} (${GITHUB_SHA::8})"
      - name: Find and explain the example's bug
        run: |
          vopr new example --kind service
          cd example
          vopr fuzz --system cluster.toml --seed 1 --runs 200 --stop-on-first || test $? = 1
          vopr explain failures/*.min.kmb --system cluster.toml
  github:
    needs: try
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: distrib
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --notes "See CHANGELOG.md." ./*
        env:
          GH_TOKEN: ${{ github.token }}
  pypi:
    needs: github
    if: vars.PUBLISH_TO_PYPI
    runs-on: ubuntu-latest
    environment: pypi
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: distrib
      - run: mkdir dist && mv ./*.whl dist
      - uses: pypa/gh-action-pypi-publish@release/v1
