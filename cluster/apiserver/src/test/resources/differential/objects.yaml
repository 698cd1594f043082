# Valid objects of every kind, created in this order. Those with an id are mutated; the others are only there to be referred to.
# "status" is written after the creation. "values" are tried one by one at a JSON pointer, besides the random mutations.
- object: {apiVersion: v1, kind: Namespace, metadata: {name: plain}}
- object: {apiVersion: v1, kind: Namespace, metadata: {name: limited}}
- object: {apiVersion: v1, kind: Namespace, metadata: {name: baseline, labels: {pod-security.kubernetes.io/enforce: baseline, pod-security.kubernetes.io/warn: restricted, pod-security.kubernetes.io/warn-version: v1.18}}}
- object: {apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: plain}, automountServiceAccountToken: false}
- object: {apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: baseline}, automountServiceAccountToken: false}
- id: namespace
  object: {apiVersion: v1, kind: Namespace, metadata: {name: restricted, labels: {pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/enforce-version: latest}}, spec: {finalizers: [example.com/a]}}
  values:
    /metadata/labels/pod-security.kubernetes.io~1enforce-version: [v1.0, v1.99, v1.01, v2.0, "1.30"]
- object: {apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: restricted}, automountServiceAccountToken: false}
- id: serviceaccount
  object: {apiVersion: v1, kind: ServiceAccount, metadata: {name: a, namespace: plain}, secrets: [{name: a}], imagePullSecrets: [{name: a}]}
- id: configmap
  object:
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: a
      namespace: plain
      labels: {app: a}
      annotations: {example.com/note: a}
      finalizers: [example.com/a]
      ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: a, uid: u, controller: true}]
    data: {a: b}
    binaryData: {b: YQ==}
- id: secret
  object: {apiVersion: v1, kind: Secret, metadata: {name: a, namespace: plain}, type: kubernetes.io/tls, data: {tls.crt: YQ==, tls.key: YQ==}, immutable: true}
- id: secret-docker
  object: {apiVersion: v1, kind: Secret, metadata: {name: b, namespace: plain}, type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: "{}"}}
- id: priorityclass
  object: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 10, preemptionPolicy: Never}
- id: runtimeclass
  object:
    apiVersion: node.k8s.io/v1
    kind: RuntimeClass
    metadata: {name: sandbox}
    handler: runsc
    overhead: {podFixed: {cpu: 100m}}
    scheduling: {nodeSelector: {sandbox: "yes"}, tolerations: [{key: sandbox, operator: Exists}]}
- id: pod
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: a, namespace: plain, annotations: {controller.kubernetes.io/pod-deletion-cost: "1"}}
    spec:
      activeDeadlineSeconds: 100
      runtimeClassName: sandbox
      priorityClassName: high
      hostname: a
      hostAliases: [{ip: 10.0.0.1, hostnames: [a.example.com]}]
      dnsPolicy: None
      dnsConfig: {nameservers: [10.0.0.1], searches: [example.com], options: [{name: ndots, value: "2"}]}
      readinessGates: [{conditionType: example.com/ready}]
      imagePullSecrets: [{name: a}]
      os: {name: linux}
      securityContext:
        runAsUser: 1
        fsGroup: 1
        fsGroupChangePolicy: Always
        supplementalGroups: [1]
        sysctls: [{name: net.ipv4.tcp_syncookies, value: "1"}]
        seccompProfile: {type: Localhost, localhostProfile: a}
        appArmorProfile: {type: Localhost, localhostProfile: a}
      volumes: [{name: v, emptyDir: {sizeLimit: 1Gi}}, {name: block, persistentVolumeClaim: {claimName: a}}]
      initContainers:
      - {name: init, image: i}
      - {name: sidecar, image: i, restartPolicy: Always, startupProbe: {grpc: {port: 80}}}
      containers:
      - name: c
        image: i:1
        ports: [{name: http, containerPort: 80, hostPort: 80}]
        env:
        - {name: A, value: a}
        - {name: B, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: C, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1m}}}
        - {name: D, valueFrom: {secretKeyRef: {name: a, key: a}}}
        envFrom: [{prefix: A, configMapRef: {name: a}}]
        resources: {requests: {cpu: 1, memory: 1Gi}, limits: {cpu: 2, example.com/gpu: 1, hugepages-2Mi: 4Mi}}
        volumeMounts: [{name: v, mountPath: /v, subPath: a, readOnly: true, recursiveReadOnly: Enabled}]
        volumeDevices: [{name: block, devicePath: /dev/a}]
        livenessProbe: {httpGet: {port: http, httpHeaders: [{name: A, value: a}]}}
        readinessProbe: {tcpSocket: {port: 80}}
        lifecycle: {postStart: {exec: {command: [a]}}, preStop: {sleep: {seconds: 5}}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {add: [NET_ADMIN]}}
  status:
    phase: Running
    podIP: 10.0.0.1
    podIPs: [{ip: 10.0.0.1}]
    hostIP: 10.0.0.2
    hostIPs: [{ip: 10.0.0.2}]
    conditions: [{type: Ready, status: "True"}]
    containerStatuses: [{name: c, image: i, imageID: i, ready: true, restartCount: 0, state: {running: {}}}]
  values:
    /spec/securityContext/sysctls/0/name: [foo-, bar.., kernel/shm_rmid_forced, safe-and-unsafe, _a]
    /spec/hostNetwork: [true]
    /spec/os/name: [windows]
    /spec/containers/0/env/0/name: [1a, a=b, a b]
    /metadata/annotations:
    - {kubernetes.io/config.mirror: a}
    - {container.apparmor.security.beta.kubernetes.io/absent: runtime/default}
    - {container.apparmor.security.beta.kubernetes.io/c: other}
    - {seccomp.security.alpha.kubernetes.io/pod: other}
