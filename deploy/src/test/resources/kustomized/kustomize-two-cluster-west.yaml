# Rendered by `kubectl kustomize` from files with this digest; with -Dhighlander.deploy=write the test does it anew.
# b4d8dd6cbf88df3eb5f6e12f1fc7cf42acc2d326934bf8033e974bd68457fab1
apiVersion: v1
kind: Namespace
metadata:
  labels:
    pod-security.kubernetes.io/enforce: restricted
  name: k8-highlander
---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander
  namespace: k8-highlander
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander:k8-highlander
  namespace: default
rules:
- apiGroups:
  - ""
  resourceNames:
  - highlander-fence-default
  resources:
  - configmaps
  verbs:
  - get
  - update
- apiGroups:
  - ""
  resourceNames:
  - highlander-interventions-default
  resources:
  - configmaps
  verbs:
  - get
  - list
  - watch
  - update
- apiGroups:
  - ""
  resources:
  - configmaps
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - highlander-leader-lock-default-6c7519d285d3023c
  resources:
  - leases
  verbs:
  - get
  - list
  - watch
  - update
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander:k8-highlander:spread
  namespace: k8-highlander
rules:
- apiGroups:
  - ""
  resources:
  - pods/eviction
  verbs:
  - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
  name: k8-highlander:k8-highlander:aggregate-to-edit
rules:
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadprocesses
  - workloadcronjobs
  - workloadservices
  - workloadpersistents
  verbs:
  - create
  - update
  - patch
  - delete
  - deletecollection
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadservices/scale
  - workloadpersistents/scale
  verbs:
  - update
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
  name: k8-highlander:k8-highlander:aggregate-to-view
rules:
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadprocesses
  - workloadcronjobs
  - workloadservices
  - workloadpersistents
  - workloadrecords
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadservices/scale
  - workloadpersistents/scale
  verbs:
  - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander:k8-highlander:read
rules:
- apiGroups:
  - ""
  resources:
  - pods
  - services
  - events
  verbs:
  - list
  - watch
- apiGroups:
  - apps
  resources:
  - deployments
  - statefulsets
  verbs:
  - list
  - watch
- apiGroups:
  - batch
  resources:
  - cronjobs
  - jobs
  verbs:
  - list
  - watch
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadprocesses
  - workloadcronjobs
  - workloadservices
  - workloadpersistents
  - workloadrecords
  verbs:
  - list
  - watch
- apiGroups:
  - shard.io
  resources:
  - shardconfigs
  - shardinstances
  verbs:
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - nodes
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - nodes
  verbs:
  - list
- apiGroups:
  - discovery.k8s.io
  resourceNames:
  - kubernetes
  resources:
  - endpointslices
  verbs:
  - get
- apiGroups:
  - admissionregistration.k8s.io
  resourceNames:
  - token.guard.highlander.plexobject.io
  resources:
  - validatingadmissionpolicybindings
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - persistentvolumes
  verbs:
  - get
- apiGroups:
  - storage.k8s.io
  resources:
  - volumeattachments
  verbs:
  - get
  - list
  - delete
- apiGroups:
  - ""
  resources:
  - persistentvolumeclaims
  verbs:
  - get
- apiGroups:
  - apiextensions.k8s.io
  resourceNames:
  - workloadprocesses.highlander.plexobject.io
  - workloadcronjobs.highlander.plexobject.io
  - workloadservices.highlander.plexobject.io
  - workloadpersistents.highlander.plexobject.io
  - workloadrecords.highlander.plexobject.io
  - shardconfigs.shard.io
  - shardinstances.shard.io
  resources:
  - customresourcedefinitions
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - apiextensions.k8s.io
  resourceNames:
  - workloadprocesses.highlander.plexobject.io
  - workloadcronjobs.highlander.plexobject.io
  - workloadservices.highlander.plexobject.io
  - workloadpersistents.highlander.plexobject.io
  - workloadrecords.highlander.plexobject.io
  - shardconfigs.shard.io
  - shardinstances.shard.io
  resources:
  - customresourcedefinitions
  verbs:
  - update
- apiGroups:
  - apiextensions.k8s.io
  resources:
  - customresourcedefinitions
  verbs:
  - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander:k8-highlander:write
rules:
- apiGroups:
  - ""
  resources:
  - pods
  - services
  verbs:
  - get
  - create
  - patch
  - delete
- apiGroups:
  - apps
  resources:
  - deployments
  - statefulsets
  verbs:
  - get
  - create
  - patch
  - delete
- apiGroups:
  - batch
  resources:
  - cronjobs
  verbs:
  - get
  - create
  - patch
  - delete
- apiGroups:
  - batch
  resources:
  - jobs
  verbs:
  - create
  - patch
  - delete
- apiGroups:
  - batch
  resources:
  - cronjobs/status
  verbs:
  - patch
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadrecords
  verbs:
  - get
  - create
  - update
  - delete
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadprocesses
  - workloadcronjobs
  - workloadservices
  - workloadpersistents
  - workloadprocesses/status
  - workloadcronjobs/status
  - workloadservices/status
  - workloadpersistents/status
  verbs:
  - patch
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - ""
  resources:
  - pods/log
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - persistentvolumeclaims
  verbs:
  - get
  - patch
  - delete
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - delete
- apiGroups:
  - ""
  resources:
  - serviceaccounts
  - secrets
  verbs:
  - create
- apiGroups:
  - rbac.authorization.k8s.io
  resources:
  - roles
  verbs:
  - create
  - update
