# Confines the guard's agents, which RBAC cannot do where pod names are generated. Needs Kubernetes 1.30.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: agent.guard.highlander.plexobject.io
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        operations: ["UPDATE"]
        resources: ["pods"]
  matchConditions:
    - name: by-an-agent
      expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:guard[.](service|deployment|statefulset)[.]')
  validations:
    - expression: >-
        has(oldObject.spec.volumes) && oldObject.spec.volumes.exists(v, v.name == 'highlander-credentials' && has(v.secret)
        && request.userInfo.username == 'system:serviceaccount:' + request.namespace + ':' + v.secret.secretName)
      message: a guard's agent may change only the pods of its own workload
      reason: Forbidden
    - expression: object.spec == oldObject.spec
      message: a guard's agent may not change a pod's spec
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: agent.guard.highlander.plexobject.io
spec:
  policyName: agent.guard.highlander.plexobject.io
  validationActions: ["Deny"]
---
# A pod's account may request the agent's tokens, and other pods may share that account.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: token.guard.highlander.plexobject.io
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        operations: ["CREATE"]
        resources: ["serviceaccounts/token"]
  matchConditions:
    - name: of-an-agent
      expression: request.name.matches('^guard[.](process|service|cronjob|persistent|deployment|statefulset)[.]')
    - name: by-another-account-of-its-namespace
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:' + request.namespace + ':')
        && !request.userInfo.username.endsWith(':' + request.name)
  # A token tells only the name of its pod, so the whole name must be one that the workload's controller generates: a prefix would let the
  # pods of db-backup pass for those of db.
  variables:
    - name: kind
      expression: request.name.split('.')[1]
    - name: prefix
      expression: request.name.substring(request.name.indexOf('.', 6) + 1) + '-'
    - name: generated
      expression: "'[bcdfghjklmnpqrstvwxz2456789]'"
    - name: random
      expression: variables.generated + '{5}'
    # What follows the prefix: an ordinal; a Job's scheduled minute and a completion index; or a ReplicaSet's hash, as Kubernetes or
    # the embedded cluster writes it.
    - name: suffix
      expression: >-
        variables.kind == 'process' ? 'pod'
        : variables.kind in ['statefulset', 'persistent'] ? '[0-9]+'
        : variables.kind == 'cronjob' ? '[0-9]{8}-([0-9]+-)?' + variables.random
        : '([4-9bcdf]{5,9}|' + variables.generated + '{10})-' + variables.random
    # Kubernetes cuts a generated name to 58 characters before it appends the random ones.
    - name: cutPrefix
      expression: "size(variables.prefix) > 58 ? variables.prefix.substring(0, 58) : variables.prefix"
    - name: cutSuffix
      expression: >-
        variables.kind == 'cronjob' ? '[0-9]*(-[0-9]+-)?' + variables.random
        : variables.kind in ['deployment', 'service'] ? variables.generated + '{5,15}'
        : variables.suffix
  validations:
    - expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-name' in request.userInfo.extra
        && request.userInfo.extra['authentication.kubernetes.io/pod-name'].exists(pod,
        (pod.startsWith(variables.prefix) && pod.substring(size(variables.prefix)).matches('^' + variables.suffix + '$'))
        || (size(pod) == 63 && pod.startsWith(variables.cutPrefix)
        && pod.substring(size(variables.cutPrefix)).matches('^' + variables.cutSuffix + '$')))
      message: only the pods of a guarded workload may request tokens of its agent
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: token.guard.highlander.plexobject.io
spec:
  policyName: token.guard.highlander.plexobject.io
  validationActions: ["Deny"]
