name: Bug report
description: A command, a message or the manual is wrong.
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
  - type: textarea
    id: steps
    attributes:
      label: What did you do?
      description: The command or the button. For a simulation, add the scenario and the seed.
    validations:
      required: true
  - type: textarea
    id: result
    attributes:
      label: What happened, and what did you expect?
      description: If the command line reports a defect, run it again with `MUSTER_DEBUG=1`, and add where it failed.
    validations:
      required: true
  - type: textarea
    id: debug
    attributes:
      label: The file muster-debug.json
      description: >-
        If the bug concerns your muster.yaml or your deployment, run `npx --no-install muster debug`.
        Read the file, and then drag it here, which uploads it at once.
