# Three replicas that reconcile the WebApps of their namespace. They need crd.yaml and the Secret webapp-operator-tls: see README.md.
apiVersion: v1
kind: ServiceAccount
metadata: {name: webapp-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: webapp-operator}
rules:
  - {apiGroups: [example.com], resources: [webapps], verbs: [get, list, watch]}
  - {apiGroups: [example.com], resources: [webapps/status], verbs: [update]}
  - {apiGroups: [apps], resources: [deployments], verbs: [get, list, watch, create, patch]}
  - {apiGroups: [""], resources: [services], verbs: [get, list, watch, create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: webapp-operator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: webapp-operator}
subjects: [{kind: ServiceAccount, name: webapp-operator}]
---
apiVersion: v1
kind: Service
metadata: {name: webapp-operator}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # the replicas must find each other before they can be ready
  selector: {app: webapp-operator}
  ports: [{name: raft, port: 7070}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: webapp-operator}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: webapp-operator}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: webapp-operator}
spec:
  serviceName: webapp-operator
  replicas: 3
  podManagementPolicy: Parallel # no replica becomes ready alone
  selector: {matchLabels: {app: webapp-operator}}
  template:
    metadata:
      labels: {app: webapp-operator}
    spec:
      serviceAccountName: webapp-operator
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app: webapp-operator}}
      containers:
        - name: operator
          image: webapp-operator:1
          env:
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: HIGHLANDER_RAFT_MEMBERS, value: "dns:webapp-operator.$(NAMESPACE).svc:7070"}
            - {name: HIGHLANDER_RAFT_TLS_DIR, value: /etc/raft}
            - {name: HIGHLANDER_RAFT_DATA_DIR, value: /var/lib/raft/log}
            # A successor waits for this lease to expire. With a core for each replica, it can be as short as 500ms.
            - {name: HIGHLANDER_LEADER_LOCK_TTL, value: 5s}
          readinessProbe:
            httpGet: {path: /readyz, port: 8081}
            periodSeconds: 2
          resources:
            requests: {cpu: 250m, memory: 256Mi}
            limits: {memory: 512Mi}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: tls, mountPath: /etc/raft, readOnly: true}
            - {name: log, mountPath: /var/lib/raft}
      volumes:
        - {name: tls, secret: {secretName: webapp-operator-tls}}
  volumeClaimTemplates:
    - metadata: {name: log}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
