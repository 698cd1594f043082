# The chart's values.yaml in release 0.10.0, without its comments. Do not edit it.
replicaCount:
image:
  repository: k8-highlander
  tag: ""
  digest: ""
  architectures: []
  pullPolicy: IfNotPresent
imagePullSecrets: []
generateSecrets: true
nameOverride: ""
fullnameOverride: ""
tenant: default
namespace: default
allNamespaces: false
tenants: []
cluster:
  name: default
guard:
  default: false
  moveVolumes: true
  fencingDrivers: []
  architectures: []
  registries: []
  registrySecret: ""
  registryCASecret: ""
  registryMirrors: []
  plainHttpRegistries: []
  admissionPolicy: true
  flowSchema: true
  label:
    enabled: true
    port: 9443
    certManager: false
storageType: ""
redis:
  addr: ""
  uri: ""
  username: ""
  password: ""
  db: 0
  existingSecret: ""
  existingSecretKey: redis-password
  sentinelUsername: ""
  sentinelPassword: ""
  existingSecretSentinelKey: ""
  tlsSecret: ""
  tlsClientCertificate: false
  replicas: 0
databaseURL: ""
database:
  existingSecret: ""
  existingSecretKey: databaseURL
raft:
  port: 7070
  persistence:
    enabled: false
    size: 1Gi
    storageClassName: ""
  tls:
    existingSecret: ""
    certManager: false
    clusterDomain: cluster.local
leader:
  lockTTL: ""
  renewInterval: ""
log:
  level: info
  format: json
notifications:
  receivers: []
  existingSecret: ""
  consoleUrl: ""
  unhealthyAfter: ""
workloads: {}
existingConfigMap: ""
console:
  port: 8080
  bind: 0.0.0.0
  existingSecret: ""
  commonTokens: true
  usersSecret: ""
  openMetrics: false
  tls:
    existingSecret: ""
    clientCA: false
  service:
    type: ClusterIP
    annotations: {}
serviceAccount:
  create: true
  name: ""
  annotations: {}
rbac:
  create: true
  namespaces: []
  readConfigMaps: false
  guardTokens: true
  aggregate: true
  keepStatusRole: true
crds:
  keepCurrent: true
fencing:
  enabled: true
podDisruptionBudget:
  enabled: true
networkPolicy:
  enabled: true
  consoleFrom: []
  webhookFrom: []
  istioAmbient: false
  egress: []
monitoring:
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
  prometheusRule:
    enabled: false
    labels: {}
  dashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"
resources:
  requests:
    cpu: 100m
    memory: 320Mi
  limits:
    memory: 512Mi
arbitraryUser: false
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
createPriorityClass: true
terminationGracePeriodSeconds: 30
extraEnv: []
