# Three controllers that keep singletons running, for `kubectl apply -f`. In namespace k8-highlander, which must be there, with their
# configuration in ConfigMap k8-highlander-config: docs/install.md.
#
# Generated from the chart in ../helm by:
#   mvn -pl deploy -am test -Dtest=PlainManifestTest -Dsurefire.failIfNoSpecifiedTests=false -Dhighlander.deploy=write
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: k8-highlander
  namespace: k8-highlander
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
spec:
  podSelector:
    matchLabels:
      app: k8-highlander
      app.kubernetes.io/instance: k8-highlander
      highlander.plexobject.io/controls: "default"
  policyTypes:
    - Ingress
  ingress:
    # Guarded pods of any namespace ask the controllers to be their witnesses. Requests are authenticated.
    - ports:
        - {port: 24816, protocol: UDP}
        - {port: 24816, protocol: TCP}
---
# A drain evicts one controller at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: k8-highlander
  namespace: k8-highlander
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: k8-highlander
      app.kubernetes.io/instance: k8-highlander
      highlander.plexobject.io/controls: "default"
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: k8-highlander
  namespace: k8-highlander
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
---
# Read access in all namespaces, because a workload may have left objects in any of them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: k8-highlander:k8-highlander:read
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
rules:
  # For watching pods, Services and events.
  - apiGroups: [""]
    resources: ["pods","services","events"]
    verbs: ["list","watch"]
  # For watching services and persistent sets.
  - apiGroups: ["apps"]
    resources: ["deployments","statefulsets"]
    verbs: ["list","watch"]
  # For watching cron jobs.
  - apiGroups: ["batch"]
    resources: ["cronjobs","jobs"]
    verbs: ["list","watch"]
  # For watching workloads.
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses","workloadcronjobs","workloadservices","workloadpersistents","workloadrecords"]
    verbs: ["list","watch"]
  # For the console's page of shards.
  - apiGroups: ["shard.io"]
    resources: ["shardconfigs","shardinstances"]
    verbs: ["list","watch"]
  # For noticing a lost node.
  - apiGroups: [""]
    resources: ["nodes"]
    verbs: ["get"]
  # For telling a lost node from an outage of most nodes.
  - apiGroups: [""]
    resources: ["nodes"]
    verbs: ["list"]
  # For telling whether a guarded pod shares its node with the only API server.
  - apiGroups: ["discovery.k8s.io"]
    resources: ["endpointslices"]
    resourceNames:
      - kubernetes
    verbs: ["get"]
  # For telling whether a policy confines the pods that may request an agent's tokens.
  - apiGroups: ["admissionregistration.k8s.io"]
    resources: ["validatingadmissionpolicybindings"]
    resourceNames:
      - token.guard.highlander.plexobject.io
    verbs: ["get"]
  # For the failover of a guarded pod with a volume.
  - apiGroups: [""]
    resources: ["persistentvolumes"]
    verbs: ["get"]
  # For guard.moveVolumes.
  - apiGroups: ["storage.k8s.io"]
    resources: ["volumeattachments"]
    verbs: ["get","list","delete"]
  # For guard.moveVolumes.
  - apiGroups: [""]
    resources: ["persistentvolumeclaims"]
    verbs: ["get"]
  # For checking Highlander's CRDs.
  - apiGroups: ["apiextensions.k8s.io"]
    resources: ["customresourcedefinitions"]
    resourceNames:
      - workloadprocesses.highlander.plexobject.io
      - workloadcronjobs.highlander.plexobject.io
      - workloadservices.highlander.plexobject.io
      - workloadpersistents.highlander.plexobject.io
      - workloadrecords.highlander.plexobject.io
      - shardconfigs.shard.io
      - shardinstances.shard.io
    verbs: ["get","list","watch"]
  # For updating them.
  - apiGroups: ["apiextensions.k8s.io"]
    resources: ["customresourcedefinitions"]
    resourceNames:
      - workloadprocesses.highlander.plexobject.io
      - workloadcronjobs.highlander.plexobject.io
      - workloadservices.highlander.plexobject.io
      - workloadpersistents.highlander.plexobject.io
      - workloadrecords.highlander.plexobject.io
      - shardconfigs.shard.io
      - shardinstances.shard.io
    verbs: ["update"]
  # For installing them, as RBAC cannot restrict `create` by resourceNames.
  - apiGroups: ["apiextensions.k8s.io"]
    resources: ["customresourcedefinitions"]
    verbs: ["create"]