- id: pod-scheduling
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: b, namespace: plain, labels: {app: a, tier: b}}
    spec:
      containers: [{name: c, image: i}]
      securityContext: {windowsOptions: {runAsUserName: a}}
      schedulingGates: [{name: example.com/a}]
      nodeSelector: {a: b}
      tolerations: [{key: a, operator: Equal, value: b, effect: NoExecute, tolerationSeconds: 5}]
      topologySpreadConstraints:
      - {maxSkew: 1, minDomains: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {app: a}}, matchLabelKeys: [tier]}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{matchExpressions: [{key: a, operator: In, values: [b]}], matchFields: [{key: metadata.name, operator: In, values: [a]}]}]
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: a, operator: Gt, values: ["1"]}]}}]
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, namespaces: [a], labelSelector: {matchLabels: {app: a}}, matchLabelKeys: [tier]}]
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: zone, labelSelector: {matchExpressions: [{key: a, operator: Exists}]}}}]
- id: pod-restricted
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: a, namespace: restricted}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}, seLinuxOptions: {type: container_t}}
      volumes: [{name: v}]
      containers: [{name: c, image: i, ports: [{containerPort: 80}], securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]
  values:
    /spec/containers/0/securityContext:
    - {privileged: true}
    - {runAsUser: 0, runAsNonRoot: false, capabilities: {add: [SYS_ADMIN, CHOWN]}, seccompProfile: {type: Unconfined}, appArmorProfile: {type: Unconfined}}
    /spec/securityContext: [{}, {sysctls: [{name: kernel.msgmax, value: "1"}], seLinuxOptions: {type: a, user: a, role: a}}]
    /spec/volumes: [[{name: a, hostPath: {path: /a}}, {name: b, nfs: {server: a, path: /a}}]]
    /spec/hostPID: [true]
    /spec/containers/0/ports/0/hostPort: [80]
- id: pod-baseline
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: a, namespace: baseline}
    spec: {volumes: [{name: v}], containers: [{name: c, image: i, securityContext: {capabilities: {add: [CHOWN]}}}, {name: d, image: i}]}
  values:
    /spec/volumes: [[{name: a, hostPath: {path: /a}}]]
    /spec/containers/0/securityContext: [{capabilities: {add: [SYS_ADMIN]}, seccompProfile: {type: Unconfined}}]
- id: podtemplate
  object:
    apiVersion: v1
    kind: PodTemplate
    metadata: {name: a, namespace: plain}
    template:
      spec:
        containers: [{name: c, image: i}]
        volumes:
        - {name: a, hostPath: {path: /a, type: Directory}}
        - {name: b, secret: {secretName: a, items: [{key: a, path: a, mode: 256}]}}
        - {name: c, configMap: {name: a}}
        - {name: d, downwardAPI: {items: [{path: a, fieldRef: {fieldPath: metadata.labels}}, {path: b, resourceFieldRef: {containerName: c, resource: limits.memory, divisor: 1Mi}}]}}
        - {name: e, projected: {sources: [{secret: {name: a, items: [{key: a, path: a}]}}, {configMap: {name: a, items: [{key: a, path: b}]}}, {serviceAccountToken: {path: t}}]}}
        - {name: f, nfs: {server: a, path: /a}}
        - {name: g, csi: {driver: example.com, nodePublishSecretRef: {name: a}}}
        - {name: h, ephemeral: {volumeClaimTemplate: {metadata: {labels: {a: b}}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}}
        - {name: i, iscsi: {targetPortal: a, iqn: "iqn.2001-04.com.example:a", lun: 0}}
        - {name: j, fc: {targetWWNs: [a], lun: 0}}
        - {name: k, gitRepo: {repository: a, directory: a}}
- id: replicationcontroller
  object:
    apiVersion: v1
    kind: ReplicationController
    metadata: {name: a, namespace: plain}
    spec: {selector: {app: a}, template: &template {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: i}]}}}
  status: {replicas: 2, readyReplicas: 1, availableReplicas: 1}
