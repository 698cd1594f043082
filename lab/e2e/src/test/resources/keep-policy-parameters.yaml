# Matches nothing, and is never deleted. When the last binding with ConfigMap parameters goes, the API server stops its ConfigMap informer for
# good (kubernetes/kubernetes#130887), and a fence policy that a later test installs would see no fence.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: keep-policy-parameters}
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    resourceRules: [{apiGroups: [nothing.example], apiVersions: [v1], operations: [CREATE], resources: [nothings]}]
  validations: [{expression: "true"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: keep-policy-parameters}
spec:
  policyName: keep-policy-parameters
  validationActions: [Deny]
  paramRef: {namespace: default, name: none, parameterNotFoundAction: Allow}