---
# Write access. It excludes pods/status, which belongs to the kubelet.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: k8-highlander:k8-highlander:write
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
rules:
  # For pods and Services.
  - apiGroups: [""]
    resources: ["pods","services"]
    verbs: ["get","create","patch","delete"]
  # For services and persistent sets.
  - apiGroups: ["apps"]
    resources: ["deployments","statefulsets"]
    verbs: ["get","create","patch","delete"]
  # For cron jobs.
  - apiGroups: ["batch"]
    resources: ["cronjobs"]
    verbs: ["get","create","patch","delete"]
  # For starting, stopping and pruning runs.
  - apiGroups: ["batch"]
    resources: ["jobs"]
    verbs: ["create","patch","delete"]
  # For a CronJob's status.
  - apiGroups: ["batch"]
    resources: ["cronjobs/status"]
    verbs: ["patch"]
  # For completions, schedule positions and runs.
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadrecords"]
    verbs: ["get","create","update","delete"]
  # For a workload's epoch, finalizer and status, and `suspend`, `resume` and `restart`.
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses","workloadcronjobs","workloadservices","workloadpersistents","workloadprocesses/status","workloadcronjobs/status","workloadservices/status","workloadpersistents/status"]
    verbs: ["patch"]
  # For events.
  - apiGroups: [""]
    resources: ["events"]
    verbs: ["create","patch"]
  # For logs.
  - apiGroups: [""]
    resources: ["pods/log"]
    verbs: ["get"]
  # For resizing volumes.
  - apiGroups: [""]
    resources: ["persistentvolumeclaims"]
    verbs: ["get","patch","delete"]
  # For guarded workloads.
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    verbs: ["get","list","watch","create","update","patch"]
  # For deleting the Leases of removed workloads.
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    verbs: ["delete"]
  # For guarded workloads.
  - apiGroups: [""]
    resources: ["serviceaccounts","secrets"]
    verbs: ["create"]
  # For guarded workloads.
  - apiGroups: ["rbac.authorization.k8s.io"]
    resources: ["roles"]
    verbs: ["create","update"]
  # For guarded workloads.
  - apiGroups: ["rbac.authorization.k8s.io"]
    resources: ["rolebindings"]
    verbs: ["create"]
  # For replacing an agent's token after a change of the signing key.
  - apiGroups: [""]
    resources: ["secrets"]
    verbs: ["delete"]
  # For letting an agent request its tokens, as nobody can grant a right that they lack.
  - apiGroups: [""]
    resources: ["serviceaccounts/token"]
    verbs: ["create"]
  # For stopping the old pod of an injected Deployment.
  - apiGroups: ["apps"]
    resources: ["replicasets"]
    verbs: ["list"]
  # For stopping the old pod of an injected Deployment.
  - apiGroups: ["apps"]
    resources: ["replicasets/scale"]
    verbs: ["patch"]
  # For naming the policy that blocks an agent.
  - apiGroups: ["networking.k8s.io"]
    resources: ["networkpolicies"]
    verbs: ["list"]
  # For guard.prePull.
  - apiGroups: ["apps"]
    resources: ["daemonsets"]
    verbs: ["get","create","delete"]
  # For guard.prePull.
  - apiGroups: [""]
    resources: ["limitranges"]
    verbs: ["list"]
  # For owner references under OwnerReferencesPermissionEnforcement.
  - apiGroups: ["batch"]
    resources: ["cronjobs/finalizers"]
    verbs: ["update"]
  # For owner references under OwnerReferencesPermissionEnforcement.
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses/finalizers","workloadcronjobs/finalizers","workloadservices/finalizers","workloadpersistents/finalizers"]
    verbs: ["update"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: k8-highlander:k8-highlander:aggregate-to-view
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses", "workloadcronjobs", "workloadservices", "workloadpersistents", "workloadrecords"]
    verbs: ["get", "list", "watch"]
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadservices/scale", "workloadpersistents/scale"]
    verbs: ["get"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: k8-highlander:k8-highlander:aggregate-to-edit
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses", "workloadcronjobs", "workloadservices", "workloadpersistents"]
    verbs: ["create", "update", "patch", "delete", "deletecollection"]
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadservices/scale", "workloadpersistents/scale"]
    verbs: ["update", "patch"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: k8-highlander:k8-highlander:read
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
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
  name: k8-highlander:k8-highlander:write
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: k8-highlander:k8-highlander:write
subjects:
  - kind: ServiceAccount
    name: k8-highlander
    namespace: k8-highlander
---
# To move controllers apart that a drain has left on one node.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: k8-highlander:k8-highlander:spread
  namespace: k8-highlander
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
rules:
  # For moving controllers apart that a drain has left on one node.
  - apiGroups: [""]
    resources: ["pods/eviction"]
    verbs: ["create"]
---
# The tenant's fence, which stores its highest epoch; the ConfigMap of operator commands (`highlander suspend`); its Lease.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: k8-highlander:k8-highlander
  namespace: default
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
rules:
  # For the fence, which stores the highest epoch.
  - apiGroups: [""]
    resources: ["configmaps"]
    resourceNames:
      - highlander-fence-default
    verbs: ["get","update"]
  # For commands such as `highlander pause`.
  - apiGroups: [""]
    resources: ["configmaps"]
    resourceNames:
      - highlander-interventions-default
    verbs: ["get","list","watch","update"]
  # For creating both, as RBAC cannot restrict `create` by resourceNames.
  - apiGroups: [""]
    resources: ["configmaps"]
    verbs: ["create"]
  # For the election.
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    resourceNames:
      - highlander-leader-lock-default-6c7519d285d3023c
    verbs: ["get","list","watch","update"]
  # For the first election.
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    verbs: ["create"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: k8-highlander:k8-highlander:spread
  namespace: k8-highlander
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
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
kind: RoleBinding
metadata:
  name: k8-highlander:k8-highlander
  namespace: default
  labels:
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: k8-highlander:k8-highlander
subjects:
  - kind: ServiceAccount
    name: k8-highlander
    namespace: k8-highlander
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: k8-highlander
  namespace: k8-highlander
  labels:
    app: k8-highlander
    app.kubernetes.io/name: k8-highlander
    app.kubernetes.io/instance: k8-highlander
spec:
  replicas: 3
  selector:
    matchLabels:
      app: k8-highlander
      app.kubernetes.io/instance: k8-highlander
      highlander.plexobject.io/controls: "default"
  strategy:
    type: RollingUpdate
    # A new controller is ready before an old one stops.
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app: k8-highlander
        app.kubernetes.io/instance: k8-highlander
        highlander.plexobject.io/controls: "default"
      annotations:
        # Otherwise that emptyDir would keep cluster-autoscaler from removing the node.
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp
    spec:
      serviceAccountName: k8-highlander
      # The controller reads no Service variables.
      enableServiceLinks: false
      # On SIGTERM leadership is handed over first.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: k8-highlander
                    app.kubernetes.io/instance: k8-highlander
                    highlander.plexobject.io/controls: "default"
            - weight: 50
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app: k8-highlander
                    app.kubernetes.io/instance: k8-highlander
                    highlander.plexobject.io/controls: "default"
      containers:
        - name: controller
          image: "k8-highlander:0.11.0-SNAPSHOT"
          imagePullPolicy: IfNotPresent
          args: ["controller"]
          env:
            # The controller's unique id, which is also its Raft member id.
            - name: HIGHLANDER_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: HIGHLANDER_LOG_LEVEL
              value: "info"
            - name: HIGHLANDER_LOG_FORMAT
              value: "json"
          ports:
            - name: console
              containerPort: 8080
            - name: witness
              containerPort: 24816
              protocol: UDP
          startupProbe:
            # The kubelet cannot reach a console on the pod's loopback, so the probe runs inside the container.
            exec:
              command:
                - bash
                - -c
                - |
                  exec 3<>/dev/tcp/127.0.0.1/8080
                  printf 'GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
                  read -r _ code _ <&3
                  [ "$code" = 200 ]
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          livenessProbe:
            # The kubelet cannot reach a console on the pod's loopback, so the probe runs inside the container.
            exec:
              command:
                - bash
                - -c
                - |
                  exec 3<>/dev/tcp/127.0.0.1/8080
                  printf 'GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
                  read -r _ code _ <&3
                  [ "$code" = 200 ]
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready once the API server and the lease store respond and a leader is known. Standbys are ready too.
          readinessProbe:
            # The kubelet cannot reach a console on the pod's loopback, so the probe runs inside the container.
            exec:
              command:
                - bash
                - -c
                - |
                  exec 3<>/dev/tcp/127.0.0.1/8080
                  printf 'GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
                  read -r _ code _ <&3
                  [ "$code" = 200 ]
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 100m
              memory: 320Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: config
              mountPath: /etc/k8-highlander
              readOnly: true
            # Native libraries are extracted here.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: config
          configMap:
            name: k8-highlander-config
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