- id: deployment
  object:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: a, namespace: baseline, labels: {app: a}}
    spec: {selector: &selector {matchLabels: {app: a}}, template: *template, strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}
  status: {replicas: 2, readyReplicas: 1, availableReplicas: 1, collisionCount: 1}
- id: replicaset
  object: {apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: a, namespace: plain}, spec: {selector: *selector, template: *template}}
  status: {replicas: 2, readyReplicas: 1}
- id: daemonset
  object:
    apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: a, namespace: plain}
    spec: {selector: *selector, template: *template, updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 10%}}}
  status: {numberReady: 1, collisionCount: 1}
- id: statefulset
  object:
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: a, namespace: plain}
    spec:
      serviceName: a
      selector: *selector
      template: *template
      podManagementPolicy: Parallel
      ordinals: {start: 1}
      updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1}}
      persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
      volumeClaimTemplates: [{metadata: {name: a}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
  status: {replicas: 2, readyReplicas: 1, collisionCount: 1}
- id: controllerrevision
  object: {apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: a, namespace: plain}, revision: 1, data: {a: b}}
- id: job
  object:
    apiVersion: batch/v1
    kind: Job
    metadata: {name: a, namespace: plain}
    spec: {suspend: true, template: &once {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}
- id: job-indexed
  object:
    apiVersion: batch/v1
    kind: Job
    metadata: {name: b, namespace: plain, labels: {app: a}}
    spec:
      template: *once
      completionMode: Indexed
      completions: 3
      parallelism: 3
      backoffLimitPerIndex: 1
      maxFailedIndexes: 1
      managedBy: example.com/a
      podReplacementPolicy: Failed
      successPolicy: {rules: [{succeededIndexes: 0-1, succeededCount: 1}]}
      podFailurePolicy:
        rules:
        - {action: FailIndex, onExitCodes: {containerName: c, operator: In, values: [1, 2]}}
        - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: "True"}]}
  status: {active: 1, startTime: "2025-01-01T00:00:00Z"}
- id: cronjob
  object:
    apiVersion: batch/v1
    kind: CronJob
    metadata: {name: a, namespace: plain}
    spec: {schedule: 0 0 * * *, timeZone: Europe/Berlin, concurrencyPolicy: Forbid, jobTemplate: {spec: {template: *once}}}
  values:
    /spec/timeZone: [EST, MST, HST, UTC, ROC, Local, SystemV/EST5, PST, "+01:00"]
    /spec/schedule: ["@hourly", "@every 1h", "* * * *", "60 * * * *", "*/0 * * * *", "0 0 ? * MON-FRI", "0 0 * * 7", "0 0 31 2 *", "5-1 * * * *", "0 0 L * *", "1/5 * * * *"]
- id: service
  object:
    apiVersion: v1
    kind: Service
    metadata: {name: a, namespace: plain}
    spec: {clusterIP: 10.96.0.10, selector: {app: a}, ports: [{name: a, port: 80, targetPort: http, appProtocol: http}, {name: b, port: 81, protocol: UDP}], ipFamilies: [IPv4], ipFamilyPolicy: SingleStack}
  values:
    /spec/clusterIP: [192.0.2.5, 10.96.0.0, 10.96.255.255, "fd00::1", None]
    /spec/type: [NodePort, LoadBalancer, ExternalName]
    /spec/ipFamilyPolicy: [PreferDualStack, RequireDualStack]
    /spec/ipFamilies: [[IPv6], [IPv4, IPv6], [IPv4, IPv4]]
- id: service-balancer
  object:
    apiVersion: v1
    kind: Service
    metadata: {name: b, namespace: plain}
    spec:
      type: LoadBalancer
      clusterIP: 10.96.0.11
      ports: [{port: 80, nodePort: 30010}]
      externalTrafficPolicy: Local
      healthCheckNodePort: 30011
      externalIPs: [192.0.2.1]
      loadBalancerClass: example.com/a
      loadBalancerSourceRanges: [10.0.0.0/8]
      sessionAffinity: ClientIP
      sessionAffinityConfig: {clientIP: {timeoutSeconds: 10}}
      trafficDistribution: PreferClose
  status: {loadBalancer: {ingress: [{ip: 192.0.2.1, ipMode: VIP}, {hostname: a.example.com}]}}
  values:
    /spec/type: [NodePort, ClusterIP]
    /spec/healthCheckNodePort: [0, 30010]
