{{- define "k8-highlander.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- define "k8-highlander.fullname" -}}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride | trunc 50 | trimSuffix "-" }}
{{- else if contains (include "k8-highlander.name" .) .Release.Name }}
{{- .Release.Name | trunc 50 | trimSuffix "-" }}
{{- else }}
{{- printf "%s-%s" .Release.Name (include "k8-highlander.name" .) | trunc 50 | trimSuffix "-" }}
{{- end }}
{{- end }}

{{- define "k8-highlander.labels" -}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
app.kubernetes.io/name: {{ include "k8-highlander.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The selector labels of one tenant's controllers. They must not include managed-by=k8-highlander, which marks workloads. */}}
{{- define "k8-highlander.selector" -}}
app: k8-highlander
app.kubernetes.io/instance: {{ .root.Release.Name }}
highlander.plexobject.io/controls: {{ .group.tenant | quote }}
{{- end }}

{{/*
The groups of controllers in this release: one, or one for each tenant. A YAML list of name (of their objects), tenant, namespace,
workloads and existingConfigMap.
*/}}
{{- define "k8-highlander.groups" -}}
{{- $name := include "k8-highlander.fullname" . }}
{{- $groups := list }}
{{- range .Values.tenants }}
{{- $groups = append $groups (dict "name" (printf "%s-%s" $name (include "k8-highlander.namePart" .name)) "tenant" .name "namespace" (default .name .namespace) "workloads" (default dict .workloads) "existingConfigMap" (default "" .existingConfigMap) "usersSecret" (default "" .usersSecret)) }}
{{- else }}
{{- $groups = append $groups (dict "name" $name "tenant" .Values.tenant "namespace" .Values.namespace "workloads" (default dict .Values.workloads) "existingConfigMap" .Values.existingConfigMap) }}
{{- end }}
{{- toYaml $groups }}
{{- end }}

{{/* A tenant can be any label value. One that is not a valid object name is encoded as x and hex digits, as in the controller. */}}
{{- define "k8-highlander.namePart" -}}
{{- if regexMatch "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" . }}{{ . }}{{ else }}{{ printf "x%x" . }}{{ end }}
{{- end }}

{{- define "k8-highlander.storageType" -}}
{{- if .Values.storageType }}{{ .Values.storageType }}
{{- else if or .Values.redis.addr .Values.redis.uri }}redis
{{- else if or .Values.databaseURL .Values.database.existingSecret }}db
{{- else }}lease
{{- end }}
{{- end }}

{{- define "k8-highlander.replicas" -}}
{{- if kindIs "invalid" .Values.replicaCount }}3
{{- else }}{{ .Values.replicaCount }}
{{- end }}
{{- end }}

{{- define "k8-highlander.serviceAccount" -}}
{{- if .Values.serviceAccount.create }}{{ default (include "k8-highlander.fullname" .) .Values.serviceAccount.name }}
{{- else }}{{ default "default" .Values.serviceAccount.name }}
{{- end }}
{{- end }}

{{/*
Not empty if the release's namespace has an object of this apiVersion, kind and name that the release does not own, such as one that the Go
controller's manifests left. Helm refuses to adopt it, so the chart leaves it in place and renders none of its own.
*/}}
{{- define "k8-highlander.foreign" -}}
{{- with lookup .apiVersion .kind .root.Release.Namespace .name }}
{{- if ne (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.root.Release.Name }}yes{{ end }}
{{- end }}
{{- end }}

{{/* The text of a file of the chart, given as (list $ PATH). Files.Get alone returns nothing for a missing one. */}}
{{- define "k8-highlander.file" -}}
{{- $text := (first .).Files.Get (last .) }}
{{- if not (trim $text) }}
{{- fail (printf "the chart's file %s is missing or empty: get a complete copy of the chart, or run scripts/generate in a checkout" (last .)) }}
{{- end }}
{{- $text }}
{{- end }}

{{/*
Not empty unless the given value is false. For a switch that is on by default and that an older release lacks: `helm upgrade --reuse-values`
renders with the old chart's defaults, so the value is missing.
*/}}
{{- define "k8-highlander.onByDefault" -}}
{{- if ne (toString .) "false" }}yes{{ end }}
{{- end }}

{{/*
The cluster-wide objects of a YAML stream, given as (list $ TEXT). They have the names of the files unless the cluster has those from somebody else.
The release then installs copies under names of its own, so that it keeps them when the other is uninstalled.
*/}}
{{- define "k8-highlander.clusterWide" -}}
{{- $names := "(?m)^( +(?:name|policyName): (?:[a-z.]+\\.highlander\\.plexobject\\.io|highlander-leases))\\b" }}
---
{{ regexReplaceAll $names (last .) (printf "${1}%s" (include "k8-highlander.copySuffix" .)) }}
{{- end }}

{{/* What the release appends to the names of those objects; nothing if it owns the first of them, or nobody does. */}}
{{- define "k8-highlander.copySuffix" -}}
{{- $release := (first .).Release }}
{{- $object := regexSplit "\r?\n---\r?\n" (last .) 2 | first | fromYaml }}
{{- with lookup $object.apiVersion $object.kind "" $object.metadata.name }}
{{- $owner := dig "metadata" "annotations" dict . }}
{{- if or (ne (get $owner "meta.helm.sh/release-namespace") $release.Namespace) (ne (get $owner "meta.helm.sh/release-name") $release.Name) -}}
.{{ $release.Name }}.{{ $release.Namespace }}
{{- end }}
{{- end }}
{{- end }}

{{- define "k8-highlander.image" -}}
{{- if .Values.image.digest }}{{ .Values.image.repository }}@{{ .Values.image.digest }}
{{- else }}{{ .Values.image.repository }}:{{ default .Chart.AppVersion .Values.image.tag }}
{{- end }}
{{- end }}

{{/* The Secret with the lease store's credentials; empty if there are none. */}}
{{- define "k8-highlander.storeSecret" -}}
{{- $type := include "k8-highlander.storageType" . }}
{{- $redis := and (eq $type "redis") (or .Values.redis.uri .Values.redis.sentinelPassword (and .Values.redis.password (not .Values.redis.existingSecret))) }}
{{- $database := and (eq $type "db") .Values.databaseURL (not .Values.database.existingSecret) }}
{{- if or $redis $database }}{{ include "k8-highlander.fullname" . }}-store{{ end }}
{{- end }}

{{/* Not empty if the console is reachable from outside its pod, and so needs tokens. */}}
{{- define "k8-highlander.consoleReachable" -}}
{{- if not (or (hasPrefix "127." .Values.console.bind) (eq .Values.console.bind "::1")) }}yes{{ end }}
{{- end }}

{{/* The Secret with the tokens for every console of the release; empty if each tenant has only its own. */}}
{{- define "k8-highlander.consoleSecret" -}}
{{- if include "k8-highlander.onByDefault" .Values.console.commonTokens }}
{{- default (printf "%s-console" (include "k8-highlander.fullname" .)) .Values.console.existingSecret }}
{{- end }}
{{- end }}

{{/* Not empty if each group has tokens of its own, in the Secret GROUP-console. */}}
{{- define "k8-highlander.tenantTokens" -}}
{{- if and .Values.tenants (not .Values.console.existingSecret) }}yes{{ end }}
{{- end }}

{{/*
Not empty if a team's namespace, given as (list $ NAME), is being deleted. Nothing can be created there, so one object for it would fail the whole
upgrade. A look-up fails without the right to get namespaces, so only the upgrade of a release with roles for several teams makes it.
*/}}
{{- define "k8-highlander.terminating" -}}
{{- $root := first . }}
{{- if and $root.Release.IsUpgrade $root.Values.rbac.create (or $root.Values.tenants $root.Values.rbac.namespaces) }}
{{- dig "metadata" "deletionTimestamp" "" (lookup "v1" "Namespace" "" (last .)) }}
{{- end }}
{{- end }}

{{/* The namespaces of the tenants and of rbac.namespaces, as a YAML list. */}}
{{- define "k8-highlander.namespaces" -}}
{{- $namespaces := default list .Values.rbac.namespaces }}
{{- range include "k8-highlander.groups" . | fromYamlArray }}{{ $namespaces = append $namespaces .namespace }}{{ end }}
{{- toYaml (uniq $namespaces) }}
{{- end }}

{{- define "k8-highlander.raftSecret" -}}
{{- default (printf "%s-raft-tls" (include "k8-highlander.fullname" .)) .Values.raft.tls.existingSecret }}
{{- end }}

{{/* The DNS names of the Raft members of all tenants. */}}
{{- define "k8-highlander.raftNames" -}}
{{- $names := list }}
{{- range include "k8-highlander.groups" . | fromYamlArray }}
{{- $domain := printf "*.%s-raft.%s.svc" .name $.Release.Namespace }}
{{- $names = concat $names (list $domain (printf "%s.%s" $domain $.Values.raft.tls.clusterDomain)) }}
{{- end }}
{{- toYaml $names }}
{{- end }}

{{/* config.yaml without the workloads: the settings that need a restart. */}}
{{- define "k8-highlander.settings" -}}
{{- $values := .root.Values }}
{{- $type := include "k8-highlander.storageType" .root -}}
tenant: {{ .group.tenant | quote }}
namespace: {{ .group.namespace | quote }}
port: {{ $values.console.port }}
storageType: {{ $type }}
{{- if eq $type "redis" }}
redis:
  {{- with $values.redis.addr }}
  addr: {{ . | quote }}
  {{- end }}
  {{- with $values.redis.username }}
  username: {{ . | quote }}
  {{- end }}
  db: {{ $values.redis.db }}
  {{- with $values.redis.sentinelUsername }}
  sentinelUsername: {{ . | quote }}
  {{- end }}
  {{- with $values.redis.replicas }}
  replicas: {{ . }}
  {{- end }}
  {{- if $values.redis.tlsSecret }}
  caFile: /etc/highlander/redis/ca.crt
  {{- if $values.redis.tlsClientCertificate }}
  certFile: /etc/highlander/redis/tls.crt
  keyFile: /etc/highlander/redis/tls.key
  {{- end }}
  {{- end }}
{{- else if eq $type "raft" }}
raft:
  members: dns:{{ .group.name }}-raft.{{ .root.Release.Namespace }}.svc:{{ $values.raft.port }}
  tlsDir: /etc/highlander/raft
  {{- if $values.raft.persistence.enabled }}
  dataDir: /var/lib/highlander/raft
  {{- end }}
  expected: {{ include "k8-highlander.replicas" .root }}
{{- end }}
cluster:
  name: {{ $values.cluster.name | quote }}
{{- /* Only what is set, so that the file still suits an older image. */}}
{{- if ($values.notifications).receivers }}
{{- $notifications := dict "receivers" (deepCopy $values.notifications.receivers) }}
{{- range $key := list "consoleUrl" "unhealthyAfter" }}
{{- with get $values.notifications $key }}{{ $_ := set $notifications $key . }}{{ end }}
{{- end }}
{{- range $notifications.receivers }}
{{- if and (eq .format "ping") (not (hasKey . "workloads")) }}
{{- fail (printf "the ping receiver %s needs workloads: its cron job, or [] if an annotation chooses it" .name) }}
{{- end }}
{{- if eq .format "mail" }}
{{- $_ := required (printf "the receiver %s needs mail, with host, from and to" .name) .mail }}
{{- if .mail.username }}
{{- $_ := required (printf "the receiver %s needs notifications.existingSecret, with its password under the key %s" .name .name) $values.notifications.existingSecret }}
{{- $_ := set .mail "passwordFile" (printf "/etc/highlander/notifications/%s" .name) }}
{{- end }}
{{- else if not .urlEnv }}
{{- $_ := required (printf "the receiver %s needs notifications.existingSecret, with its URL under the key %s" .name .name) $values.notifications.existingSecret }}
{{- $_ := set . "urlFile" (printf "/etc/highlander/notifications/%s" .name) }}
{{- end }}
{{- end }}
notifications:
  {{- toYaml $notifications | nindent 2 }}
{{- end }}
{{- $guard := dict }}
{{- with $values.image.architectures }}{{ $_ := set $guard "architectures" . }}{{ end }}
{{- range $key := list "default" "fencingDrivers" "architectures" "registries" "registryMirrors" "plainHttpRegistries" }}
{{- with get (default dict $values.guard) $key }}{{ $_ := set $guard $key . }}{{ end }}
{{- end }}
{{- if not (include "k8-highlander.onByDefault" ($values.guard).moveVolumes) }}{{ $_ := set $guard "moveVolumes" false }}{{ end }}
{{- if ($values.guard).registrySecret }}{{ $_ := set $guard "registryAuthFile" "/etc/highlander/registry/.dockerconfigjson" }}{{ end }}
{{- if ($values.guard).registryCASecret }}{{ $_ := set $guard "registryCAFile" "/etc/highlander/registry-ca/ca.crt" }}{{ end }}
{{- with $guard }}
guard:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* Rejects conflicting values before anything is rendered. The schema validates single values. */}}
{{- define "k8-highlander.check" -}}
{{- $type := include "k8-highlander.storageType" . }}
{{- $own := false }}
{{- range include "k8-highlander.groups" . | fromYamlArray }}{{ if not .existingConfigMap }}{{ $own = true }}{{ end }}{{ end }}
{{- if and .Values.redis.existingSecretSentinelKey (not .Values.redis.existingSecret) }}
{{- fail "redis.existingSecretSentinelKey names a key of redis.existingSecret, which is not set" }}
{{- end }}
{{- if and .Values.redis.tlsClientCertificate (not .Values.redis.tlsSecret) }}
{{- fail "redis.tlsClientCertificate needs redis.tlsSecret, a Secret with ca.crt, tls.crt and tls.key" }}
{{- end }}
{{- if and $own (eq $type "redis") (not .Values.redis.addr) (not .Values.redis.uri) }}
{{- fail "storageType is redis, but its address is not set: --set redis.addr=HOST:PORT (or redis.uri)" }}
{{- end }}
{{- if and $own (eq $type "db") (not .Values.databaseURL) (not .Values.database.existingSecret) }}
{{- fail "storageType is db, but its address is not set: --set databaseURL=postgres://USER:PASSWORD@HOST:5432/NAME, or database.existingSecret" }}
{{- end }}
{{- if and (eq $type "raft") (eq (mod (include "k8-highlander.replicas" . | int) 2) 0) }}
{{- fail (printf "replicaCount is %s, but Raft needs an odd number: four members tolerate no more failures than three" (include "k8-highlander.replicas" .)) }}
{{- end }}
{{- if and .Values.allNamespaces (gt (len .Values.tenants) 1) }}
{{- fail "allNamespaces is true with several tenants, which would all claim the same custom resources: turn it off, and label each resource with its tenant" }}
{{- end }}
{{- if and .Values.allNamespaces .Values.rbac.create .Values.rbac.namespaces }}
{{- fail "allNamespaces is true, but rbac.namespaces lets the controllers write in some namespaces only: unset one of the two" }}
{{- end }}
{{- if hasKey (default dict .Values.podLabels) "highlander.plexobject.io/guard" }}
{{- fail "podLabels has highlander.plexobject.io/guard, but no controller could then start without another: remove it" }}
{{- end }}
{{- if not (or (include "k8-highlander.onByDefault" .Values.console.commonTokens) (include "k8-highlander.tenantTokens" .)) }}
{{- fail "console.commonTokens is false, but there are no other tokens: it needs `tenants`, and no console.existingSecret" }}
{{- end }}
{{- $seen := dict }}
{{- range .Values.tenants }}
{{- if hasKey $seen .name }}{{ fail (printf "tenants: %s is listed twice" .name) }}{{ end }}
{{- $_ := set $seen .name true }}
{{- end }}
{{- end }}

{{/*
Rejects an upgrade that moves a tenant to another namespace. Old and new controllers run side by side, and each would find a Lease and a fence
of its own.
*/}}
{{- define "k8-highlander.checkNamespaces" -}}
{{- $running := list }}
{{- if .Release.IsUpgrade }}
{{- range $kind := list "Deployment" "StatefulSet" }}
{{- $running = concat $running (default list (lookup "apps/v1" $kind $.Release.Namespace "").items) }}
{{- end }}
{{- end }}
{{- range $old := $running }}
{{- $selector := default dict $old.spec.selector.matchLabels }}
{{- $tenant := get $selector "highlander.plexobject.io/controls" }}
{{- if and $tenant (eq (get $selector "app.kubernetes.io/instance") $.Release.Name) }}
{{- $before := "" }}
{{- range $old.spec.template.spec.volumes }}
{{- if eq .name "config" }}{{ $before = include "k8-highlander.namespaceIn" (list $ .configMap.name) }}{{ end }}
{{- end }}
{{- range $group := include "k8-highlander.groups" $ | fromYamlArray }}
{{- $after := $group.namespace }}
{{- with $group.existingConfigMap }}{{ $after = include "k8-highlander.namespaceIn" (list $ .) }}{{ end }}
{{- if and $before $after (ne $before $after) (or (eq $group.tenant $tenant) (eq $group.name $old.metadata.name)) }}
{{- fail (printf "namespace is %s, but the controllers of tenant %s run with %s, and a change would give two leaders: set it to %s, or uninstall the release first" $after $tenant $before $before) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The name of the immutable ConfigMap that does the same for `helm template` and Argo CD, which look nothing up. Given as (list $ GROUP). */}}
{{- define "k8-highlander.namespacePin" -}}
{{ include "k8-highlander.fullname" (first .) }}-namespace.{{ include "k8-highlander.namePart" (toString (last .).tenant) }}
{{- end }}

{{/* The `namespace` in the config.yaml of a ConfigMap, given as (list $ NAME); empty if there is no such file. */}}
{{- define "k8-highlander.namespaceIn" -}}
{{- with dig "data" "config.yaml" "" (lookup "v1" "ConfigMap" (first .).Release.Namespace (last .)) }}
{{- default "default" (fromYaml .).namespace }}
{{- end }}
{{- end }}
