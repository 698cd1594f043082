# Rendered by `kubectl kustomize` from files with this digest; with -Dhighlander.deploy=write the test does it anew.
# b4d8dd6cbf88df3eb5f6e12f1fc7cf42acc2d326934bf8033e974bd68457fab1
apiVersion: v1
kind: Namespace
metadata:
  labels:
    app.kubernetes.io/name: highlander
    pod-security.kubernetes.io/enforce: restricted
  name: highlander
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: highlander
  namespace: highlander
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: highlander-fence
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
  resources:
  - configmaps
  verbs:
  - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: highlander-interventions
  namespace: default
rules:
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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: highlander-controller
rules:
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - ""
  resources:
  - services
  verbs:
  - get
  - list
  - watch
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
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - batch
  resources:
  - cronjobs
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - batch
  resources:
  - jobs
  verbs:
  - list
  - watch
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
  - batch
  resources:
  - cronjobs/finalizers
  verbs:
  - update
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
  - ""
  resources:
  - persistentvolumeclaims
  verbs:
  - get
  - patch
  - delete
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
  - networking.k8s.io
  resources:
  - networkpolicies
  verbs:
  - list
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadrecords
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - delete
- apiGroups:
  - ""
  resources:
  - pods/log
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - nodes
  verbs:
  - get
  - list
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
  - events
  verbs:
  - get
  - list
  - watch
  - create
  - patch
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadprocesses
  - workloadservices
  - workloadcronjobs
  - workloadpersistents
  verbs:
  - get
  - list
  - watch
  - patch
- apiGroups:
  - shard.io
  resources:
  - shardconfigs
  - shardinstances
  verbs:
  - list
  - watch
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadprocesses/status
  - workloadservices/status
  - workloadcronjobs/status
  - workloadpersistents/status
  verbs:
  - patch
- apiGroups:
  - highlander.plexobject.io
  resources:
  - workloadprocesses/finalizers
  - workloadservices/finalizers
  - workloadcronjobs/finalizers
  - workloadpersistents/finalizers
  verbs:
  - update
- apiGroups:
  - apiextensions.k8s.io
  resources:
  - customresourcedefinitions
  verbs:
  - create
  - list
  - watch
- apiGroups:
  - apiextensions.k8s.io
  resourceNames:
  - workloadprocesses.highlander.plexobject.io
  - workloadservices.highlander.plexobject.io
  - workloadcronjobs.highlander.plexobject.io
  - workloadpersistents.highlander.plexobject.io
  - workloadrecords.highlander.plexobject.io
  - shardconfigs.shard.io
  - shardinstances.shard.io
  resources:
  - customresourcedefinitions
  verbs:
  - get
  - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: highlander-fence
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: highlander-fence
subjects:
- kind: ServiceAccount
  name: highlander
  namespace: highlander
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: highlander-interventions
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: highlander-interventions
subjects:
- kind: ServiceAccount
  name: highlander
  namespace: highlander
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: highlander-controller
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: highlander-controller
subjects:
- kind: ServiceAccount
  name: highlander
  namespace: highlander
---
apiVersion: v1
data:
  config.yaml: |
    # What the controllers read from /etc/k8-highlander/config.yaml. What stands in the StatefulSet's environment wins over it.
    # Workloads may stand here, or be made as custom resources; docs/controller/configuration.md has all keys.
    cluster:
      name: default
    workloads: {}
kind: ConfigMap
metadata:
  name: highlander-config-dbbmmh65d6
  namespace: highlander
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/name: highlander
  name: highlander-headless
  namespace: highlander
spec:
  clusterIP: None
  ports:
  - name: raft
    port: 7070
    targetPort: raft
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: highlander
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/name: highlander
  name: highlander
  namespace: highlander
spec:
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: highlander
  serviceName: highlander-headless
  template:
    metadata:
      labels:
        app.kubernetes.io/name: highlander
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: highlander
              topologyKey: kubernetes.io/hostname
            weight: 100
      containers:
      - args:
        - controller
        env:
        - name: HIGHLANDER_ID
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: HIGHLANDER_NAMESPACE
          value: default
        - name: HIGHLANDER_PORT
          value: "8080"
        - name: HIGHLANDER_LOG_FORMAT
          value: json
        - name: HIGHLANDER_STORAGE_TYPE
          value: raft
        - name: HIGHLANDER_LEADER_LOCK_TTL
          value: 5s
        - name: HIGHLANDER_RAFT_MEMBERS
          value: dns:highlander-headless.highlander.svc:7070
        - name: HIGHLANDER_RAFT_TLS_DIR
          value: /etc/highlander/raft
        - name: HIGHLANDER_RAFT_DATA_DIR
          value: /var/lib/highlander/raft
        image: k8-highlander:0.11.0-SNAPSHOT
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
        - containerPort: 7070
          name: raft
        - containerPort: 24816
          name: witness
          protocol: UDP
        - containerPort: 8080
          name: console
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
          periodSeconds: 2
          timeoutSeconds: 2
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 250m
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
        - mountPath: /etc/highlander/raft
          name: raft-tls
          readOnly: true
        - mountPath: /dev/shm
          name: log
        - mountPath: /tmp
          name: tmp
        - mountPath: /var/lib/highlander
          name: raft-log
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: highlander
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: highlander-config-dbbmmh65d6
        name: config
      - name: raft-tls
        secret:
          defaultMode: 288
          secretName: highlander-raft-tls
      - emptyDir:
          medium: Memory
          sizeLimit: 64Mi
        name: log
      - emptyDir:
          sizeLimit: 64Mi
        name: tmp
  updateStrategy:
    type: RollingUpdate
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: raft-log
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 1Gi
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: highlander
  namespace: highlander
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: highlander
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: highlander-raft-ca
  namespace: highlander
spec:
  commonName: highlander-raft-ca
  duration: 87600h
  isCA: true
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: highlander-self-signed
  privateKey:
    algorithm: ECDSA
    size: 256
  renewBefore: 8760h
  secretName: highlander-raft-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: highlander-raft-tls
  namespace: highlander
spec:
  commonName: highlander-raft
  dnsNames:
  - '*.highlander-headless.highlander.svc'
  - '*.highlander-headless.highlander.svc.cluster.local'
  duration: 2160h
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: highlander-raft-ca
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
    size: 256
  renewBefore: 720h
  secretName: highlander-raft-tls
  usages:
  - digital signature
  - server auth
  - client auth
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: highlander-raft-ca
  namespace: highlander
spec:
  ca:
    secretName: highlander-raft-ca
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: highlander-self-signed
  namespace: highlander
spec:
  selfSigned: {}