- id: service-headless
  object: {apiVersion: v1, kind: Service, metadata: {name: c, namespace: plain}, spec: {clusterIP: None}}
- id: service-name
  object: {apiVersion: v1, kind: Service, metadata: {name: d, namespace: plain}, spec: {type: ExternalName, externalName: example.com}}
- id: endpoints
  object: {apiVersion: v1, kind: Endpoints, metadata: {name: a, namespace: plain}, subsets: [{addresses: [{ip: 10.0.0.1, hostname: a}], ports: [{name: a, port: 80}]}]}
- id: endpointslice
  object:
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata: {name: a, namespace: plain}
    addressType: IPv4
    endpoints: [{addresses: [10.0.0.1], hostname: a, zone: a, conditions: {ready: true}, hints: {forZones: [{name: a}]}}]
    ports: [{name: a, port: 80}]
- id: ingressclass
  object:
    apiVersion: networking.k8s.io/v1
    kind: IngressClass
    metadata: {name: a, annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}
    spec: {controller: example.com/a, parameters: {apiGroup: example.com, kind: A, name: a, scope: Namespace, namespace: a}}
- id: ingress
  object:
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata: {name: a, namespace: plain}
    spec:
      defaultBackend: {resource: {apiGroup: example.com, kind: A, name: a}}
      tls: [{hosts: [a.example.com], secretName: a}]
      rules: [{host: "*.example.com", http: {paths: [{path: /a, pathType: Prefix, backend: {service: {name: a, port: {number: 80}}}}]}}]
  status: {loadBalancer: {ingress: [{ip: 192.0.2.1, hostname: a.example.com}]}}
  values:
    /spec/rules/0/http/paths/0/path: [/a//b, /a/../b, /a%2fb, /a/.]
- id: networkpolicy
  object:
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: a, namespace: plain}
    spec:
      podSelector: *selector
      ingress: [{ports: [{port: 80, endPort: 90}], from: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}]}]
      egress: [{to: [{namespaceSelector: {}}]}]
- id: node
  object:
    apiVersion: v1
    kind: Node
    metadata: {name: a}
    spec: {podCIDR: 10.1.0.0/24, podCIDRs: [10.1.0.0/24], providerID: a, taints: [{key: a, value: b, effect: NoSchedule}]}
  status: {capacity: {cpu: 1, pods: 10}, addresses: [{type: InternalIP, address: 10.0.0.1}]}
- id: storageclass
  object:
    apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: {name: a, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
    provisioner: example.com/a
    parameters: {a: b}
    volumeBindingMode: WaitForFirstConsumer
    allowVolumeExpansion: true
    allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a]}]}]
- id: persistentvolume
  object:
    apiVersion: v1
    kind: PersistentVolume
    metadata: {name: a}
    spec:
      accessModes: [ReadWriteOnce]
      capacity: {storage: 1Gi}
      local: {path: /a}
      nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}}
- id: persistentvolume-csi
  object:
    apiVersion: v1
    kind: PersistentVolume
    metadata: {name: b}
    spec: {accessModes: [ReadWriteOncePod], capacity: {storage: 1Gi}, volumeMode: Block, csi: {driver: example.com, volumeHandle: a, controllerPublishSecretRef: {name: a, namespace: a}}}
- id: persistentvolumeclaim
  object:
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: a, namespace: plain}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}, selector: *selector, dataSource: {kind: PersistentVolumeClaim, name: b}}
  status: {phase: Bound, capacity: {storage: 2Gi}, accessModes: [ReadWriteOnce]}
  values:
    /spec/resources/requests/storage: [1Gi, 3Gi]
- id: persistentvolumeclaim-fixed
  object:
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: b, namespace: plain}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}, storageClassName: b, dataSourceRef: {apiGroup: example.com, kind: A, name: a}}
  status: {phase: Bound}
  values:
    /spec/resources/requests/storage: [3Gi]
- id: csidriver
  object: {apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: example.com}, spec: {volumeLifecycleModes: [Ephemeral], tokenRequests: [{audience: a, expirationSeconds: 600}]}}
- id: csinode
  object: {apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: a}, spec: {drivers: [{name: example.com, nodeID: a, topologyKeys: [example.com/zone], allocatable: {count: 1}}]}}
- id: csistoragecapacity
  object: {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: a, namespace: plain}, storageClassName: a, capacity: 1Gi, nodeTopology: *selector}
- id: volumeattachment
  object: {apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: a}, spec: {attacher: example.com, nodeName: a, source: {persistentVolumeName: a}}}
