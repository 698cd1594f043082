# Per-tenant fencing: rejects an epoch below the tenant's fence, the ConfigMap that a new leader raises before it acts.
#
# A policy of its own, because one whose parameter is missing is skipped as a whole. The API server reads parameters from a cache, so a
# raised fence takes effect a moment later.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: fence.highlander.plexobject.io
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: v1
    kind: ConfigMap
  matchConstraints:
    matchPolicy: Equivalent
    objectSelector:
      matchLabels:
        managed-by: k8-highlander
      matchExpressions:
        - key: highlander.plexobject.io/tenant
          operator: Exists
    resourceRules:
      - apiGroups: ["*"]
        apiVersions: ["*"]
        operations: ["CREATE", "UPDATE"]
        resources: ["*"]
        scope: "*"
  matchConditions:
    # The policy is evaluated once for each fence that the binding selects; only that of the object's tenant applies.
    - name: own-tenant
      expression: >-
        params.metadata.labels['highlander.plexobject.io/tenant']
        == (oldObject != null && has(oldObject.metadata.labels)
        && 'highlander.plexobject.io/tenant' in oldObject.metadata.labels
        ? oldObject.metadata.labels['highlander.plexobject.io/tenant']
        : (has(object.metadata.labels) && 'highlander.plexobject.io/tenant' in object.metadata.labels
        ? object.metadata.labels['highlander.plexobject.io/tenant'] : ''))
    # A write that leaves the epoch unchanged (by a kubelet, a scheduler or a user) is checked only if its field manager is a controller's:
    # a leader's second write to an object carries the epoch that is already there.
    - name: shows-an-epoch
      expression: >-
        oldObject == null
        || (has(request.options) && request.options != null && has(request.options.fieldManager)
        && request.options.fieldManager == 'k8-highlander')
        || (has(object.metadata.annotations) && 'highlander.plexobject.io/epoch' in object.metadata.annotations
        ? object.metadata.annotations['highlander.plexobject.io/epoch'] : '')
        != (has(oldObject.metadata.annotations) && 'highlander.plexobject.io/epoch' in oldObject.metadata.annotations
        ? oldObject.metadata.annotations['highlander.plexobject.io/epoch'] : '')
    # Objects that Kubernetes derives (a Deployment's ReplicaSets and pods, a Service's EndpointSlices) inherit labels, and perhaps
    # an old epoch, from their owner. They are exempt, because the owner is fenced.
    - name: not-derived
      expression: >-
        !(has((oldObject == null ? object : oldObject).metadata.ownerReferences)
        && (oldObject == null ? object : oldObject).metadata.ownerReferences.exists(owner,
        has(owner.controller) && owner.controller && !owner.apiVersion.startsWith('highlander.plexobject.io/')))
    # A backup has the epochs of its time. No controller creates an object with Velero's label, or a record under a field manager such
    # as kubectl's.
    - name: not-restored
      expression: >-
        oldObject != null
        || !((has(object.metadata.labels) && 'velero.io/restore-name' in object.metadata.labels)
        || (request.resource.resource == 'workloadrecords'
        && has(request.options) && request.options != null && has(request.options.fieldManager)
        && request.options.fieldManager != '' && request.options.fieldManager != 'k8-highlander'))
  variables:
    - name: epoch
      expression: >-
        has(object.metadata.annotations) && 'highlander.plexobject.io/epoch' in object.metadata.annotations
        ? object.metadata.annotations['highlander.plexobject.io/epoch'] : ''
    - name: epochSound
      expression: size(variables.epoch) <= 18 && variables.epoch.matches('^(0|[1-9][0-9]*)$')
    # A fence that nobody has raised yet has no data.
    - name: fence
      expression: "has(params.data) && 'epoch' in params.data ? params.data.epoch : '0'"
    - name: fenceSound
      expression: size(variables.fence) <= 18 && variables.fence.matches('^(0|[1-9][0-9]*)$')
    # Claims that a StatefulSet makes and Endpoints carry labels and no owner; of a creation without an epoch, only what Highlander makes
    # itself is refused.
    - name: epochExpected
      expression: >-
        oldObject != null
        || request.resource.resource in ['pods', 'services', 'deployments', 'statefulsets', 'cronjobs']
  validations:
    - expression: variables.fenceSound
      message: the fence holds no epoch
      messageExpression: >-
        'ConfigMap ' + params.metadata.name + " holds epoch '" + variables.fence
        + "'; expected a whole number of at most 18 digits"
      reason: Forbidden
    - expression: variables.epoch != '' || !variables.epochExpected
      message: annotation highlander.plexobject.io/epoch is missing
      messageExpression: >-
        "annotation highlander.plexobject.io/epoch is missing: tenant '"
        + params.metadata.labels['highlander.plexobject.io/tenant'] + "' is fenced at epoch " + variables.fence
        + ' by ConfigMap ' + params.metadata.name
      reason: Forbidden
    - expression: variables.epoch == '' || variables.epochSound
      message: annotation highlander.plexobject.io/epoch is no whole number of at most 18 digits
      messageExpression: >-
        "annotation highlander.plexobject.io/epoch is '" + variables.epoch
        + "'; expected a whole number of at most 18 digits"
      reason: Forbidden
    - expression: >-
        !variables.epochSound || !variables.fenceSound || int(variables.epoch) >= int(variables.fence)
      message: the epoch shown is lower than the tenant's fence
      messageExpression: >-
        'epoch ' + variables.epoch + " is stale: tenant '"
        + params.metadata.labels['highlander.plexobject.io/tenant'] + "' is fenced at epoch " + variables.fence
        + ' by ConfigMap ' + params.metadata.name
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fence.highlander.plexobject.io
spec:
  policyName: fence.highlander.plexobject.io
  validationActions: ["Deny"]
  paramRef:
    # The namespace of the controllers (`namespace` in their configuration), where each keeps its tenant's fence.
    namespace: default
    selector:
      matchLabels:
        managed-by: k8-highlander
        highlander.plexobject.io/fence: "true"
      matchExpressions:
        - key: highlander.plexobject.io/tenant
          operator: Exists
    # Without a fence, no leader has acted yet. The epoch policy still applies.
    parameterNotFoundAction: Allow
