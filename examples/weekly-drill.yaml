# GitHub Actions for the repository of muster.yaml: runs a drill of the real standby every week. It moves no user.
name: Weekly drill
on:
  schedule: [{ cron: '23 9 * * 2' }]       # Tuesdays at 09:23 UTC, when people can fix what it finds
  workflow_dispatch:
defaults:
  run: { working-directory: dr } # the folder of muster.yaml
jobs:
  drill:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions: { id-token: write, contents: read }
    steps:
      - uses: actions/checkout@v6
      - uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: arn:aws:iam::111122223333:role/shop-deploy
          role-session-name: github
          aws-region: us-west-2            # where Muster runs
      - run: npm ci
      - name: Is the application free?
        run: npx --no-install muster may-deploy shop    # every no ends the job here
      - name: Drill
        run: echo yes | npx --no-install muster drill shop weekly   # status 0 if every check passed, else 1
