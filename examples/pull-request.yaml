# GitHub Actions for the repository of muster.yaml: each pull request rehearses the new configuration, and shows its plan.
name: Muster
on:
  pull_request:
  push: { branches: [main] }
defaults:
  run: { working-directory: dr } # the folder of muster.yaml
jobs:
  rehearse:
    runs-on: ubuntu-latest
    permissions: { id-token: write, contents: read }
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: 24 }
      - run: npm ci
      - name: Would it deploy?
        run: npx cdk synth --quiet
      - name: Rehearse the loss of the home region
        run: npx --no-install muster rehearse --all
      - name: Rehearse the way back
        run: npx --no-install muster rehearse failback --all
      - uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: arn:aws:iam::111122223333:role/muster-doctor # ReadOnlyAccess, and never a secret
          aws-region: us-west-2
      - name: Is everything there that it names?
        run: npx --no-install muster doctor --before-deploy
      - name: What would change?
        run: npx --no-install muster setup --plan || [ $? -eq 3 ] # 3 means a difference
      - name: What Terraform deploys
        run: npx --no-install muster package --out muster
      - uses: actions/upload-artifact@v6
        with: { name: muster, path: dr/muster }