- id: limitrange
  object:
    apiVersion: v1
    kind: LimitRange
    metadata: {name: a, namespace: limited}
    spec:
      limits:
      - {type: Container, min: {cpu: 1}, max: {cpu: 4}, default: {cpu: 3}, defaultRequest: {cpu: 2}, maxLimitRequestRatio: {cpu: 2}}
      - {type: PersistentVolumeClaim, max: {storage: 1Gi}}
- id: resourcequota
  object:
    apiVersion: v1
    kind: ResourceQuota
    metadata: {name: a, namespace: limited}
    spec: {hard: {pods: 1, requests.cpu: 1}, scopes: [Terminating], scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [a]}]}}
  status: {hard: {pods: 1}, used: {pods: 0}}
- id: poddisruptionbudget
  object: {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: a, namespace: plain}, spec: {minAvailable: 1, selector: *selector}}
  status: {currentHealthy: 1, conditions: [{type: DisruptionAllowed, status: "True", reason: A, message: a, lastTransitionTime: "2025-01-01T00:00:00Z"}]}
- id: autoscaler
  object:
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: a, namespace: plain}
    spec:
      scaleTargetRef: &target {apiVersion: apps/v1, kind: Deployment, name: a}
      maxReplicas: 3
      behavior: {scaleUp: {stabilizationWindowSeconds: 1, selectPolicy: Min, policies: [{type: Pods, value: 1, periodSeconds: 1}]}}
      metrics:
      - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}
      - {type: ContainerResource, containerResource: {name: cpu, container: c, target: {type: AverageValue, averageValue: 1}}}
      - {type: Pods, pods: {metric: {name: a}, target: {type: AverageValue, averageValue: 1}}}
      - {type: Object, object: {describedObject: *target, metric: {name: a}, target: {type: Value, value: 1}}}
      - {type: External, external: {metric: {name: a}, target: {type: Value, value: 1}}}
- id: autoscaler-v1
  object: {apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, metadata: {name: b, namespace: plain}, spec: {scaleTargetRef: *target, maxReplicas: 3, targetCPUUtilizationPercentage: 50}}
- id: lease
  object: {apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: a, namespace: plain}, spec: {holderIdentity: a, leaseDurationSeconds: 1, renewTime: "2025-01-01T00:00:00.000000Z"}}
  values:
    /spec/renewTime: ["2025-01-01T00:00:00Z", "2025-01-01T00:00:00.000Z", "2025-01-01T00:00:00.000000000Z", "2025-01-01T00:00:00.000000+01:00"]
- id: event
  object: {apiVersion: v1, kind: Event, metadata: {name: a, namespace: plain}, involvedObject: {kind: Pod, name: a, namespace: plain}, reason: A, type: Normal}
- id: event-new
  object:
    apiVersion: events.k8s.io/v1
    kind: Event
    metadata: {name: b, namespace: plain}
    regarding: {kind: Pod, name: a, namespace: plain}
    eventTime: "2025-01-01T00:00:00.000000Z"
    series: {count: 2, lastObservedTime: "2025-01-01T00:00:00.000000Z"}
    reportingController: example.com/a
    reportingInstance: a
    action: A
    reason: A
    type: Normal
- id: role
  object: {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: a, namespace: plain}, rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]}
- id: clusterrole
  object: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: a}, rules: [{nonResourceURLs: [/a], verbs: [get]}], aggregationRule: {clusterRoleSelectors: [*selector]}}
- id: rolebinding
  object: {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: a, namespace: plain}, roleRef: {kind: Role, name: a}, subjects: [{kind: User, name: a}]}
- id: clusterrolebinding
  object: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: a}, roleRef: {kind: ClusterRole, name: a}, subjects: [{kind: ServiceAccount, name: a, namespace: a}]}
- id: signingrequest
  object: {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: a}, spec: {signerName: example.com/a, usages: [client auth], request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlITE1IUUNBUUF3RWpFUU1BNEdBMVVFQXd3SGMyOXRaVzl1WlRCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OQpBd0VIQTBJQUJIaTgyWkIrSm1SRDdIRFluYXZmcUtwUDJYM24xdTNtZ2hwTW9SYm1yODN1blBWNmhoeU1paExmClUrajBWQWg4NVUxR2dTSzVmL2lkMElNTHYzdkVCOHFnQURBS0JnZ3Foa2pPUFFRREFnTkhBREJFQWlCdTZzS2cKNUJvc2NFVCt6Nk1jaXhxeExJV0NXaEYvTTdOaW53M0Fqa1J2U1FJZ2ZNZ1F4dmVISFRPTzJ2dFdKWGJZRGFjNQpyRkNCaU5mUEQ5WlJFM2l4L3lvPQotLS0tLUVORCBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0K}}
