# Where the controller's configuration has a name for something (docs/controller/configuration.md), it has the same name here.

# -- How many controllers; one leads, and all are witnesses (docs/guard/machines.md). Empty: 3. With storageType raft the number must be odd.
replicaCount:

image:
  # -- Where the image is. It is made by `./highlander image --product`.
  repository: k8-highlander
  # -- Empty: the chart's appVersion.
  tag: ""
  # -- sha256:…; wins over the tag.
  digest: ""
  # -- The CPU architectures that the image has, such as [amd64, arm64]; controllers and guarded pods stay on such nodes. A released
  #    chart names those of its own image, so set it together with `repository`. Empty: controllers run on any node.
  architectures: []
  pullPolicy: IfNotPresent
imagePullSecrets: []

# -- Whether the chart may make the console's tokens and Raft's certificates itself. They are random, so set it to false where
#    `helm template` must give the same output twice (Argo CD, Flux, rendered manifests); the chart then asks for Secrets of yours.
generateSecrets: true

nameOverride: ""
fullnameOverride: ""

# -- Which group of controllers these are. Two groups never see each other's workloads.
tenant: default
# -- Namespace of workloads that name none, of custom resources without a tenant's label, and of the group's fence. It must exist.
namespace: default
# -- Whether custom resources without a tenant's label are served in every namespace, not only in `namespace`. Turn it on for one group of
#    a cluster at most; it cannot be combined with several `tenants` or with `rbac.namespaces`.
allNamespaces: false
# -- Several groups in one release, instead of `tenant` and `namespace`:
#    - {name: team-a, namespace: team-a, workloads: {…}}
#    The namespace is called as the tenant unless it is named. existingConfigMap may stand there, too.
tenants: []

cluster:
  # -- The name of this cluster, if several share a store: then one of them is active.
  name: default

guard:
  # -- Whether every workload that can be guarded is, unless it has `guard: {enabled: false}` (docs/guard/guard.md). Recommended. A change
  #    replaces the pods of those workloads.
  default: false
  # -- Whether an exclusive disk leaves a lost node as soon as the lease has expired, instead of after six minutes (docs/guard/volumes.md). false also
  #    withholds the rights for that.
  moveVolumes: true
  # -- Further CSI drivers that cut a node off from a volume when they detach it. The common cloud disks need not be listed.
  fencingDrivers: []
  # -- The CPU architectures to which guarded pods are confined. Empty: image.architectures, or else those that the image was built for.
  architectures: []
  # -- The only registries that are asked for the entry point of a guarded workload without a command, such as docker.io.
  registries: []
  # -- A Secret of type kubernetes.io/dockerconfigjson with their credentials.
  registrySecret: ""
  # -- A Secret whose ca.crt is their CA.
  registryCASecret: ""
  # -- What is asked in a registry's place, each as docker.io=mirror.example.com/hub.
  registryMirrors: []
  # -- The registries and mirrors that may be asked without TLS.
  plainHttpRegistries: []
  # -- The admission policies that confine each agent to its own workload's pods, and its tokens to those pods. They belong to the whole
  #    cluster, as those of `fencing`.
  admissionPolicy: true
  # -- A priority level of the API server for renewals of Leases. It belongs to the whole cluster too.
  flowSchema: true
  label:
    # -- Whether the pod label highlander.plexobject.io/guard: "true" guards a workload (docs/guard/label.md). Pods without it never reach the
    #    webhooks. Needs Kubernetes 1.30; left out on older ones.
    enabled: true
    # -- The controllers' port that the API server must reach. The firewall of a private GKE cluster allows 10250.
    port: 9443
    # -- Have cert-manager make the webhooks' certificate, instead of each controller its own.
    certManager: false

# -- Where ownership is kept: redis, db, raft or lease. Empty: redis if redis.addr or redis.uri is set, db if a database is, else lease,
#    which needs nothing but the cluster.
storageType: ""

redis:
  # -- host:port
  addr: ""
  # -- rediss://…, redis-sentinel://… and the like; wins over addr. Kept in a Secret.
  uri: ""
  username: ""
  # -- Kept in a Secret. Better: existingSecret.
  password: ""
  db: 0
  # -- A Secret that has the password, in the release's namespace.
  existingSecret: ""
  existingSecretKey: redis-password
  # -- For a redis-sentinel:// uri whose sentinels ask for credentials.
  sentinelUsername: ""
  # -- Kept in a Secret. Better: existingSecretSentinelKey.
  sentinelPassword: ""
  # -- The key of existingSecret that has the sentinels' password; may be the same as existingSecretKey.
  existingSecretSentinelKey: ""
  # -- For a rediss:// uri: a Secret whose ca.crt is trusted instead of the public CAs.
  tlsSecret: ""
  # -- Whether tls.crt and tls.key of that Secret are shown as a client certificate.
  tlsClientCertificate: false
  # -- How many replicas must have a write before it counts.
  replicas: 0

# -- postgres://user:password@host:5432/name?sslmode=require. Kept in a Secret. Better: database.existingSecret.
databaseURL: ""
database:
  # -- A Secret that has the whole URL, in the release's namespace.
  existingSecret: ""
  existingSecretKey: databaseURL

