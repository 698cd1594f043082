# Rejects a pod that asks for the guard by its label, and has not got it, as in a cluster without the chart's webhooks. Needs Kubernetes 1.30.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: label.guard.highlander.plexobject.io
spec:
  failurePolicy: Fail
  matchConstraints:
    objectSelector:
      matchLabels:
        highlander.plexobject.io/guard: "true"
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        operations: ["CREATE"]
        resources: ["pods"]
  validations:
    - expression: has(object.spec.initContainers) && object.spec.initContainers.exists(c, c.name == 'highlander-guard')
      message: >-
        a pod with the label highlander.plexobject.io/guard must be guarded as it is created, and no webhook has done that; install
        Highlander's Helm chart with guard.label.enabled, or remove the label and use `highlander inject`
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: label.guard.highlander.plexobject.io
spec:
  policyName: label.guard.highlander.plexobject.io
  validationActions: ["Deny"]