- id: prioritylevel
  object:
    apiVersion: flowcontrol.apiserver.k8s.io/v1
    kind: PriorityLevelConfiguration
    metadata: {name: a}
    spec: {type: Limited, limited: {borrowingLimitPercent: 1, limitResponse: {type: Queue, queuing: {queues: 8, handSize: 2, queueLengthLimit: 5}}}}
- id: flowschema
  object:
    apiVersion: flowcontrol.apiserver.k8s.io/v1
    kind: FlowSchema
    metadata: {name: a}
    spec:
      priorityLevelConfiguration: {name: a}
      distinguisherMethod: {type: ByUser}
      rules:
      - subjects: [{kind: User, user: {name: a}}, {kind: Group, group: {name: a}}, {kind: ServiceAccount, serviceAccount: {name: a, namespace: a}}]
        resourceRules: [{verbs: [get], apiGroups: [a], resources: [a], namespaces: [a]}]
        nonResourceRules: [{verbs: [get], nonResourceURLs: [/a]}]
- id: validatingwebhook
  object:
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata: {name: a}
    webhooks:
    - name: a.example.com
      admissionReviewVersions: [v1]
      sideEffects: None
      clientConfig: {url: "https://127.0.0.1:1/a"}
      matchConditions: [{name: a, expression: "true"}]
      rules: [&rule {operations: [CREATE], apiGroups: [example.org], apiVersions: [v1], resources: [things], scope: Cluster}]
  values:
    /webhooks/0/clientConfig/url: ["https://a//b", "https://", "https://u@a", "https://a?b", "https://a#b", "http://a"]
    /webhooks/0/rules/0/resources: [["*", a], ["*", a/b], ["*/*", a], ["a/*", a/b], ["*/b", a/b]]
- id: mutatingwebhook
  object:
    apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingWebhookConfiguration
    metadata: {name: a}
    webhooks: [{name: a.example.com, admissionReviewVersions: [v1], sideEffects: None, reinvocationPolicy: IfNeeded, clientConfig: {service: {name: a, namespace: a, path: /a}}, rules: [*rule]}]
- id: admissionpolicy
  object:
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicy
    metadata: {name: a}
    spec:
      paramKind: {apiVersion: v1, kind: ConfigMap}
      matchConstraints: {resourceRules: [*rule]}
      variables: [{name: a, expression: "1"}]
      validations: [{expression: "true", message: a, reason: Invalid}]
      auditAnnotations: [{key: a, valueExpression: "'a'"}]
- id: admissionpolicybinding
  object:
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingAdmissionPolicyBinding
    metadata: {name: a}
    spec: {policyName: b, validationActions: [Deny], paramRef: {name: a, parameterNotFoundAction: Deny}, matchResources: {excludeResourceRules: [*rule]}}