raft:
  port: 7070
  persistence:
    # -- Raft's log on a volume of each pod, instead of memory: all pods may end at once and forget nothing.
    enabled: false
    size: 1Gi
    storageClassName: ""
  tls:
    # -- A Secret with ca.crt, tls.crt and tls.key. Empty: the chart makes one, once, and keeps it.
    existingSecret: ""
    # -- Have cert-manager make and renew the certificates instead.
    certManager: false
    # -- The cluster's domain, which stands in the certificates' names.
    clusterDomain: cluster.local

leader:
  # -- How long a lost owner may keep others waiting: seconds or a duration. Empty: 15, and 5 with raft.
  lockTTL: ""
  # -- How often the owner renews. Empty: 5, and at most a third of lockTTL.
  renewInterval: ""

log:
  level: info
  format: json

notifications:
  # -- Who is told of failures (docs/controller/notifications.md), such as {name: ops, format: slack}.
  receivers: []
  # -- A Secret with each receiver's URL under the receiver's name.
  existingSecret: ""
  # -- The console's address in links.
  consoleUrl: ""
  # -- How long a workload may be unhealthy before that is reported. Empty: 5m.
  unhealthyAfter: ""

# -- What is to run once: processes, cronJobs, services, persistentSets (docs/controller/workloads.md). A change is followed without a restart.
workloads: {}
# -- A ConfigMap with a whole config.yaml, in the release's namespace, instead of the one that is made of these values. What stands there
#    counts; of these values still do tenant and namespace (for the controllers' permissions: they must be the same) and secrets.
existingConfigMap: ""

console:
  port: 8080
  # -- An IP address. With 127.0.0.1 nobody reaches it but through `kubectl port-forward`, who then needs no token; nor does Prometheus.
  bind: 0.0.0.0
  # -- A Secret with files of tokens, `read` for who may look and `operate` for who may change something. Empty: the chart makes one of
  #    each, once, and keeps them.
  existingSecret: ""
  # -- Whether the metrics are for everybody who reaches the console.
  openMetrics: false
  tls:
    # -- A Secret with tls.crt and tls.key. Empty: plain HTTP, in which tokens can be read on the way.
    existingSecret: ""
    # -- Whether that Secret has ca.crt, too, whose certificates let somebody in without a token.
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
  # -- Namespaces in which the controllers may write; reading is always allowed everywhere. Empty: everywhere.
  #    The namespaces of the tenants belong to them by themselves.
  namespaces: []
  # -- Whether they may get ConfigMaps where they may write, which `restartOnChange` needs.
  readConfigMaps: false
  # -- Whether they may delete Secrets and request tokens where they may write, by which guards outlast a change of the signing key (docs/security.md).
  guardTokens: true
crds:
  # -- Whether the controllers may bring the definitions of their custom resources up to date. Helm installs those in the chart's crds
  #    folder, but never changes them; without this an upgrade asks for `kubectl apply --server-side -f` of that folder.
  keepCurrent: true
fencing:
  # -- The admission policies by which the API server refuses what an old owner still sends (docs/libraries/fencing.md). They belong to the whole
  #    cluster: the first release has them, and later ones leave them to it. Needs Kubernetes 1.30; left out on older ones.
  enabled: true

podDisruptionBudget:
  enabled: true
networkPolicy:
  # -- Who may connect to the controllers: anybody to the console and the witnesses' port, only controllers of the same group to Raft's port.
  enabled: true
  # -- Who may reach the console, as in a NetworkPolicy's ingress.from; empty: anybody.
  consoleFrom: []
  # -- Who may reach the label's webhooks besides the controllers, such as the ipBlock of the API servers; empty: anybody.
  webhookFrom: []
  # -- Whether port 15008 is open, through which Istio's ambient mode sends all TCP. That bypasses consoleFrom, so use Istio's own policies then.
  istioAmbient: false
  # -- What the controllers may reach, as in a NetworkPolicy's egress; empty: anything. They need DNS, the API server, the store, each other.
  egress: []

monitoring:
  # -- For the Prometheus Operator, which must be in the cluster.
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
  prometheusRule:
    enabled: false
    labels: {}
  # -- A ConfigMap that Grafana's sidecar finds.
  dashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"

resources:
  # No limit on the processor: who is stopped for a tenth of a second in ten is taken for dead in three.
  requests:
    cpu: 100m
    memory: 320Mi
  limits:
    memory: 512Mi
# -- Whether the cluster chooses the pods' user and groups, instead of 65532. On OpenShift that is so by itself, unless the chart is rendered
#    without a cluster.
arbitraryUser: false
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
# -- Empty: on different nodes and in different zones where there are enough.
affinity: {}
priorityClassName: ""
# -- Whether controllers that serve the label get a PriorityClass of their own if priorityClassName is empty. It preempts no pod.
createPriorityClass: true
terminationGracePeriodSeconds: 30
# -- More environment variables, as in a container's env.
extraEnv: []
