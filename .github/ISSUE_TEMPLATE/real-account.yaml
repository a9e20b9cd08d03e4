name: Report from a real AWS account
description: You deployed Muster, or ran a drill or a move. What worked helps as much as what failed.
body:
  - type: markdown
    attributes:
      value: >-
        This issue is public. Replace account ids, host names and people's names, and paste no secret.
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
    id: report
    attributes:
      label: The output of `npx --no-install muster report --json`
      description: Its durations correct the simulator's.
      render: json
  - type: textarea
    id: doctor
    attributes:
      label: The output of `npx --no-install muster doctor`
      render: text
  - type: textarea
    id: application
    attributes:
      label: The application's part of muster.yaml
      render: yaml
