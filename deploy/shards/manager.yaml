# Two shard managers, of which one acts: kubectl apply -f deploy/shards/manager.yaml
# Before it, the definitions: kubectl apply --server-side -f deploy/crds
apiVersion: v1
kind: Namespace
metadata:
  name: shard-manager
---
# The manager acts with its own rights, so whoever writes a ShardConfig must have what it will give the workers.
# One expression may ask the authorizer twice at most, hence the repetition.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: authors.shard.io
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: ["shard.io"]
        apiVersions: ["*"]
        operations: ["CREATE", "UPDATE"]
        resources: ["shardconfigs"]
  matchConditions:
    - name: changes-what-runs
      expression: >-
        has(object.spec) && (oldObject == null || !has(oldObject.spec) || ['sharded', 'processor', 'workers', 'metric'].exists(field,
        (field in object.spec) != (field in oldObject.spec) || (field in object.spec && object.spec[field] != oldObject.spec[field])))
    - name: not-an-administrator
      expression: "!authorizer.group('*').resource('*').check('*').allowed()"
  variables:
    - name: managed
      expression: "!has(object.spec.workers) || !has(object.spec.workers.managed) || object.spec.workers.managed"
    - name: ownAccount
      expression: has(object.spec.workers) && has(object.spec.workers.serviceAccountName)
    - name: granted
      expression: variables.managed && !variables.ownAccount
    # A policy cannot look a kind's resource up. Where this guess is wrong, it asks for a right that only a wildcard gives.
    - name: read
      expression: >-
        !variables.granted || !has(object.spec.sharded) ? [] : object.spec.sharded.map(one, {
        'group': one.apiVersion.contains('/') ? string(one.apiVersion.split('/')[0]) : '',
        'scope': has(one.namespaceSelector) ? '' : string(request.namespace),
        'resource': string(one.kind.lowerAscii()) + (one.kind == 'Endpoints' ? '' : one.kind.matches('(s|x|ch|sh)$') ? 'es' : 's')
        }).map(one, {'group': one.group, 'scope': one.scope, 'resource': one.resource.matches('[^aeiou]ys$')
        ? one.resource.substring(0, size(one.resource) - 2) + 'ies' : one.resource})
    - name: wide
      expression: variables.read.exists(one, one.scope == '')
  validations:
    - expression: >-
        size(variables.read) <= 0 || authorizer.group(variables.read[0].group).resource(variables.read[0].resource)
        .namespace(variables.read[0].scope).check('list').allowed()
      messageExpression: >-
        'spec.sharded[0]: the workers would read ' + variables.read[0].resource + ' in '
        + (variables.read[0].scope == '' ? 'all namespaces' : 'this namespace') + ', which you may not list; ask an administrator to apply it'
      reason: Forbidden
    - expression: >-
        size(variables.read) <= 1 || authorizer.group(variables.read[1].group).resource(variables.read[1].resource)
        .namespace(variables.read[1].scope).check('list').allowed()
      messageExpression: >-
        'spec.sharded[1]: the workers would read ' + variables.read[1].resource + ' in '
        + (variables.read[1].scope == '' ? 'all namespaces' : 'this namespace') + ', which you may not list; ask an administrator to apply it'
      reason: Forbidden
    - expression: >-
        size(variables.read) <= 2 || authorizer.group(variables.read[2].group).resource(variables.read[2].resource)
        .namespace(variables.read[2].scope).check('list').allowed()
      messageExpression: >-
        'spec.sharded[2]: the workers would read ' + variables.read[2].resource + ' in '
        + (variables.read[2].scope == '' ? 'all namespaces' : 'this namespace') + ', which you may not list; ask an administrator to apply it'
      reason: Forbidden
    - expression: >-
        size(variables.read) <= 3 || authorizer.group(variables.read[3].group).resource(variables.read[3].resource)
        .namespace(variables.read[3].scope).check('list').allowed()
      messageExpression: >-
        'spec.sharded[3]: the workers would read ' + variables.read[3].resource + ' in '
        + (variables.read[3].scope == '' ? 'all namespaces' : 'this namespace') + ', which you may not list; ask an administrator to apply it'
      reason: Forbidden
    - expression: >-
        size(variables.read) <= 4
        || authorizer.group('*').resource('*').namespace(variables.wide ? '' : string(request.namespace)).check('list').allowed()
      message: "spec.sharded: more than 4 entries need the right to list every resource; split the config, or ask an administrator to apply it"
      reason: Forbidden
    - expression: "!variables.wide || authorizer.group('').resource('namespaces').check('list').allowed()"
      message: "spec.sharded[].namespaceSelector: the workers would list namespaces, which you may not; remove it, or ask an administrator to apply it"
      reason: Forbidden
    - expression: >-
        size(variables.read) == 0 || ['list', 'create'].all(verb,
        authorizer.group('').resource('configmaps').namespace(request.namespace).check(verb).allowed())
      message: "spec.sharded: the workers would list and create ConfigMaps in this namespace, which you may not; ask for that right"
      reason: Forbidden
    - expression: >-
        size(variables.read) == 0 || ['update', 'delete'].all(verb,
        authorizer.group('').resource('configmaps').namespace(request.namespace).check(verb).allowed())
      message: "spec.sharded: the workers would update and delete ConfigMaps in this namespace, which you may not; ask for that right"
      reason: Forbidden
    # Those workers create pods and accounts in every namespace, which is worth as much as all rights.
    - expression: "!variables.granted || !has(object.spec.processor) || !has(object.spec.processor.workloads)"
      message: "spec.processor.workloads: the workers would create pods in all namespaces; name an account in spec.workers.serviceAccountName, or ask an administrator to apply it"
      reason: Forbidden
    - expression: >-
        !variables.managed || !variables.ownAccount
        || authorizer.group('').resource('pods').namespace(request.namespace).check('create').allowed()
      message: "spec.workers.serviceAccountName: running pods under an account needs the right to create pods in this namespace; remove it, or ask for that right"
      reason: Forbidden
    - expression: >-
        !variables.managed || !has(object.spec.workers) || !has(object.spec.workers.template)
        || authorizer.group('').resource('pods').namespace(request.namespace).check('create').allowed()
      message: "spec.workers.template: a pod template needs the right to create pods in this namespace; remove it, or ask for that right"
      reason: Forbidden
    - expression: >-
        !has(object.spec.metric) || authorizer.group('shard.io').resource('metricsources').name(object.spec.metric.url).check('use').allowed()
      message: "spec.metric.url: the manager would fetch it; you need a ClusterRole with the verb use on metricsources.shard.io, with this URL as resource name"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: authors.shard.io
