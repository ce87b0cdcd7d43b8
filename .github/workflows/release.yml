# A tag vX.Y.Z becomes a release with everything that `./dev package` writes, and proof of where it was built.
# The image and the chart also go to the repository's registry, signed with this workflow's identity.
name: release
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  checks:
    uses: ./.github/workflows/ci.yml
  long:
    uses: ./.github/workflows/long.yml
  release:
    needs: [checks, long]
    permissions:
      contents: write      # the release
      packages: write      # the image and the chart
      id-token: write      # signatures and the provenance attestation
      attestations: write
    runs-on: ubuntu-24.04
    container: debian:12
    steps:
      - name: Install what the other steps need
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git gh bzip2
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with: {persist-credentials: false}
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0; Helm and cosign are installed with it
        with: {init-shell: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" # the executable names its commit
      - name: Check that the tag is the version
        run: grep -qF "project(portcullis VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      # Here alone the build for arm64 is made and tried.
      - run: ./dev package arm64 --test
      - name: Pack the hooks for pre-commit
        working-directory: build/packages
        run: |
          hooks=portcullis-pre-commit-${GITHUB_REF_NAME#v}.tar.gz
          tar -czf "$hooks" --remove-files pre-commit
          sha256sum "$hooks" >>SHA256SUMS
      - name: Push and sign the image and the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          export DOCKER_CONFIG="$RUNNER_TEMP/docker"
          mkdir -m 700 "$DOCKER_CONFIG"
          printf '{"auths": {"ghcr.io": {"auth": "%s"}}}' "$(printf '%s:%s' "$GITHUB_ACTOR" "$TOKEN" | base64 -w0)" >"$DOCKER_CONFIG/config.json"
          ./dev publish "ghcr.io/$GITHUB_REPOSITORY" >"$RUNNER_TEMP/notes"
          rm -r "$DOCKER_CONFIG"
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: build/packages/*
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes --notes "$(cat "$RUNNER_TEMP/notes")" build/packages/*
  macos:
    uses: ./.github/workflows/macos.yml
  macos-archive:
    needs: [release, macos]
    permissions:
      contents: write
      id-token: write
      attestations: write
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with: {name: macos, path: packages}
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-path: packages/*
      - name: Add it to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release upload "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" packages/*
