# GitHub Actions for the repository of muster.yaml: deploys each merged change. Run the first setup at a terminal.
name: Deploy Muster
on:
  push: { branches: [main], paths: ['dr/**'] } # so that no other merge undoes a `setup --mode observe`
concurrency: deploy-muster # one at a time, and none is interrupted
defaults:
  run: { working-directory: dr } # the folder of muster.yaml
jobs:
  deploy:
    runs-on: ubuntu-latest
    environment: muster # limit it to main, and let the role trust only this environment
    permissions: { id-token: write, contents: read }
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: 24 }
      - run: npm ci
      - uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: arn:aws:iam::111122223333:role/muster-deploy # the rights of setup, without Slack's secrets
          aws-region: us-west-2
      - run: npx --no-install muster setup --yes
