{{/* The template of a controller's pod. */}}
{{- define "k8-highlander.pod" -}}
{{- $root := .root }}
{{- $values := .root.Values }}
{{- $type := include "k8-highlander.storageType" .root }}
{{- $label := include "k8-highlander.label" .root }}
{{- $webhookSecret := and $label (($values.guard).label).certManager }}
{{- $commonTokens := include "k8-highlander.consoleSecret" .root }}
{{- $bothTokens := and $commonTokens (include "k8-highlander.tenantTokens" .root) }}
{{- $users := default $values.console.usersSecret .group.usersSecret }}
{{- $reachable := include "k8-highlander.consoleReachable" .root }}
{{- if and $users (not $reachable) }}
{{- fail "usersSecret is set, but a console on loopback requires no token: unset it, or set console.bind to 0.0.0.0" }}
{{- end -}}
metadata:
  labels:
    {{- include "k8-highlander.selector" . | nindent 4 }}
    {{- with $values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    # Workloads are reloaded at run time; a change of other settings replaces the pods.
    checksum/settings: {{ printf "%s%s%s%s%v" (include "k8-highlander.settings" .) $values.redis.password $values.redis.uri $values.databaseURL (default "" $values.redis.sentinelPassword) | sha256sum }}
    # Otherwise that emptyDir would keep cluster-autoscaler from removing the node.
    cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp
    {{- with $values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  serviceAccountName: {{ include "k8-highlander.serviceAccount" $root }}
  {{- with $values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  # The controller reads no Service variables.
  enableServiceLinks: false
  # On SIGTERM leadership is handed over first.
  terminationGracePeriodSeconds: {{ $values.terminationGracePeriodSeconds }}
  {{- with $values.priorityClassName | default (include "k8-highlander.ownPriorityClass" $root) }}
  priorityClassName: {{ . }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    {{- if not (or $values.arbitraryUser ($root.Capabilities.APIVersions.Has "security.openshift.io/v1")) }}
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    {{- end }}
    seccompProfile:
      type: RuntimeDefault
  {{- with $values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  affinity:
    {{- with include "k8-highlander.affinity" $root | fromYaml }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- if not $values.affinity }}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                {{- include "k8-highlander.selector" . | nindent 16 }}
        - weight: 50
          podAffinityTerm:
            topologyKey: topology.kubernetes.io/zone
            labelSelector:
              matchLabels:
                {{- include "k8-highlander.selector" . | nindent 16 }}
    {{- end }}
  containers:
    - name: controller
      image: {{ include "k8-highlander.image" $root | quote }}
      imagePullPolicy: {{ $values.image.pullPolicy }}
      args: ["controller"]
      env:
        # The controller's unique id, which is also its Raft member id.
        - name: HIGHLANDER_ID
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        # Nothing reads it. The key is missing if the tenant was installed with another namespace, so the container does not start.
        - name: INSTALLED_NAMESPACE
          valueFrom:
            configMapKeyRef:
              name: {{ include "k8-highlander.namespacePin" (list $root .group) }}
              key: namespace.{{ .group.namespace }}
        - name: HIGHLANDER_LOG_LEVEL
          value: {{ $values.log.level | quote }}
        - name: HIGHLANDER_LOG_FORMAT
          value: {{ $values.log.format | quote }}
        {{- if $values.allNamespaces }}
        - name: HIGHLANDER_ALL_NAMESPACES
          value: "true"
        {{- end }}
        {{- with $values.leader.lockTTL | default (ternary "5s" "" (eq $values.storageType "raft")) }}
        - name: HIGHLANDER_LEADER_LOCK_TTL
          value: {{ . | quote }}
        {{- end }}
        {{- with $values.leader.renewInterval }}
        - name: HIGHLANDER_LEADER_RENEW_INTERVAL
          value: {{ . | quote }}
        {{- end }}
        {{- if $reachable }}
        # The console's listen address, for probes and authenticated clients.
        - name: HIGHLANDER_CONSOLE_BIND
          value: {{ $values.console.bind | quote }}
        - name: HIGHLANDER_CONSOLE_READ_TOKEN_FILE
          value: /etc/highlander/console/read
        - name: HIGHLANDER_CONSOLE_OPERATE_TOKEN_FILE
          value: /etc/highlander/console/operate
        {{- if $bothTokens }}
        - name: HIGHLANDER_CONSOLE_TOKEN_DIR
          value: /etc/highlander/tenant-tokens
        {{- end }}
        {{- if $users }}
        - name: HIGHLANDER_CONSOLE_USERS_FILE
          value: /etc/highlander/console-users/users
        {{- end }}
        {{- if $values.console.openMetrics }}
        - name: HIGHLANDER_CONSOLE_OPEN_METRICS
          value: "true"
        {{- end }}
        {{- if $values.console.tls.existingSecret }}
        - name: HIGHLANDER_CONSOLE_TLS_DIR
          value: /etc/highlander/console-tls
        {{- if $values.console.tls.clientCA }}
        - name: HIGHLANDER_CONSOLE_CLIENT_CA
          value: /etc/highlander/console-tls/ca.crt
        {{- end }}
        {{- end }}
        {{- end }}
        {{- if $label }}
        - name: HIGHLANDER_WEBHOOK_SERVICE
          value: {{ $root.Release.Namespace }}/{{ include "k8-highlander.webhookService" .group }}
        - name: HIGHLANDER_WEBHOOK_LISTEN_PORT
          value: {{ include "k8-highlander.webhookPort" $root | quote }}
        {{- end }}
        {{- if $webhookSecret }}
        - name: HIGHLANDER_WEBHOOK_TLS_DIR
          value: /etc/highlander/webhook
        {{- end }}
        {{- with include "k8-highlander.storeEnv" $root }}
        {{- . | nindent 8 }}
        {{- end }}
        {{- with $values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - name: console
          containerPort: {{ $values.console.port }}
        - name: witness
          containerPort: 24816
          protocol: UDP
        {{- if $label }}
        - name: webhook
          containerPort: {{ include "k8-highlander.webhookPort" $root }}
        {{- end }}
        {{- if eq $type "raft" }}
        - name: raft
          containerPort: {{ $values.raft.port }}
        {{- end }}
      startupProbe:
        {{- include "k8-highlander.probe" (dict "root" $root "path" "/healthz") | nindent 8 }}
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 60
      livenessProbe:
        {{- include "k8-highlander.probe" (dict "root" $root "path" "/healthz") | nindent 8 }}
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      # Ready once the API server and the lease store respond and a leader is known. Standbys are ready too.
      readinessProbe:
        {{- include "k8-highlander.probe" (dict "root" $root "path" "/readyz") | nindent 8 }}
        periodSeconds: 5
        timeoutSeconds: 2
        failureThreshold: 3
      {{- with $values.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: ["ALL"]
      volumeMounts:
        - name: config
          mountPath: /etc/k8-highlander
          readOnly: true
        {{- if $reachable }}
        - name: console
          mountPath: /etc/highlander/console
          readOnly: true
        {{- if $bothTokens }}
        - name: tenant-tokens
          mountPath: /etc/highlander/tenant-tokens
          readOnly: true
        {{- end }}
        {{- if $users }}
        - name: console-users
          mountPath: /etc/highlander/console-users
          readOnly: true
        {{- end }}
        {{- if $values.console.tls.existingSecret }}
        - name: console-tls
          mountPath: /etc/highlander/console-tls
          readOnly: true
        {{- end }}
        {{- end }}
        {{- if and (eq $type "redis") $values.redis.tlsSecret }}
        - name: redis-tls
          mountPath: /etc/highlander/redis
          readOnly: true
        {{- end }}
        {{- if ($values.notifications).existingSecret }}
        - name: notifications
          mountPath: /etc/highlander/notifications
          readOnly: true
        {{- end }}
        {{- if ($values.guard).registrySecret }}
        - name: registry
          mountPath: /etc/highlander/registry
          readOnly: true
        {{- end }}
        {{- if ($values.guard).registryCASecret }}
        - name: registry-ca
          mountPath: /etc/highlander/registry-ca
          readOnly: true
        {{- end }}
        {{- if $webhookSecret }}
        - name: webhook-tls
          mountPath: /etc/highlander/webhook
          readOnly: true
        {{- end }}
        # Native libraries are extracted here.
        - name: tmp
          mountPath: /tmp
        {{- if eq $type "raft" }}
        - name: raft-tls
          mountPath: /etc/highlander/raft
          readOnly: true
        {{- if $values.raft.persistence.enabled }}
        - name: raft-log
          mountPath: /var/lib/highlander
        {{- else }}
        # The Raft log. The runtime's default /dev/shm has only 64 MiB, shared by the pod's containers.
        - name: raft-log
          mountPath: /dev/shm
        {{- end }}
        {{- end }}
  volumes:
    - name: config
      configMap:
        name: {{ default .group.name .group.existingConfigMap }}
    {{- if $reachable }}
    - name: console
      secret:
        secretName: {{ $commonTokens | default (printf "%s-console" .group.name) }}
        defaultMode: 288 # 0440
    {{- if $bothTokens }}
    - name: tenant-tokens
      secret:
        secretName: {{ .group.name }}-console
        defaultMode: 288 # 0440
    {{- end }}
    {{- if $users }}
    - name: console-users
      secret:
        secretName: {{ $users | quote }}
        defaultMode: 288 # 0440
    {{- end }}
    {{- if $values.console.tls.existingSecret }}
    - name: console-tls
      secret:
        secretName: {{ $values.console.tls.existingSecret }}
        defaultMode: 288 # 0440
    {{- end }}
    {{- end }}
    {{- if and (eq $type "redis") $values.redis.tlsSecret }}
    - name: redis-tls
      secret:
        secretName: {{ $values.redis.tlsSecret }}
        defaultMode: 288 # 0440
    {{- end }}
    {{- with ($values.notifications).existingSecret }}
    - name: notifications
      secret:
        secretName: {{ . }}
        # A missing URL must not keep a controller from starting.
        optional: true
        defaultMode: 288 # 0440
    {{- end }}
    {{- with ($values.guard).registrySecret }}
    - name: registry
      secret:
        secretName: {{ . }}
        defaultMode: 288 # 0440
    {{- end }}
    {{- with ($values.guard).registryCASecret }}
    - name: registry-ca
      secret:
        secretName: {{ . }}
        defaultMode: 288 # 0440
    {{- end }}
    {{- if $webhookSecret }}
    - name: webhook-tls
      secret:
        secretName: {{ include "k8-highlander.webhookService" .group }}
        defaultMode: 288 # 0440
    {{- end }}
    - name: tmp
      emptyDir:
        sizeLimit: 64Mi
    {{- if eq $type "raft" }}
    - name: raft-tls
      secret:
        secretName: {{ include "k8-highlander.raftSecret" $root }}
        defaultMode: 288 # 0440
    {{- if not $values.raft.persistence.enabled }}
    - name: raft-log
      emptyDir:
        medium: Memory
        sizeLimit: 64Mi
    {{- end }}
    {{- end }}
{{- end }}

{{/* The value `affinity`, confined to the image's architectures unless `nodeSelector` names one. */}}
{{- define "k8-highlander.affinity" -}}
{{- $affinity := deepCopy (default dict .Values.affinity) }}
{{- if and .Values.image.architectures (not (hasKey (default dict .Values.nodeSelector) "kubernetes.io/arch")) }}
{{- $rule := dict "key" "kubernetes.io/arch" "operator" "In" "values" .Values.image.architectures }}
{{- $node := default dict $affinity.nodeAffinity }}
{{- /* A node has to match one of the terms, so each gets the rule. */}}
{{- $terms := default (list dict) ($node.requiredDuringSchedulingIgnoredDuringExecution).nodeSelectorTerms }}
{{- range $terms }}{{ $_ := set . "matchExpressions" (append (default list .matchExpressions) $rule) }}{{ end }}
{{- $_ := set $node "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" $terms) }}
{{- $_ := set $affinity "nodeAffinity" $node }}
{{- end }}
{{- toYaml $affinity }}
{{- end }}

{{/* The lease store's credentials. */}}
{{- define "k8-highlander.storeEnv" -}}
{{- $own := include "k8-highlander.storeSecret" . }}
{{- $type := include "k8-highlander.storageType" . -}}
{{- if and (eq $type "redis") (or .Values.redis.existingSecret .Values.redis.password) }}
- name: HIGHLANDER_REDIS_PASSWORD
  valueFrom:
    secretKeyRef:
      name: {{ default $own .Values.redis.existingSecret }}
      key: {{ ternary .Values.redis.existingSecretKey "redis-password" (ne .Values.redis.existingSecret "") }}
{{- end }}
{{- if and (eq $type "redis") (or .Values.redis.existingSecretSentinelKey .Values.redis.sentinelPassword) }}
- name: HIGHLANDER_REDIS_SENTINEL_PASSWORD
  valueFrom:
    secretKeyRef:
      name: {{ if .Values.redis.existingSecretSentinelKey }}{{ .Values.redis.existingSecret }}{{ else }}{{ $own }}{{ end }}
      key: {{ default "redis-sentinel-password" .Values.redis.existingSecretSentinelKey }}
{{- end }}
{{- if and (eq $type "redis") .Values.redis.uri }}
- name: HIGHLANDER_REDIS_URI
  valueFrom:
    secretKeyRef:
      name: {{ $own }}
      key: redis-uri
{{- end }}
{{- if and (eq $type "db") (or .Values.databaseURL .Values.database.existingSecret) }}
- name: HIGHLANDER_DATABASE_URL
  valueFrom:
    secretKeyRef:
      name: {{ default $own .Values.database.existingSecret }}
      key: {{ ternary .Values.database.existingSecretKey "databaseURL" (ne .Values.database.existingSecret "") }}
{{- end }}
{{- end }}

{{- define "k8-highlander.probe" -}}
{{- if include "k8-highlander.consoleReachable" .root -}}
httpGet:
  path: {{ .path }}
  port: console
  {{- if .root.Values.console.tls.existingSecret }}
  scheme: HTTPS
  {{- end }}
{{- else -}}
# The kubelet cannot reach a console on the pod's loopback, so the probe runs inside the container.
exec:
  command:
    - bash
    - -c
    - |
      exec 3<>/dev/tcp/127.0.0.1/{{ .root.Values.console.port }}
      printf 'GET {{ .path }} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
      read -r _ code _ <&3
      [ "$code" = 200 ]
{{- end }}
{{- end }}