- apiGroups:
  - rbac.authorization.k8s.io
  resources:
  - rolebindings
  verbs:
  - create
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - delete
- apiGroups:
  - ""
  resources:
  - serviceaccounts/token
  verbs:
  - create
- apiGroups:
  - apps
  resources:
  - replicasets
  verbs:
  - list
- apiGroups:
  - apps
  resources:
  - replicasets/scale
  verbs:
  - patch
- apiGroups:
  - networking.k8s.io
  resources:
  - networkpolicies
  verbs:
  - list
- apiGroups:
  - apps
  resources:
  - daemonsets
  verbs:
  - get
  - create
  - delete
- apiGroups:
  - ""
  resources:
  - limitranges
  verbs:
  - list
- apiGroups:
  - batch
  resources:
  - cronjobs/finalizers
  verbs:
  - update
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadprocesses/finalizers
  - workloadcronjobs/finalizers
  - workloadservices/finalizers
  - workloadpersistents/finalizers
  verbs:
  - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander:k8-highlander
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: k8-highlander:k8-highlander
subjects:
- kind: ServiceAccount
  name: k8-highlander
  namespace: k8-highlander
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander:k8-highlander:spread
  namespace: k8-highlander
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: k8-highlander:k8-highlander:spread
subjects:
- kind: ServiceAccount
  name: k8-highlander
  namespace: k8-highlander
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander:k8-highlander:read
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: k8-highlander:k8-highlander:read
subjects:
- kind: ServiceAccount
  name: k8-highlander
  namespace: k8-highlander
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander:k8-highlander:write
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: k8-highlander:k8-highlander:write
subjects:
- kind: ServiceAccount
  name: k8-highlander
  namespace: k8-highlander
---
apiVersion: v1
data:
  config.yaml: |
    # What the controllers read. docs/controller/configuration.md has all keys, docs/controller/workloads.md what may run.
    storageType: lease
    workloads: {}
kind: ConfigMap
metadata:
  name: k8-highlander-config
  namespace: k8-highlander
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app: k8-highlander
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander
  namespace: k8-highlander
spec:
  replicas: 3
  selector:
    matchLabels:
      app: k8-highlander
      app.kubernetes.io/instance: k8-highlander
      highlander.plexobject.io/controls: default
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp
      labels:
        app: k8-highlander
        app.kubernetes.io/instance: k8-highlander
        highlander.plexobject.io/controls: default
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app: k8-highlander
                  app.kubernetes.io/instance: k8-highlander
                  highlander.plexobject.io/controls: default
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app: k8-highlander
                  app.kubernetes.io/instance: k8-highlander
                  highlander.plexobject.io/controls: default
              topologyKey: topology.kubernetes.io/zone
            weight: 50
      containers:
      - args:
        - controller
        env:
        - name: HIGHLANDER_CLUSTER_NAME
          value: west
        - name: HIGHLANDER_REDIS_ADDR
          value: redis.example.com:6379
        - name: HIGHLANDER_STORAGE_TYPE
          value: redis
        - name: HIGHLANDER_REDIS_PASSWORD
          valueFrom:
            secretKeyRef:
              key: redis-password
              name: k8-highlander-redis
              optional: true
        - name: HIGHLANDER_ID
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: HIGHLANDER_LOG_LEVEL
          value: info
        - name: HIGHLANDER_LOG_FORMAT
          value: json
        image: k8-highlander:0.11.0-SNAPSHOT
        imagePullPolicy: IfNotPresent
        livenessProbe:
          exec:
            command:
            - bash
            - -c
            - |
              exec 3<>/dev/tcp/127.0.0.1/8080
              printf 'GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
              read -r _ code _ <&3
              [ "$code" = 200 ]
          failureThreshold: 6
          periodSeconds: 10
          timeoutSeconds: 5
        name: controller
        ports:
        - containerPort: 8080
          name: console
        - containerPort: 24816
          name: witness
          protocol: UDP
        readinessProbe:
          exec:
            command:
            - bash
            - -c
            - |
              exec 3<>/dev/tcp/127.0.0.1/8080
              printf 'GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
              read -r _ code _ <&3
              [ "$code" = 200 ]
          failureThreshold: 3
          periodSeconds: 5
          timeoutSeconds: 2
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 100m
            memory: 320Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          exec:
            command:
            - bash
            - -c
            - |
              exec 3<>/dev/tcp/127.0.0.1/8080
              printf 'GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
              read -r _ code _ <&3
              [ "$code" = 200 ]
          failureThreshold: 60
          periodSeconds: 2
          timeoutSeconds: 2
        volumeMounts:
        - mountPath: /etc/k8-highlander
          name: config
          readOnly: true
        - mountPath: /tmp
          name: tmp
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: k8-highlander
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: k8-highlander-config
        name: config
      - emptyDir:
          sizeLimit: 64Mi
        name: tmp
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander
  namespace: k8-highlander
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: k8-highlander
      app.kubernetes.io/instance: k8-highlander
      highlander.plexobject.io/controls: default
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/instance: k8-highlander
    app.kubernetes.io/name: k8-highlander
  name: k8-highlander
  namespace: k8-highlander
spec:
  ingress:
  - ports:
    - port: 24816
      protocol: UDP
    - port: 24816
      protocol: TCP
  podSelector:
    matchLabels:
      app: k8-highlander
      app.kubernetes.io/instance: k8-highlander
      highlander.plexobject.io/controls: default
  policyTypes:
  - Ingress
