name: Report from a real AWS account
description: You deployed Muster, or ran a drill or a move. What worked helps as much as what failed.
body:
  - type: markdown
    attributes:
      value: >-
        This issue is public. In what you write, replace account ids, host names and people's names, and paste no secret.
        For a vulnerability, follow SECURITY.md instead.
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `npx --no-install muster --version`, and the commit if you installed from git.
    validations:
      required: true
  - type: dropdown
    id: operation
    attributes:
      label: What did you run?
      multiple: true
      options: [deployment, rehearsal, live drill, planned promote, forced promote, failback]
    validations:
      required: true
  - type: textarea
    id: result
    attributes:
      label: What happened, and what did you expect?
      description: Name the checks of docs/internals/aws-checks.md that this run answers.
    validations:
      required: true
  - type: textarea
    id: debug
    attributes:
      label: The file muster-debug.json
      description: >-
        Run `npx --no-install muster debug` before you remove Muster. It also works after a failed deployment.
        The file should contain no name, account or address. Read it, and then drag it here, which uploads it at once.
  - type: textarea
    id: deployment
    attributes:
      label: If the deployment failed, CloudFormation's first error
      description: The earliest failed event of the stack, with its resource type. Replace the account id and your names.
      render: text
