# docs/internals/contributing.md#release has the steps before the tag. This workflow has not run on GitHub yet.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  # The stages of `.ci/run all`.
  ci:
    uses: ./.github/workflows/ci.yaml
  archive:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - name: Compare the tag with the version
        run: |
          version=$(node -p "require('./package.json').version")
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "The tag is $GITHUB_REF_NAME, but package.json has the version $version. Tag the commit that sets the version." >&2
            exit 1
          fi
      - run: npm ci
      - name: Write the archive, its checksum and the notes
        run: |
          version=${GITHUB_REF_NAME#v}
          mkdir "$RUNNER_TEMP/release"
          npm pack --pack-destination "$RUNNER_TEMP/release"
          awk -v version="$version" '/^## / { is_ours = $2 == version; next } is_ours' CHANGELOG.md |
            sed "s|](docs/|]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/|g" >"$RUNNER_TEMP/release/notes.md"
          cd "$RUNNER_TEMP/release"
          sha256sum "muster-$version.tgz" >"muster-$version.tgz.sha256"
      # Only fixed runs, so that a tag always gives the same result.
      - run: npm run test:stories
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: ${{ runner.temp }}/release
  # Only this job may write, and it runs no code of the project or its dependencies.
  publish:
    needs: [ci, archive]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - run: gh release create "$GITHUB_REF_NAME" muster-*.tgz muster-*.tgz.sha256 --verify-tag --notes-file notes.md
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
