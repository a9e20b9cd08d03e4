# GitHub Actions for an application's own repository: deploys only if Muster allows it.
name: Deploy
on:
  push: { branches: [main] }
jobs:
  deploy:
    runs-on: ubuntu-latest
    permissions: { id-token: write, contents: read }
    strategy:
      fail-fast: false                     # a fenced region fails its own job, and the other one gets the release
      matrix: { region: [us-east-1, us-west-2] }
    env:
      REGION: ${{ matrix.region }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/checkout@v6
        with:
          repository: example/our-muster   # the repository of muster.yaml
          path: muster
          token: ${{ secrets.MUSTER_REPOSITORY_TOKEN }}   # may read its contents; the job's own token reads no other private repository
      - uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: arn:aws:iam::111122223333:role/shop-deploy
          role-session-name: github
          aws-region: us-west-2            # where Muster runs
      - run: npm ci
        working-directory: muster/dr
      - name: May we deploy?
        working-directory: muster/dr
        run: npx --no-install muster may-deploy shop "$REGION"    # every status but 0 ends the job here
      - run: ./deploy.sh "$REGION"

# To wait for up to an hour instead, use this step for "May we deploy?". It still ends at once if Muster does not answer.
#
#      - name: Wait until we may deploy
#        shell: bash
#        working-directory: muster/dr
#        run: |
#          for minute in $(seq 60); do
#            status=0
#            npx --no-install muster may-deploy shop "$REGION" || status=$?
#            [ "$status" -eq 3 ] || exit "$status"
#            sleep 60
#          done
#          exit 3