- id: crd
  object:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: widgets.example.com}
    spec:
      group: example.com
      scope: Namespaced
      names: {kind: Widget, plural: widgets, shortNames: [w], categories: [all]}
      versions:
      - name: v1
        served: true
        storage: true
        subresources: {status: {}, scale: {specReplicasPath: .spec.count, statusReplicasPath: .status.count}}
        additionalPrinterColumns: [{name: A, type: integer, jsonPath: .spec.count}]
        schema:
          openAPIV3Schema:
            type: object
            properties:
              spec:
                type: object
                x-kubernetes-validations: [{rule: "true", message: a}]
                properties:
                  count: {type: integer, minimum: 0, default: 1}
                  namespace: {type: string, maxLength: 63, pattern: "^[a-z]*$"}
                  text: {type: string}
                  texts: {type: array, items: {type: string}, x-kubernetes-list-type: set}
                  few: {type: array, maxItems: 100, items: {type: string, maxLength: 100}}
                  labels: {type: object, additionalProperties: {type: string}}
                  port: {x-kubernetes-int-or-string: true, anyOf: [{type: integer}, {type: string}]}
                  ports:
                    type: array
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys: [name]
                    items: {type: object, required: [name], properties: {name: {type: string}}}
  values:
    /spec/versions/0/selectableFields: [[{jsonPath: .spec.count}], [{jsonPath: .spec.texts}], [{jsonPath: .spec.labels.a}]]
    /spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/namespace/pattern:
      ["^{{.*}}$", "(?i)a", "\\pL", "[[:alpha:]]", "(?P<a_b>a)", "(?<a>a)", "a{1001}", "(a{100}){100}", "(a{10}){100}", "\\Qa(\\E", "(?=a)", "a**", "\\z", "[^]a]", "(?U)a+"]
    /spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/ports/items/x-kubernetes-validations:
    - [{rule: "self.name != 'a'"}]
    - [{rule: "self.name == oldSelf.name"}]
    - [{rule: "self.name.matches('^a+$')"}]
    - [{rule: "has(self.name) && self.name.startsWith('a') && self.name.size() < 10"}]
    /spec/versions/0/schema/openAPIV3Schema/properties/spec/x-kubernetes-validations/0/messageExpression:
      ["'a' + self.namespace", "'a' + string(self.count)", "'%d'.format([self.count])", "self.text + self.text", "self.texts.join(',')"]
    /spec/versions/0/schema/openAPIV3Schema/properties/spec/x-kubernetes-validations/0/rule:
    - has(self.namespace) && self.__namespace__ == 'a'
    - "!format.dns1123Label().validate(self.namespace).hasValue()"
    - "!format.named('uuid').value().validate(self.text).hasValue()"
    - self.texts.all(a, a != '')
    - self.texts.all(a, a.contains('b'))
    - self.texts.all(a, self.texts.exists_one(b, a == b))
    - self.few.all(a, self.few.exists_one(b, a == b))
    - self.few.all(a, self.few.all(b, self.few.all(c, a + b != c)))
    - self.few.all(a, a in self.texts)
    - self.few.map(a, a + 'b').all(a, a.size() > 1)
    - self.few.filter(a, a != '').all(a, a.matches('^a'))
    - self.few.join(',').contains(self.text)
    - self.few.isSorted() && self.few.indexOf('a') < 1
    - self.texts.isSorted()
    - self.labels.all(k, k.matches('^[a-z]+$'))
    - self.labels.all(k, self.labels[k].matches('^[a-z]+$'))
    - self.labels.all(k, self.labels[k] in ['a', 'b'])
    - self.ports.all(p, self.ports.exists_one(q, p.name == q.name))
    - self.ports.exists(p, p.name == 'a')
    - self.text.split(',').all(a, a.size() < 3)
    - self.namespace.split('.').all(a, a.matches('^a+$'))
    - self.text.lowerAscii() == self.text
    - self.text.replace('a', 'bb').contains(self.text)
    - self.text.matches(self.text)
    - self.text.find('[0-9]+') == '1'
    - isURL(self.text) && url(self.text).getHost() == 'a'
    - url(self.text).getHost() == url(self.namespace).getHost()
    - isQuantity(self.text) && quantity(self.text) == quantity('1')
    - cidr(self.text).containsIP(self.namespace)
    - sets.contains(self.texts, self.few)
    - "type(self.port) == string ? self.port.matches('^a') : self.port > 0"
    - self == oldSelf
    - self.?text.orValue('a') == self.?namespace.orValue('b')
    - self.?text == oldSelf.?text
    - string(self.count) == self.text
    - string(self.count).matches('^1')
    - duration(self.text) > duration('1s')
    - self.few.all(a, a == self.text)
- object:
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: gadgets.example.com}
    spec:
      group: example.com
      scope: Namespaced
      names: {kind: Gadget, plural: gadgets}
      versions:
      - name: v1
        served: true
        storage: true
        schema:
          openAPIV3Schema:
            type: object
            properties:
              spec:
                type: object
                x-kubernetes-validations:
                - rule: "!has(self.namespace) || !format.dns1123Label().validate(self.__namespace__).hasValue()"
                properties:
                  namespace: {type: string, maxLength: 100}
                  small: {type: integer, format: int32, multipleOf: 2}
                  ratio: {type: number, maximum: 1, exclusiveMaximum: true}
                  choice: {type: string, enum: [a, b], default: a}
                  optional: {type: string, nullable: true}
                  texts: {type: array, maxItems: 2, items: {type: string, minLength: 1}, x-kubernetes-list-type: set}
                  embedded: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
                  uri: {type: string, format: uri}
                  email: {type: string, format: email}
                  hostname: {type: string, format: hostname}
                  ipv4: {type: string, format: ipv4}
                  ipv6: {type: string, format: ipv6}
                  cidr: {type: string, format: cidr}
                  mac: {type: string, format: mac}
                  uuid: {type: string, format: uuid4}
                  byte: {type: string, format: byte}
                  date: {type: string, format: date}
                  time: {type: string, format: date-time}
                  duration: {type: string, format: duration}
                  color: {type: string, format: rgbcolor}
                  ssn: {type: string, format: ssn}
                  card: {type: string, format: creditcard}
                  isbn: {type: string, format: isbn}
