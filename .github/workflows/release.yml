# A tag vX.Y.Z becomes a release with everything that `./dev package` writes, and proof of where it was built.
# The image and the chart also go to the repository's registry, signed with this workflow's identity.
# docs/internals/releasing.md lists the settings for a private repository and for the site.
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
    env:
      PORTCULLIS_SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}/tree/${{ github.sha }}
    steps:
      - name: Install pending updates, because the packages contain this system's libraries
        run: apt-get update && DEBIAN_FRONTEND=noninteractive apt-get upgrade -y --with-new-pkgs
      - name: Install what the other steps need
        run: apt-get install -y --no-install-recommends ca-certificates git gh bzip2
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1; the toolchain, Helm and cosign are installed with it
        with: {init-shell: none}
      - run: tools/install_toolchain && tools/install_toolchain arm64
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" # the executable names its commit
      - name: Check that the tag is the version
        run: grep -qF "project(portcullis VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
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
          IS_PRIVATE: ${{ github.event.repository.private }}
          COSIGN_PRIVATE_KEY: ${{ secrets.COSIGN_PRIVATE_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
        run: |
          if [ -n "$COSIGN_PRIVATE_KEY" ]; then
            set -- --key=env://COSIGN_PRIVATE_KEY --use-signing-config=false --tlog-upload=false
          elif [ "$IS_PRIVATE" = true ]; then
            # Signing without a key would put the repository's name into Sigstore's public log.
            echo "::warning::The image and the chart are not signed. To sign them, set the secret COSIGN_PRIVATE_KEY."
            export UNSIGNED=yes
          fi
          export DOCKER_CONFIG="$RUNNER_TEMP/docker"
          mkdir -m 700 "$DOCKER_CONFIG"
          printf '{"auths": {"ghcr.io": {"auth": "%s"}}}' "$(printf '%s:%s' "$GITHUB_ACTOR" "$TOKEN" | base64 -w0)" >"$DOCKER_CONFIG/config.json"
          ./dev publish "ghcr.io/$GITHUB_REPOSITORY" "$@" >"$RUNNER_TEMP/notes"
          rm -r "$DOCKER_CONFIG"
      - uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        if: ${{ !github.event.repository.private || vars.ATTEST_PROVENANCE == 'true' }}
        with:
          subject-path: build/packages/*
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes --notes "$(cat "$RUNNER_TEMP/notes")" build/packages/*
  site:
    needs: release
    if: vars.PUBLISH_SITE == 'true'
    permissions:
      contents: read
      pages: write
      id-token: write
    environment: github-pages
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with: {environment-name: site, create-args: -c conda-forge python=3.15}
      - run: ./dev docs
        shell: bash -el {0} # activates the environment
      - uses: actions/upload-pages-artifact@184611a949513b20f61dfa428290541c8711cfdf # v5.0.1
        with: {path: build/site}
      - uses: actions/deploy-pages@368f82528645a54fb793d4d04e342629a3f51346 # v5.0.1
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
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with: {name: macos, path: packages}
      - uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        if: ${{ !github.event.repository.private || vars.ATTEST_PROVENANCE == 'true' }}
        with:
          subject-path: packages/*
      - name: Add it to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release upload "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" packages/*
