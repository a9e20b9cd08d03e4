# Lets Muster only read a namespace: in both clusters with `mode: observe`, and at home with `mode: drill`.
# `kubectl -n NAMESPACE apply -f eks-role-read-only.yaml`. It replaces eks-role.yaml, and the other way round.
# The access entry of the role muster-eks-<region> must name the group `muster` (docs/guides/eks.md).
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: muster }
rules:
  - { apiGroups: [apps], resources: [deployments], verbs: [get] }
  - { apiGroups: [apps], resources: [deployments/scale], verbs: [get] }
  - { apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [list] }
  - { apiGroups: [""], resources: [pods], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: muster }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: muster }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: Group, name: muster }
