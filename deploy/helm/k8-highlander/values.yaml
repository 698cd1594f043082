# Settings of the controller's config file (docs/controller/configuration.md) have the same names here.

# -- The number of controllers. One leads, and all are witnesses (docs/guard/machines.md). Empty: 3. Must be odd with storageType raft.
replicaCount:

image:
  # -- The image's repository. `./highlander image --product` builds the image.
  repository: k8-highlander
  # -- Empty: the chart's appVersion.
  tag: ""
  # -- sha256:…; overrides the tag.
  digest: ""
  # -- The CPU architectures that the image has, such as [amd64, arm64]; controllers and guarded pods stay on such nodes. A released
  #    chart names those of its own image, so set it together with `repository`. Empty: controllers run on any node.
  architectures: []
  pullPolicy: IfNotPresent
imagePullSecrets: []

# -- Whether the chart generates the console's tokens and Raft's certificates. They are random, so set it to false where
#    `helm template` must be reproducible (Argo CD, Flux, rendered manifests), and supply your own Secrets.
generateSecrets: true

nameOverride: ""
fullnameOverride: ""

# -- The tenant. Its controllers elect one leader, and ignore the workloads of other tenants.
tenant: default
# -- The default namespace of workloads. It also holds the tenant's fence and its unlabelled custom resources, and must exist.
#    Choose one that no team may edit, at the first install: an upgrade cannot change it.
namespace: default
# -- Whether custom resources without a tenant label are served in every namespace, not only in `namespace`. Enable it for at most one
#    tenant of a cluster. It cannot be combined with several `tenants` or with `rbac.namespaces`.
allNamespaces: false
# -- Several tenants in one release, instead of `tenant` and `namespace`:
#    - {name: team-a, namespace: team-a, workloads: {…}}
#    The namespace defaults to the tenant's name. An entry may also set existingConfigMap, and usersSecret instead of console.usersSecret.
tenants: []

cluster:
  # -- This cluster's name. Of several clusters that share a lease store, one is active. A change replaces the workloads' pods.
  name: default

guard:
  # -- Whether workloads are guarded by default; `guard: {enabled: false}` opts out (docs/guard/guard.md). Recommended. A change
  #    replaces the pods of those workloads.
  default: false
  # -- Whether an exclusive disk leaves a lost node as soon as the lease has expired, instead of after six minutes (docs/guard/volumes.md). false also
  #    withholds the rights for that.
  moveVolumes: true
  # -- Further CSI drivers that cut a node off from a volume when they detach it. The common cloud disks need not be listed.
  fencingDrivers: []
  # -- The CPU architectures to which guarded pods are confined. Empty: image.architectures, or else those that the image was built for.
  architectures: []
  # -- The registries from which the controllers may read the entry point of a guarded container without a command, such as docker.io.
  registries: []
  # -- A Secret of type kubernetes.io/dockerconfigjson with their credentials.
  registrySecret: ""
  # -- A Secret whose ca.crt is their CA.
  registryCASecret: ""
  # -- Registry mirrors, each as docker.io=mirror.example.com/hub.
  registryMirrors: []
  # -- The registries and mirrors that may be reached without TLS.
  plainHttpRegistries: []
  # -- The admission policies that confine each agent to its own workload's pods, and its tokens to those pods. They belong to the whole
  #    cluster, as those of `fencing`.
  admissionPolicy: true
  # -- Whether to install a cluster-wide FlowSchema that gives Lease renewals their own priority level.
  flowSchema: true
  label:
    # -- Whether the pod label highlander.plexobject.io/guard: "true" guards a workload (docs/guard/label.md). Pods without it never reach the
    #    webhooks, which also validate the custom resources. Needs Kubernetes 1.30; left out on older ones.
    enabled: true
    # -- The controllers' port that the API server must reach. The firewall of a private GKE cluster allows 10250.
    port: 9443
    # -- Whether cert-manager issues the webhooks' certificate. Otherwise each controller generates its own.
    certManager: false

# -- The lease store: redis, db, raft or lease. Empty: redis if redis.addr or redis.uri is set, db if a database is set, and otherwise
#    lease, which needs no external server.
storageType: ""

redis:
  # -- host:port
  addr: ""
  # -- A URI such as rediss://… or redis-sentinel://…; overrides addr. The chart stores it in a Secret.
  uri: ""
  username: ""
  # -- The chart stores it in a Secret. Prefer existingSecret.
  password: ""
  db: 0
  # -- A Secret that has the password, in the release's namespace.
  existingSecret: ""
  existingSecretKey: redis-password
  # -- For a redis-sentinel:// uri whose sentinels ask for credentials.
  sentinelUsername: ""
  # -- The chart stores it in a Secret. Prefer existingSecretSentinelKey.
  sentinelPassword: ""
  # -- The key of existingSecret that has the sentinels' password; may be the same as existingSecretKey.
  existingSecretSentinelKey: ""
  # -- For a rediss:// uri: a Secret whose ca.crt is trusted instead of the public CAs.
  tlsSecret: ""
  # -- Whether tls.crt and tls.key of that Secret are used as a client certificate.
  tlsClientCertificate: false
  # -- How many replicas must acknowledge each write (WAIT).
  replicas: 0

