# Written by `highlander inject --image PRODUCT_IMAGE` of release 0.2.0. Do not regenerate it with a later one.
---
apiVersion: "v1"
kind: "ServiceAccount"
metadata:
  name: "guard.deployment.web"
automountServiceAccountToken: false
---
apiVersion: "v1"
kind: "Secret"
metadata:
  annotations:
    kubernetes.io/service-account.name: "guard.deployment.web"
  name: "guard.deployment.web"
type: "kubernetes.io/service-account-token"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "Role"
metadata:
  name: "guard.deployment.web"
rules:
- apiGroups:
  - "coordination.k8s.io"
  resourceNames:
  - "guard.deployment.web"
  resources:
  - "leases"
  verbs:
  - "get"
  - "watch"
  - "create"
  - "update"
  - "patch"
- apiGroups:
  - ""
  resources:
  - "pods"
  verbs:
  - "get"
  - "patch"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "RoleBinding"
metadata:
  name: "guard.deployment.web"
roleRef:
  kind: "Role"
  apiGroup: "rbac.authorization.k8s.io"
  name: "guard.deployment.web"
subjects:
- kind: "ServiceAccount"
  name: "guard.deployment.web"
---
apiVersion: "apps/v1"
kind: "Deployment"
metadata:
  name: "web"
spec:
  replicas: 2
  selector:
    matchLabels:
      app: "web"
  template:
    metadata:
      labels:
        app: "web"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app: "web"
              topologyKey: "kubernetes.io/hostname"
            weight: 100
      containers:
      - command:
        - "/.highlander/bin/ld.so"
        - "--library-path"
        - "/.highlander/bin"
        - "/.highlander/bin/bash"
        - "-p"
        - "/.highlander/bin/gate.sh"
        - "/.highlander/agent/grant"
        - "/.highlander/gate/status"
        - "150"
        - "450"
        - "sh"
        - "-c"
        - "echo $HIGHLANDER_EPOCH >/tmp/index.html; exec httpd -f -p 8000 -h /tmp"
        env:
        - name: "HIGHLANDER_POD_IP"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "status.podIP"
        image: "busybox:1.36"
        lifecycle:
          postStart:
            exec:
              command:
              - "/.highlander/bin/ld.so"
              - "--library-path"
              - "/.highlander/bin"
              - "/.highlander/bin/bash"
              - "-p"
              - "/.highlander/bin/probe.sh"
              - "/.highlander/gate/status"
              - "post-start"
              - "0"
              - "0"
              - "0"
              - "exec"
              - "touch"
              - "/tmp/started"
        livenessProbe:
          exec:
            command:
            - "/.highlander/bin/ld.so"
            - "--library-path"
            - "/.highlander/bin"
            - "/.highlander/bin/bash"
            - "-p"
            - "/.highlander/bin/probe.sh"
            - "/.highlander/gate/status"
            - "standby"
            - "0"
            - "60"
            - "0"
            - "exec"
            - "test"
            - "-e"
            - "/tmp/index.html"
          periodSeconds: 2
          timeoutSeconds: 7
        name: "web"
        readinessProbe:
          exec:
            command:
            - "/.highlander/bin/ld.so"
            - "--library-path"
            - "/.highlander/bin"
            - "/.highlander/bin/bash"
            - "-p"
            - "/.highlander/bin/probe.sh"
            - "/.highlander/gate/status"
            - "standby"
            - "0"
            - "0"
            - "0"
            - "http"
            - ""
            - "8000"
            - "/"
          periodSeconds: 2
          timeoutSeconds: 7
        volumeMounts:
        - mountPath: "/.highlander/bin"
          name: "highlander-tools"
          readOnly: true
        - mountPath: "/.highlander/agent"
          name: "highlander-grant"
          readOnly: true
        - mountPath: "/.highlander/gate"
          name: "highlander-status"
      initContainers:
      - command:
        - "highlander-guard"
        - "install"
        image: "PRODUCT_IMAGE"
        name: "highlander-gate"
        resources:
          limits:
            memory: "128Mi"
          requests:
            cpu: "50m"
            memory: "64Mi"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          readOnlyRootFilesystem: true
          seccompProfile:
            type: "RuntimeDefault"
        volumeMounts:
        - mountPath: "/.highlander/bin"
          name: "highlander-tools"
      - command:
        - "highlander-guard"
        - "agent"
        env:
        - name: "GUARD_LEASE"
          value: "guard.deployment.web"
        - name: "GUARD_LEASE_MILLIS"
          value: "15000"
        - name: "POD_NAME"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.name"
        - name: "POD_NAMESPACE"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.namespace"
        - name: "POD_UID"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.uid"
        - name: "NODE_NAME"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "spec.nodeName"
        - name: "GUARD_LABELS_HOLDER"
          value: "true"
        image: "PRODUCT_IMAGE"
        name: "highlander-guard"
        resources:
          limits:
            memory: "128Mi"
          requests:
            cpu: "50m"
            memory: "64Mi"
        restartPolicy: "Always"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          readOnlyRootFilesystem: true
          seccompProfile:
            type: "RuntimeDefault"
        startupProbe:
          exec:
            command:
            - "/bin/bash"
            - "-pc"
            - "exec 4<> <(:); until [ -e /.highlander/agent/started ]; do ((SECONDS < 60)) || { echo 'the agent has not reached the API server yet'; exit 1; }; read -t 0.1 -u 4; done; exit 0"
          failureThreshold: 2147483647
          periodSeconds: 1
          timeoutSeconds: 62
        volumeMounts:
        - mountPath: "/.highlander/agent"
          name: "highlander-grant"
        - mountPath: "/.highlander/gate"
          name: "highlander-status"
          readOnly: true
        - mountPath: "/.highlander/credentials"
          name: "highlander-credentials"
          readOnly: true
      terminationGracePeriodSeconds: 5
      tolerations:
      - effect: "NoExecute"
        key: "node.kubernetes.io/unreachable"
        operator: "Exists"
        tolerationSeconds: 15
      - effect: "NoExecute"
        key: "node.kubernetes.io/not-ready"
        operator: "Exists"
        tolerationSeconds: 15
      volumes:
      - emptyDir: {}
        name: "highlander-tools"
      - emptyDir:
          medium: "Memory"
        name: "highlander-grant"
      - emptyDir:
          medium: "Memory"
        name: "highlander-status"
      - name: "highlander-credentials"
        secret:
          items:
          - key: "token"
            path: "token"
          - key: "ca.crt"
            path: "ca.crt"
          secretName: "guard.deployment.web"
  strategy:
    type: "RollingUpdate"
    rollingUpdate:
      maxSurge: 0
      maxUnavailable: 1
---
apiVersion: "v1"
kind: "Service"
metadata:
  name: "web"
spec:
  selector:
    app: "web"
    highlander.plexobject.io/role: "holder"
  ports:
  - port: 8000
