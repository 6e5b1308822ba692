# Builds, signs and publishes a release when its tag is pushed. See docs/releasing.md.
name: release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+*']

permissions: {}

defaults:
  run:
    # Sets pipefail.
    shell: bash

jobs:
  # Runs the code of dependencies, so it has no permission to publish or sign.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version-file: deploy/image/tools/go.mod
          cache: false
      - name: Check that the tag names the package's version
        run: test "$GITHUB_REF_NAME" = "v$(jq -r .version package.json)"
      - name: Install Debian's keys
        run: sudo apt-get -qq update && sudo apt-get -qq install debian-archive-keyring
      - name: Build
        run: |
          # The day before the commit: a more recent snapshot may be incomplete.
          snapshot=$(date -u -d "@$(($(git log -1 --format=%ct) - 86400))" +%Y%m%dT000000Z)
          command=(make release "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" "SOURCE_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" "DEBIAN_SNAPSHOT=$snapshot")
          "${command[@]}"
          printf 'See CHANGELOG.md for changes and upgrade notes. To rebuild these files from the tag, run:\n\n    %s\n' "${command[*]}" >dist/notes.md
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: release
          path: |
            dist/release
            dist/notes.md
          compression-level: 0
          retention-days: 7

  publish:
    needs: build
    environment: release
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write # the GitHub release
      packages: write # the image and the chart
      id-token: write # keyless signatures
      attestations: write # provenance
    steps:
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: release
      - uses: sigstore/cosign-installer@d7543c93d881b35a8faa02e8e3605f69b7a1ce62 # v3.10.0
      - name: Log in to the registry
        env:
          TOKEN: ${{ github.token }}
        # skopeo, helm and cosign all read Docker's credentials.
        run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - name: Push and sign the image and the chart
        id: push
        working-directory: release
        run: |
          sha256sum --check checksums.txt
          version=${GITHUB_REF_NAME#v}
          image=$(cat image-digest.txt)
          skopeo copy --all --preserve-digests "oci-archive:convoy-$version-image.tar" "docker://${image%@*}:$version"
          cosign sign --yes --recursive "$image"

          charts=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts
          helm push "convoy-$version.tgz" "oci://$charts"
          chart_digest=sha256:$(skopeo inspect --raw "docker://$charts/convoy:$version" | sha256sum | cut -d ' ' -f 1)
          cosign sign --yes "$charts/convoy@$chart_digest"

          cosign sign-blob --yes --bundle checksums.txt.bundle checksums.txt
          printf '%s\n' "image=${image%@*}" "image-digest=${image#*@}" "chart=$charts/convoy" "chart-digest=$chart_digest" >>"$GITHUB_OUTPUT"
      - name: Attest the provenance of the image
        uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3
        with:
          subject-name: ${{ steps.push.outputs.image }}
          subject-digest: ${{ steps.push.outputs.image-digest }}
          push-to-registry: true
      - name: Attest the provenance of the chart
        uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3
        with:
          subject-name: ${{ steps.push.outputs.chart }}
          subject-digest: ${{ steps.push.outputs.chart-digest }}
          push-to-registry: true
      - name: Attest the provenance of the files
        uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3
        with:
          subject-checksums: release/checksums.txt
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file notes.md --prerelease=${{ contains(github.ref_name, '-') }} release/*
