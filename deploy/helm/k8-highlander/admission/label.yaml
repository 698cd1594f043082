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
  # Rejects an update that could take a pinned image back to an older version, and keeps the annotations that this check needs.
  - name: images.guard.highlander.plexobject.io
    admissionReviewVersions: ["v1"]
    sideEffects: None
    failurePolicy: Fail
    timeoutSeconds: 25
    clientConfig:
      service:
        path: /images
    rules:
      - apiGroups: ["apps"]
        apiVersions: ["v1"]
        operations: ["UPDATE"]
        resources: ["deployments", "statefulsets"]
      - apiGroups: ["batch"]
        apiVersions: ["v1"]
        operations: ["UPDATE"]
        resources: ["cronjobs"]
    matchConditions:
      # While this is false, no error of the other conditions can reject an object.
      - name: labelled-or-injected
        expression: >-
          [oldObject.spec, object.spec].map(s, has(s.jobTemplate) ? s.jobTemplate.spec.template : s.template).exists(t,
          ['highlander.plexobject.io/guard', 'highlander.plexobject.io/injected'].exists(key, t.?metadata.?labels[?key].orValue('') == 'true'))
      - name: not-turned-off
        expression: >-
          ![oldObject, object].exists(o, o.metadata.?annotations[?'highlander.plexobject.io/allow-digest'].orValue('') == 'any')
      # Each `[value].exists(name, ...)` gives a value a name. Index 0 is the stored object, and index 1 the update.
      - name: pin-may-change
        expression: |-
          [[oldObject.spec, object.spec].map(s, has(s.jobTemplate) ? s.jobTemplate.spec.template : s.template)].exists(template,
          [template.map(t, t.?metadata.?labels[?'highlander.plexobject.io/guard'].orValue('') == 'true')].exists(labelled,
          [template.map(t, t.?metadata.?labels[?'highlander.plexobject.io/injected'].orValue('') == 'true')].exists(injected,
          [template.map(t, t.spec.containers + t.spec.?initContainers.orValue([]))].exists(containers,
          [[oldObject, object].map(o, o.metadata.?annotations.orValue({}))].exists(annotations,
            // A labelled template or its options change. That needs a controller anyway.
            labelled[1] && (template[0] != template[1] || annotations.exists(side, side.exists(key,
              key.startsWith('inject.highlander.plexobject.io/') && annotations[0][?key].orValue('') != annotations[1][?key].orValue(''))))
            // A former image returns, or a tool such as `kubectl replace` drops the list of them.
            || injected[1] && ['highlander.plexobject.io/former-images'].exists(key, key in annotations[0]
              && (annotations[0][key] != annotations[1][?key].orValue('') || containers[1].exists(now,
                annotations[0][key].split(',').exists(former, now.image.startsWith(former)) && containers[0].all(old, old.image != now.image))))
            || containers[0].exists(old, containers[1].exists(now,
              // The old container may be pinned by `inject` or by the label, and the new one has the same tag.
              (injected[0]
                ? old.image != now.image && old.image.startsWith(now.image.split('@')[0] + '@')
                  && annotations[0][?'highlander.plexobject.io/original'].orValue('"image"').contains('"image"')
                : labelled[0] && !labelled[1] && old.image == now.image.split('@')[0] && !has(old.command))
              // It gets another digest, or runs what its node has under the tag, and the leader has not checked that.
              && (now.image.contains('@')
                ? injected[1]
                : now.imagePullPolicy != 'Always' && ![annotations[0][?'highlander.plexobject.io/safe-to-unpin'].orValue('')].exists(checked,
                  injected[0] ? checked.contains(old.image.split('@')[1]) : checked != '')))))))))
  # An old manifest whose primary is rejected above could still add standbys with its image. This fails open, so that
  # an injected manifest can be installed without a controller. The last policy below covers a workload that exists.
  - name: standbys.guard.highlander.plexobject.io
    admissionReviewVersions: ["v1"]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 5
    clientConfig:
      service:
        path: /images
    objectSelector:
      matchLabels:
        highlander.plexobject.io/standby: "true"
    rules:
      - apiGroups: ["apps"]
        apiVersions: ["v1"]
        operations: ["CREATE"]
        resources: ["deployments"]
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
---
# While no controller responds, standbys with a pinned image are not added to a workload that has run, as their image may be older.
# The parameter is the workload's timeline, which it owns. The workload itself would make the API server cache all Deployments and
# StatefulSets, and that cache goes stale after a reinstall (kubernetes/kubernetes#130887).
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: standbys.label.highlander.plexobject.io
spec:
  # The CRD may be missing.
  failurePolicy: Ignore
  paramKind:
    apiVersion: highlander.plexobject.io/v1
    kind: WorkloadRecord
  matchConstraints:
    objectSelector:
      matchLabels:
        highlander.plexobject.io/standby: "true"
    resourceRules:
      - apiGroups: ["apps"]
        apiVersions: ["v1"]
        operations: ["CREATE"]
        resources: ["deployments"]
  matchConditions:
    - name: workload-has-run
      expression: >-
        params != null && params.metadata.?ownerReferences.orValue([]).exists(owner,
        owner.kind in ['Deployment', 'StatefulSet'] && owner.name + '-standby' == object.metadata.name)
    - name: pinned
      expression: object.spec.template.spec.containers.exists(c, c.image.contains('@'))
  validations:
    - expression: >-
        object.metadata.?annotations[?'highlander.plexobject.io/image-checked'].hasValue()
        || object.metadata.?annotations[?'highlander.plexobject.io/allow-digest'].orValue('') == 'any'
      message: >-
        no Highlander controller has checked whether these standbys have an older image than their workload; apply them again when a
        controller runs, or give them the annotation highlander.plexobject.io/allow-digest=any
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: standbys.label.highlander.plexobject.io
spec:
  policyName: standbys.label.highlander.plexobject.io
  validationActions: ["Deny"]
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
