{{- if and (eq (include "k8-highlander.storageType" .) "raft") (not .Values.raft.tls.existingSecret) }}
{{- $secret := include "k8-highlander.raftSecret" . }}
{{- $names := include "k8-highlander.raftNames" . | fromYamlArray }}
{{- $labels := include "k8-highlander.labels" . }}
{{- if .Values.raft.tls.certManager }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $secret }}-self-signed
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  selfSigned: {}
---
# A dedicated CA for the Raft members, because any certificate that it signs allows voting.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $secret }}-ca
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  isCA: true
  commonName: {{ $secret }}-ca
  secretName: {{ $secret }}-ca
  duration: 87600h
  renewBefore: 8760h
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: {{ $secret }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $secret }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  ca:
    secretName: {{ $secret }}-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $secret }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  secretName: {{ $secret }}
  commonName: highlander-raft
  dnsNames:
    {{- toYaml $names | nindent 4 }}
  duration: 2160h
  renewBefore: 720h
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  usages: ["digital signature", "server auth", "client auth"]
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: {{ $secret }}
{{- else if not (include "k8-highlander.onByDefault" .Values.generateSecrets) }}
{{- fail "generateSecrets is false, but Raft needs certificates: set raft.tls.existingSecret to a Secret with ca.crt, tls.crt and tls.key, or raft.tls.certManager to true" }}
{{- else }}
{{- /* Generated at the install, and looked up by upgrades. Valid for ten years, because nothing renews it. */}}
{{- $there := lookup "v1" "Secret" .Release.Namespace $secret }}
{{- $data := dict }}
{{- if $there }}
{{- $data = $there.data }}
{{- else }}
{{- $authority := genCA "highlander-raft-ca" 3650 }}
{{- $node := genSignedCert "highlander-raft" nil $names 3650 $authority }}
{{- $data = dict "ca.crt" (b64enc $authority.Cert) "tls.crt" (b64enc $node.Cert) "tls.key" (b64enc $node.Key) }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
type: Opaque
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
