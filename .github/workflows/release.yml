# Not yet run on GitHub; only checked with actionlint.
# docs/internals/releasing.md lists its variables and secrets. Without RELEASE_REGISTRY, a tag is only tested.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/ci.yml
  nightly:
    uses: ./.github/workflows/nightly.yml
  publish:
    needs: [test, nightly]
    if: vars.RELEASE_REGISTRY != ''
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container: debian:bookworm
    env:
      REGISTRY: ${{ vars.RELEASE_REGISTRY }}
      CHARTS: ${{ vars.RELEASE_CHARTS }}
    steps:
      - run: >
          apt-get update && apt-get install -y --no-install-recommends
          ca-certificates git bzip2 gcc libc6-dev gcc-aarch64-linux-gnu libc6-dev-arm64-cross
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: The tag is the version
        run: test "$GITHUB_REF_NAME" = "v$(scripts/version)"
      - uses: ./.github/actions/toolchain
      - run: micromamba create -q -y -p /opt/helm -c conda-forge kubernetes-helm && echo /opt/helm/bin >>"$GITHUB_PATH"
      - name: Log in, for Helm and for the image
        env:
          USERNAME: ${{ secrets.RELEASE_USERNAME }}
          PASSWORD: ${{ secrets.RELEASE_PASSWORD }}
        run: printenv PASSWORD | helm registry login "${REGISTRY%%/*}" --username "$USERNAME" --password-stdin --registry-config ~/.docker/config.json
      - run: scripts/release --registry "$REGISTRY" ${CHARTS:+--charts "$CHARTS"} target/release
      - name: Pack the libraries
        working-directory: target/release
        run: tar -czf maven.tar.gz --remove-files maven && sha256sum maven.tar.gz >>SHA256SUMS
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: target/release
          compression-level: 0
          if-no-files-found: error
  # A job of its own, so that a failed upload can be repeated: scripts/release refuses to push a version twice.
  draft:
    needs: publish
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
      - name: Attach the files to a draft release
        run: |
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --draft --notes-file digests.txt
          gh release upload "$GITHUB_REF_NAME" --clobber ./*.* SHA256SUMS