# -- postgres://user:password@host:5432/name?sslmode=require. The chart stores it in a Secret. Prefer database.existingSecret.
databaseURL: ""
database:
  # -- A Secret that has the whole URL, in the release's namespace.
  existingSecret: ""
  existingSecretKey: databaseURL

raft:
  port: 7070
  persistence:
    # -- Whether each pod keeps its Raft log on a persistent volume instead of in memory, so that it survives the loss of all pods.
    enabled: false
    size: 1Gi
    storageClassName: ""
  tls:
    # -- A Secret with ca.crt, tls.crt and tls.key. Empty: the chart generates one, and keeps it across upgrades.
    existingSecret: ""
    # -- Whether cert-manager issues and renews the certificates instead.
    certManager: false
    # -- The cluster's DNS domain, for the names in the certificates.
    clusterDomain: cluster.local

leader:
  # -- The TTL of the leader's lease, which a failover waits for: seconds or a duration. Empty: 15, or 5 with raft.
  lockTTL: ""
  # -- How often the leader renews its lease. Empty: 5, and at most a third of lockTTL.
  renewInterval: ""

log:
  level: info
  format: json

notifications:
  # -- The receivers of notifications (docs/controller/notifications.md), such as {name: ops, format: slack}.
  receivers: []
  # -- A Secret with each receiver's URL or mail password under the receiver's name.
  existingSecret: ""
  # -- The console's address in links.
  consoleUrl: ""
  # -- How long a workload may be unhealthy before that is reported. Empty: 5m.
  unhealthyAfter: ""

# -- The workloads: processes, cronJobs, services, persistentSets (docs/controller/workloads.md). Changes apply without a restart.
workloads: {}
# -- A ConfigMap with a complete config.yaml, in the release's namespace. It replaces the file generated from these values. The values
#    for secrets still apply, and `tenant` and `namespace` must match the file, because the controllers' RBAC rules use them.
existingConfigMap: ""

console:
  port: 8080
  # -- The listen address. With 127.0.0.1 the console needs no token, but only `kubectl port-forward` reaches it, and Prometheus does not.
  bind: 0.0.0.0
  # -- A Secret with the token files `read` (read-only access) and `operate` (full access). Empty: the chart generates both tokens, and
  #    keeps them across upgrades.
  existingSecret: ""
  # -- With `tenants` and without existingSecret, each tenant has its own tokens, in the Secret NAME-TENANT-console. This is whether
  #    those of the Secret NAME-console open every tenant's console too.
  commonTokens: true
  # -- A Secret whose key `users` is the file of named users, with `NAME ROLE TOKEN [JOB…]` on each line. With `tenants`, it applies to
  #    each tenant that has no usersSecret of its own.
  usersSecret: ""
  # -- Whether /metrics is served without authentication.
  openMetrics: false
  tls:
    # -- A Secret with tls.crt and tls.key. Empty: plain HTTP, which sends tokens unencrypted.
    existingSecret: ""
    # -- Whether clients may authenticate by a certificate that the ca.crt of that Secret has signed (mTLS).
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
  # -- The namespaces in which the controllers may write, besides those of the tenants. Empty: all. They may always read in all.
  namespaces: []
  # -- Whether they may get ConfigMaps where they may write, which `restartOnChange` needs.
  readConfigMaps: false
  # -- Whether they may delete Secrets and request tokens where they may write, by which guards outlast a change of the signing key (docs/security.md).
  guardTokens: true
  # -- Whether Kubernetes' roles view, edit and admin cover the four kinds of workload, and may read their records (docs/security.md).
  aggregate: true
  # -- Whether `helm uninstall` leaves the account and its right to write the status of workloads. The stopping controllers need both to
  #    show that no job is scheduled any more (docs/operations.md#remove).
  keepStatusRole: true
crds:
  # -- Whether the controllers may update their CRDs. Helm installs the chart's crds folder but never upgrades it, so with false each
  #    upgrade needs `kubectl apply --server-side -f` of that folder.
  keepCurrent: true
fencing:
  # -- Whether to install the admission policies that reject a deposed leader's writes (docs/libraries/fencing.md). They are cluster-wide;
  #    a second release installs copies under names of its own. Needs Kubernetes 1.30; left out on older versions.
  enabled: true

podDisruptionBudget:
  enabled: true
networkPolicy:
  # -- Whether to create a NetworkPolicy. It opens the console and witness ports to all, and the Raft port only to the tenant's controllers.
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
  # No CPU limit: throttling delays lease renewals and Raft heartbeats, which can cause a failover.
  requests:
    cpu: 100m
    memory: 320Mi
  limits:
    memory: 512Mi
# -- Whether the cluster assigns the pods' user and groups, instead of 65532. OpenShift is detected, except by `helm template`.
arbitraryUser: false
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
# -- Empty: the controllers prefer different nodes and zones.
affinity: {}
priorityClassName: ""
# -- Whether controllers that serve the label get a PriorityClass of their own if priorityClassName is empty. It preempts no pod.
createPriorityClass: true
terminationGracePeriodSeconds: 30
# -- More environment variables, as in a container's env.
extraEnv: []
