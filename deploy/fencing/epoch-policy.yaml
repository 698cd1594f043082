# Per-object fencing: an object's epoch may only grow, and neither the epoch nor the labels that select it may be removed.
#
# Strict: the API server compares with the object as stored, in the same transaction. Requests that leave annotation and labels as they
# are (a node's, a scheduler's, a person's edit) pass. Only functions of standard CEL are used.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: epoch.highlander.plexobject.io
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    # The selector matches the old or the new object, so removing the label does not bypass the policy.
    objectSelector:
      matchLabels:
        managed-by: k8-highlander
    resourceRules:
      - apiGroups: ["*"]
        apiVersions: ["*"]
        operations: ["CREATE", "UPDATE"]
        resources: ["*"] # not subresources: pods/status, deployments/scale and the like are not looked at
        scope: "*"
  variables:
    # The annotation as text, before and after; empty for none.
    - name: before
      expression: >-
        oldObject != null && has(oldObject.metadata.annotations)
        && 'highlander.plexobject.io/epoch' in oldObject.metadata.annotations
        ? oldObject.metadata.annotations['highlander.plexobject.io/epoch'] : ''
    - name: after
      expression: >-
        has(object.metadata.annotations) && 'highlander.plexobject.io/epoch' in object.metadata.annotations
        ? object.metadata.annotations['highlander.plexobject.io/epoch'] : ''
    # int() of anything else is an error, or wraps: 18 digits always fit.
    - name: beforeSound
      expression: size(variables.before) <= 18 && variables.before.matches('^(0|[1-9][0-9]*)$')
    - name: afterSound
      expression: size(variables.after) <= 18 && variables.after.matches('^(0|[1-9][0-9]*)$')
    - name: carried
      expression: 'variables.beforeSound ? int(variables.before) : 0'
    - name: shown
      expression: 'variables.afterSound ? int(variables.after) : 0'
    - name: tenantBefore
      expression: >-
        oldObject != null && has(oldObject.metadata.labels)
        && 'highlander.plexobject.io/tenant' in oldObject.metadata.labels
        ? oldObject.metadata.labels['highlander.plexobject.io/tenant'] : ''
    - name: tenantAfter
      expression: >-
        has(object.metadata.labels) && 'highlander.plexobject.io/tenant' in object.metadata.labels
        ? object.metadata.labels['highlander.plexobject.io/tenant'] : ''
    # The epoch in the fence's own data may only grow, too.
    - name: isFence
      expression: >-
        request.resource.group == '' && request.resource.resource == 'configmaps'
        && oldObject != null && has(oldObject.metadata.labels)
        && 'highlander.plexobject.io/fence' in oldObject.metadata.labels
    - name: fenceBefore
      expression: >-
        variables.isFence && has(oldObject.data) && 'epoch' in oldObject.data ? oldObject.data.epoch : ''
    - name: fenceAfter
      expression: >-
        variables.isFence && has(object.data) && 'epoch' in object.data ? object.data.epoch : ''
    - name: fenceBeforeSound
      expression: size(variables.fenceBefore) <= 18 && variables.fenceBefore.matches('^(0|[1-9][0-9]*)$')
    - name: fenceAfterSound
      expression: size(variables.fenceAfter) <= 18 && variables.fenceAfter.matches('^(0|[1-9][0-9]*)$')
    - name: fenceFloor
      expression: 'variables.fenceBeforeSound ? int(variables.fenceBefore) : 0'
  validations:
    - expression: >-
        variables.after == variables.before || variables.after == '' || variables.afterSound
      message: annotation highlander.plexobject.io/epoch is no whole number of at most 18 digits
      messageExpression: >-
        "annotation highlander.plexobject.io/epoch is '" + variables.after
        + "'; expected a whole number of at most 18 digits"
      reason: Forbidden
    - expression: >-
        !variables.beforeSound || variables.after != ''
      message: a write must not take annotation highlander.plexobject.io/epoch away
      messageExpression: >-
        'the object carries epoch ' + variables.before
        + '; a write must not take annotation highlander.plexobject.io/epoch away'
      reason: Forbidden
    - expression: >-
        variables.after == variables.before || !variables.afterSound || variables.shown >= variables.carried
      message: the epoch shown is lower than the one that the object carries
      messageExpression: >-
        'epoch ' + variables.after + ' is stale: the object carries epoch ' + variables.before
      reason: Forbidden
    - expression: >-
        !variables.beforeSound || (has(object.metadata.labels) && 'managed-by' in object.metadata.labels
        && object.metadata.labels['managed-by'] == 'k8-highlander')
      message: a write must not take label managed-by=k8-highlander away
      messageExpression: >-
        'the object carries epoch ' + variables.before
        + '; a write must not take label managed-by=k8-highlander away'
      reason: Forbidden
    - expression: >-
        !variables.beforeSound || variables.tenantBefore == '' || variables.tenantAfter == variables.tenantBefore
      message: a write must not change label highlander.plexobject.io/tenant
      messageExpression: >-
        'the object carries epoch ' + variables.before + " of tenant '" + variables.tenantBefore
        + "'; a write must not change label highlander.plexobject.io/tenant"
      reason: Forbidden
    - expression: >-
        !variables.isFence || (has(object.metadata.labels) && 'highlander.plexobject.io/fence' in object.metadata.labels)
      message: a write must not take label highlander.plexobject.io/fence away
      reason: Forbidden
    - expression: >-
        variables.fenceAfter == variables.fenceBefore
        || (variables.fenceAfterSound && int(variables.fenceAfter) >= variables.fenceFloor)
      message: the epoch of a fence may only grow
      messageExpression: >-
        "epoch '" + variables.fenceAfter + "' is no number to raise the fence to, which stands at epoch "
        + string(variables.fenceFloor)
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: epoch.highlander.plexobject.io
spec:
  policyName: epoch.highlander.plexobject.io
  validationActions: ["Deny"]
