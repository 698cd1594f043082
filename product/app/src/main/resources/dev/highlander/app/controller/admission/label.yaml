# The admission objects of the label highlander.plexobject.io/guard (docs/guard/label.md). The chart and `highlander up` replace the name
# label.highlander.plexobject.io with their own, and add each webhook's clientConfig. Needs Kubernetes 1.30.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: label.highlander.plexobject.io
  labels:
    highlander.plexobject.io/guard: webhook
webhooks:
  - name: pods.guard.highlander.plexobject.io
    admissionReviewVersions: ["v1"]
    sideEffects: NoneOnDryRun
    failurePolicy: Fail
    timeoutSeconds: 2
    objectSelector:
      matchLabels:
        highlander.plexobject.io/guard: "true"
    rules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        operations: ["CREATE"]
        resources: ["pods"]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: label.highlander.plexobject.io
  labels:
    highlander.plexobject.io/guard: webhook
webhooks:
  - name: owners.guard.highlander.plexobject.io
    admissionReviewVersions: ["v1"]
    sideEffects: NoneOnDryRun
    failurePolicy: Fail
    timeoutSeconds: 25
    # The kinds that the label cannot guard are here to be rejected, as none of their pods would be created.
    rules:
      - apiGroups: ["apps"]
        apiVersions: ["v1"]
        operations: ["CREATE", "UPDATE"]
        resources: ["deployments", "statefulsets", "daemonsets"]
      - apiGroups: ["batch"]
        apiVersions: ["v1"]
        operations: ["CREATE", "UPDATE"]
        resources: ["cronjobs", "jobs"]
    matchConditions:
      # Only the new template counts, so removing the label needs no controller.
      - name: labelled
        expression: >-
          [has(object.spec.jobTemplate) ? object.spec.jobTemplate.spec.template : object.spec.template].exists(t,
          has(t.metadata) && has(t.metadata.labels) && 'highlander.plexobject.io/guard' in t.metadata.labels
          && t.metadata.labels['highlander.plexobject.io/guard'] != 'false')
      # Finalizers and other tools' annotations need none either.
      - name: spec-or-options-changed
        expression: >-
          oldObject == null || object.spec != oldObject.spec
          || [[object.metadata, oldObject.metadata], [oldObject.metadata, object.metadata]].exists(pair,
          has(pair[0].annotations) && pair[0].annotations.exists(key, key.startsWith('inject.highlander.plexobject.io/')
          && !(has(pair[1].annotations) && key in pair[1].annotations && pair[1].annotations[key] == pair[0].annotations[key])))
  # Rejects a mistake in a workload's custom resource. Without a controller the write passes, and the status shows the mistake later.
  - name: workloads.highlander.plexobject.io
    admissionReviewVersions: ["v1"]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 5
    rules:
      - apiGroups: ["highlander.plexobject.io"]
        apiVersions: ["v1"]
        operations: ["CREATE", "UPDATE"]
        resources: ["workloadprocesses", "workloadcronjobs", "workloadservices", "workloadpersistents"]
    matchConditions:
      - name: spec-changed
        expression: oldObject == null || object.spec != oldObject.spec
---
# A labelled pod is guarded or is not created, also where no webhook has seen it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: label.highlander.plexobject.io
spec:
  failurePolicy: Fail
  matchConstraints:
    objectSelector:
      matchLabels:
        highlander.plexobject.io/guard: "true"
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        operations: ["CREATE", "UPDATE"]
        resources: ["pods"]
  matchConditions:
    - name: gains-the-label
      expression: >-
        oldObject == null || !has(oldObject.metadata.labels) || !('highlander.plexobject.io/guard' in oldObject.metadata.labels)
        || oldObject.metadata.labels['highlander.plexobject.io/guard'] != 'true'
  validations:
    - expression: has(object.spec.initContainers) && object.spec.initContainers.exists(c, c.name == 'highlander-guard')
      message: >-
        a pod with the label highlander.plexobject.io/guard must be guarded as it is created; set the label in the template of its
        Deployment or StatefulSet, and check that a MutatingWebhookConfiguration of Highlander covers this namespace
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: label.highlander.plexobject.io
spec:
  policyName: label.highlander.plexobject.io
  validationActions: ["Deny"]