- id: custom
  object: {apiVersion: example.com/v1, kind: Gadget, metadata: {name: a, namespace: plain}, spec: {texts: [a], embedded: {apiVersion: v1, kind: A, metadata: {name: a}}}}
  values:
    /metadata/finalizers: [[finalizer.example.com]]
    /spec/namespace: [a, A]
    /spec/uri: ["http://a/b c", "http://a b/", "/a%zz", "/a?b=%zz", "a:b", "a/b", "*", "http://a:b/", "http://[::1]:80/", "http://a/{b}", "http://a_b/", "//a", "http://u:p@a/", "http://a#b", "file:///a"]
    /spec/email: ["a@b", "A B <a@b.c>", "a..b@c", "\"a b\"@c", "a@b (c)", "a@", "ä@ö.de", "a@b.", "<a@b>", "a@b, c@d"]
    /spec/hostname: [a-b, ab-c, a.b, a.bc, a.b1, 1.2.3.4, a.bc., ä.de, a-.bc, a--b.cd, a-]
    /spec/ipv4: [01.2.3.4, 1.2.3, "::ffff:1.2.3.4", 256.1.1.1, 1.2.3.0004]
    /spec/ipv6: ["::", "::ffff:1.2.3.4", "fe80::1%a", "00001::"]
    /spec/cidr: [010.0.0.0/8, 10.0.0.1/08, 10.0.0.0/33, "::/0"]
    /spec/mac: ["00:11:22:33:44:55", "00-11-22-33-44:55", 0011.2233.4455, "001122334455"]
    /spec/uuid: [123e4567-e89b-42d3-a456-426614174000, 123e4567e89b42d3a456426614174000, 123e4567-e89b-12d3-a456-426614174000]
    /spec/byte: ["", YQ==, YQ, "YQ==\n", "-_-_"]
    /spec/date: ["2025-02-29", "2024-02-29", "2025-1-1"]
    /spec/time: ["2025-01-01t00:00:00z", "2025-01-01T00:00:00", "2025-01-01T23:59:60Z", "2025-01-01T00:00:00+25:00", "2025-01-01T00:00:00.1234567891Z", "2025-01-01 00:00:00Z"]
    /spec/duration: ["0", "-1h", .5s, 1d, 3 weeks, P1D, 1x, "1", in 5 minutes, 1H, 1y]
    /spec/color: ["rgb(1, 2, 3)", "rgb(256,0,0)"]
    /spec/ssn: [111-11-1111, "111111111"]
    /spec/card: [4111 1111 1111 1111, "0000000000000"]
    /spec/isbn: [0-8044-2957-X, 0-8044-2957-x, 978-3-16-148410-0]
- id: apiservice
  object:
    apiVersion: apiregistration.k8s.io/v1
    kind: APIService
    metadata: {name: v1.example.net}
    spec: {group: example.net, version: v1, groupPriorityMinimum: 100, versionPriority: 10, insecureSkipTLSVerify: true, service: {name: absent, namespace: plain}}
- id: servicecidr
  object: {apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, metadata: {name: more}, spec: {cidrs: [10.97.0.0/16]}}
- id: ipaddress
  object: {apiVersion: networking.k8s.io/v1, kind: IPAddress, metadata: {name: 192.0.2.7}, spec: {parentRef: {group: example.com, resource: gates, name: g}}}
- id: volumeattributesclass
  object: {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: quick}, driverName: disk.example.com, parameters: {iops: "500"}}
- id: deviceclass
  object: {apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: card}, spec: {}}
- id: resourceclaim
  object:
    apiVersion: resource.k8s.io/v1
    kind: ResourceClaim
    metadata: {name: card, namespace: plain}
    spec: {devices: {requests: [{name: r, exactly: {deviceClassName: card}}]}}
- id: resourceclaimtemplate
  object:
    apiVersion: resource.k8s.io/v1
    kind: ResourceClaimTemplate
    metadata: {name: card, namespace: plain}
    spec: {spec: {devices: {requests: [{name: r, firstAvailable: [{name: a, deviceClassName: card}]}]}}}
- id: resourceslice
  object:
    apiVersion: resource.k8s.io/v1
    kind: ResourceSlice
    metadata: {name: cards}
    spec: {driver: card.example.com, nodeName: one, pool: {name: one, generation: 1, resourceSliceCount: 1}}
- id: pod-resources
  object:
    apiVersion: v1
    kind: Pod
    metadata: {name: own-resources, namespace: plain}
    spec:
      hostUsers: false
      resources: {limits: {cpu: "2", memory: 1Gi}, requests: {cpu: "1"}}
      resourceClaims: [{name: card, resourceClaimName: card}]
      containers:
        - name: main
          image: i
          resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]
          resources: {limits: {memory: 64Mi}, requests: {cpu: 100m}, claims: [{name: card}]}