spec:
  policyName: authors.shard.io
  validationActions: ["Deny"]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shard-manager
  namespace: shard-manager
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shard-manager
rules:
  - apiGroups: ["shard.io"]
    resources: ["shardconfigs", "shardinstances"]
    verbs: ["get", "list", "watch", "create", "update", "delete"]
  - apiGroups: ["shard.io"]
    resources: ["shardconfigs/status", "shardinstances/status", "shardconfigs/finalizers"]
    verbs: ["update"]
  - apiGroups: ["apps"]
    resources: ["statefulsets"]
    verbs: ["get", "list", "watch", "create", "update", "delete"]
  - apiGroups: ["policy"]
    resources: ["poddisruptionbudgets"]
    verbs: ["list", "create", "update", "delete"]
  # To tell why workers do not start. Pods are created only as a dry run.
  - apiGroups: [""]
    resources: ["pods"]
    verbs: ["list", "create"]
  # The accounts of workers, and their rights. Nobody can give rights that he has not: what workers are to read stands in the next role.
  - apiGroups: [""]
    resources: ["serviceaccounts"]
    verbs: ["get", "create", "update"]
  - apiGroups: ["rbac.authorization.k8s.io"]
    resources: ["roles", "rolebindings", "clusterroles", "clusterrolebindings"]
    verbs: ["get", "create", "update", "delete"]
  # What is known of keys that change hands.
  - apiGroups: [""]
    resources: ["configmaps"]
    verbs: ["list", "create", "update", "delete"]
  - apiGroups: [""]
    resources: ["events"]
    verbs: ["get", "create", "patch"]
  # It warns if the policy above is missing.
  - apiGroups: ["admissionregistration.k8s.io"]
    resources: ["validatingadmissionpolicies", "validatingadmissionpolicybindings"]
    resourceNames: ["authors.shard.io"]
    verbs: ["get"]
---
# What may be divided among workers: add your kinds. For workers.serviceAccountName it need not stand here.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shard-manager:divided
rules:
  - apiGroups: [""]
    resources: ["configmaps", "namespaces"]
    verbs: ["get", "list", "watch"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: shard-manager
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: shard-manager
subjects:
  - kind: ServiceAccount
    name: shard-manager
    namespace: shard-manager
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: shard-manager:divided
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: shard-manager:divided
subjects:
  - kind: ServiceAccount
    name: shard-manager
    namespace: shard-manager
---
# The Lease by which one acts.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shard-manager
  namespace: kube-system
rules:
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    verbs: ["get", "list", "watch", "create", "update"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shard-manager
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: shard-manager
subjects:
  - kind: ServiceAccount
    name: shard-manager
    namespace: shard-manager
---
# Admits Prometheus to /metrics, from the namespace "monitoring" or any with the label metrics=enabled. No policy blocks the kubelet's probes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shard-manager
  namespace: shard-manager
spec:
  podSelector:
    matchLabels:
      app: shard-manager
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
        - namespaceSelector:
            matchLabels: {metrics: enabled}
      ports:
        - port: 9781
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shard-manager
  namespace: shard-manager
spec:
  replicas: 2
  selector:
    matchLabels:
      app: shard-manager
  template:
    metadata:
      labels:
        app: shard-manager
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9781"
    spec:
      serviceAccountName: shard-manager
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: manager
          image: "k8-highlander:0.11.0-SNAPSHOT"
          args: ["shards", "manager", "--worker-image", "k8-highlander:0.11.0-SNAPSHOT", "--health-port", "9781"]
          ports:
            - name: health
              containerPort: 9781
          startupProbe:
            httpGet: {path: /healthz, port: health}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /healthz, port: health}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: health}
            periodSeconds: 5
            timeoutSeconds: 5
          env:
            - name: HIGHLANDER_LOG_LEVEL
              value: "info"
            - name: HIGHLANDER_LOG_FORMAT
              value: "json"
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
