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
    # A ReplicaSet's hash, as Kubernetes or the embedded cluster writes it.
    - name: ofDeployment
      expression: "'([4-9bcdf]{5,9}|' + variables.generated + '{10})-' + variables.random"
    - name: ofDeploymentCut
      expression: variables.generated + '{5,15}'
    # What follows the prefix: an ordinal; a Job's scheduled minute and a completion index; or the above.
    - name: suffix
      expression: >-
        variables.kind == 'process' ? 'pod'
        : variables.kind in ['statefulset', 'persistent'] ? '[0-9]+'
        : variables.kind == 'cronjob' ? '[0-9]{8}-([0-9]+-)?' + variables.random
        : variables.ofDeployment
    # Kubernetes cuts a generated name to 58 characters before it appends the random ones.
    - name: cutSuffix
      expression: >-
        variables.kind == 'cronjob' ? '[0-9]*(-[0-9]+-)?' + variables.random
        : variables.kind in ['deployment', 'service'] ? variables.ofDeploymentCut
        : variables.suffix
    # Each is a prefix, a suffix, and the suffix of a name that was cut. The standbys of an injected object are the pods of a Deployment NAME-standby.
    - name: forms
      expression: >-
        [[variables.prefix, variables.suffix, variables.cutSuffix]]
        + (variables.kind in ['deployment', 'statefulset']
        ? [[variables.prefix + 'standby-', variables.ofDeployment, variables.ofDeploymentCut]] : [])
  validations:
    - expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-name' in request.userInfo.extra
        && request.userInfo.extra['authentication.kubernetes.io/pod-name'].exists(pod,
        variables.forms.exists(form,
        (pod.startsWith(form[0]) && pod.substring(size(form[0])).matches('^' + form[1] + '$'))
        || (size(pod) == 63 && (size(form[0]) > 58
        ? pod.startsWith(form[0].substring(0, 58)) && pod.substring(58).matches('^' + form[2] + '$')
        : pod.startsWith(form[0]) && pod.substring(size(form[0])).matches('^' + form[2] + '$')))))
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
---
# A token that is bound to nothing could renew itself without end. One that is bound to the agent's Secret ends with it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: renewal.guard.highlander.plexobject.io
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        operations: ["CREATE"]
        resources: ["serviceaccounts/token"]
  matchConditions:
    - name: by-an-agent
      expression: >-
        request.userInfo.username.matches('^system:serviceaccount:[^:]+:guard[.](process|service|cronjob|persistent|deployment|statefulset)[.]')
  validations:
    - expression: >-
        has(object.spec) && has(object.spec.boundObjectRef) && has(object.spec.boundObjectRef.kind) && has(object.spec.boundObjectRef.name)
        && object.spec.boundObjectRef.kind == 'Secret'
        && request.userInfo.username == 'system:serviceaccount:' + request.namespace + ':' + object.spec.boundObjectRef.name
      message: a guard's agent may request only tokens that are bound to its Secret
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: renewal.guard.highlander.plexobject.io
spec:
  policyName: renewal.guard.highlander.plexobject.io
  validationActions: ["Deny"]
---
# The Role of an injected object is also bound to its pods' account, which other pods may share.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: lease.guard.highlander.plexobject.io
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ["coordination.k8s.io"]
        apiVersions: ["v1"]
        operations: ["CREATE", "UPDATE", "DELETE"]
        resources: ["leases"]
  matchConditions:
    - name: of-a-guard
      expression: >-
        has(request.name) && request.name.matches('^(witnessed[.])?guard[.](process|service|cronjob|persistent|deployment|statefulset)[.]')
    - name: by-an-account-of-its-namespace
      expression: request.userInfo.username.startsWith('system:serviceaccount:' + request.namespace + ':')
  variables:
    - name: account
      expression: request.userInfo.username.split(':')[3]
    - name: lease
      expression: "request.name.startsWith('witnessed.') ? request.name.substring(size('witnessed.')) : request.name"
  validations:
    # A persistent set has a Lease for each ordinal.
    - expression: >-
        variables.lease == variables.account
        || (variables.lease.startsWith(variables.account + '.') && variables.account.matches('^guard[.][a-z]+[.]')
        && variables.lease.substring(size(variables.account)).matches('^[.][0-9]+$'))
        || authorizer.group('coordination.k8s.io').resource('leases').namespace(request.namespace).check('update').allowed()
      message: only its agent, or an account that may update all Leases of the namespace, may write a guard's Lease
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: lease.guard.highlander.plexobject.io
spec:
  policyName: lease.guard.highlander.plexobject.io
  validationActions: ["Deny"]
