# Generated from the Java records in resources/; do not edit. To regenerate it, run scripts/generate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: shardconfigs.shard.io
  annotations:
    highlander.plexobject.io/release: 0.11.0
spec:
  group: shard.io
  scope: Namespaced
  names:
    kind: ShardConfig
    listKind: ShardConfigList
    plural: shardconfigs
    singular: shardconfig
    shortNames:
      - shcfg
    categories:
      - all
      - shards
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          description: Keys that are divided among workers, each with exactly one owner.
          required:
            - spec
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
              properties:
                name:
                  type: string
                  maxLength: 47
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
            spec:
              type: object
              properties:
                minShards:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 1000
                  description: The minimum number of workers.
                  default: 1
                maxShards:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 1000
                  description: The maximum number of workers.
                  default: 10
                scaleUpThreshold:
                  type: number
                  minimum: 0
                  maximum: 1
                  description: Mean load, 0 to 1, above which workers are added.
                  default: 0.8
                scaleDownThreshold:
                  type: number
                  minimum: 0
                  maximum: 1
                  description: Mean load below which workers are removed; at least 0.1 below scaleUpThreshold.
                  default: 0.3
                loadBalanceStrategy:
                  type: string
                  enum:
                    - consistent-hash
                    - bounded-hash
                    - round-robin
                    - least-loaded
                    - weighted
                    - zone-aware
                  description: How keys are assigned to shards.
                  default: consistent-hash
                healthCheckInterval:
                  type: string
                  pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                  maxLength: 32
                  description: How long an unresponsive worker keeps its keys; it sends three heartbeats in that time.
                  default: 30s
                resources:
                  type: object
                  properties:
                    requests:
                      type: object
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                      description: 'Resource requests, such as cpu: 200m, memory: 256Mi.'
                    limits:
                      type: object
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                      description: Resource limits.
                  description: The resource requests and limits of a worker's container.
                sharded:
                  type: array
                  maxItems: 20
                  items:
                    type: object
                    required:
                      - apiVersion
                      - kind
                    properties:
                      apiVersion:
                        type: string
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?v[a-z0-9]+$
                        maxLength: 300
                        description: Group and version, such as apps/v1.
                      kind:
                        type: string
                        pattern: ^[A-Z][A-Za-z0-9]*$
                        maxLength: 63
                        description: Kind, such as Deployment.
                      namespaceSelector:
                        type: object
                        properties:
                          matchLabels:
                            type: object
                            additionalProperties:
                              type: string
                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                              maxLength: 63
                            description: Labels that must match.
                          matchExpressions:
                            type: array
                            maxItems: 100
                            items:
                              type: object
                              required:
                                - key
                                - operator
                              properties:
                                key:
                                  type: string
                                  pattern: ^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                                  maxLength: 317
                                  description: The label key.
                                operator:
                                  type: string
                                  enum:
                                    - In
                                    - NotIn
                                    - Exists
                                    - DoesNotExist
                                  description: The operator that relates the key to the values.
                                values:
                                  type: array
                                  maxItems: 100
                                  items:
                                    type: string
                                    pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                    maxLength: 63
                                  description: The values for the operator.
                            description: Additional label requirements.
                        description: 'Selects namespaces: the config''s own if unset, all if empty.'
                      labelSelector:
                        type: object
                        properties:
                          matchLabels:
                            type: object
                            additionalProperties:
                              type: string
                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                              maxLength: 63
                            description: Labels that must match.
                          matchExpressions:
                            type: array
                            maxItems: 100
                            items:
                              type: object
                              required:
                                - key
                                - operator
                              properties:
                                key:
                                  type: string
                                  pattern: ^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                                  maxLength: 317
                                  description: The label key.
                                operator:
                                  type: string
                                  enum:
                                    - In
                                    - NotIn
                                    - Exists
                                    - DoesNotExist
                                  description: The operator that relates the key to the values.
                                values:
                                  type: array
                                  maxItems: 100
                                  items:
                                    type: string
                                    pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                                    maxLength: 63
                                  description: The values for the operator.
                            description: Additional label requirements.
                        description: Selects objects by label; all by default.
                  description: Which objects are sharded; if empty, the workers find their keys themselves.
                keyBy:
                  type: string
                  pattern: ^(uid|namespace|name|namespace/name|label:[A-Za-z0-9][-A-Za-z0-9_./]*|path:(\.[A-Za-z0-9_-]+)+)$
                  maxLength: 512
                  description: 'An object''s shard key: uid, namespace, name, namespace/name, label:NAME or path:.a.b. Immutable.'
                  default: uid
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: cannot be changed, because a key could briefly have two owners; create another ShardConfig
                processor:
                  type: object
                  properties:
                    exec:
                      type: object
                      required:
                        - command
                      properties:
                        command:
                          type: array
                          maxItems: 100
                          items:
                            type: string
                            maxLength: 65536
                          description: The command and its arguments.
                      description: Runs a command for each object, with the object as JSON on standard input.
                    http:
                      type: object
                      required:
                        - url
                      properties:
                        url:
                          type: string
                          pattern: ^https?://[^\s/]+[^\s]*$
                          maxLength: 2048
                          description: The URL; each object is the body of a POST.
                      description: Sends each object as JSON to a URL.
                    java:
                      type: object
                      required:
                        - type
                      properties:
                        type:
                          type: string
                          maxLength: 65536
                          minLength: 1
                          description: The class's full name.
                      description: Runs a class of the worker's class path that implements dev.highlander.sharding.worker.Processor.
                    workloads:
                      type: object
                      properties:
                        tenant:
                          type: string
                          pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                          maxLength: 63
                          description: 'The tenant whose workloads they are: those with its label, and those without one in
                            the config''s namespace.'
                          default: default
                      description: Reconciles Highlander's own workloads, as a singleton controller does.
                    concurrency:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 10000
                      description: Objects or batches that each worker processes concurrently.
                      default: 16
                    batch:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1000
                      description: The maximum batch size; with more than 1, the processor gets lists.
                      default: 1
                    timeout:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                      maxLength: 32
                      description: The timeout for one object or batch.
                      default: 30s
                    attempts:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1000
                      description: Consecutive failed attempts after which an object becomes a dead letter.
                      default: 10
                    resyncPeriod:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                      maxLength: 32
                      description: How often each dead letter gets one more attempt; at least 1s. If unset, it waits for a
                        change or for `highlander shards retry`.
                  description: The processor that workers run for each object.
                workers:
                  type: object
                  properties:
                    managed:
                      type: boolean
                      description: Whether the manager creates and deletes the workers; otherwise you start them, and they
                        join automatically.
                      default: true
                    image:
                      type: string
                      pattern: ^[^\s]+$
                      maxLength: 1024
                      description: The workers' image.
                    command:
                      type: array
                      maxItems: 100
                      items:
                        type: string
                        maxLength: 65536
                      description: The workers' command, which must run `highlander shards worker`.
                    serviceAccountName:
                      type: string
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      maxLength: 253
                      description: The workers' service account; if unset, the manager creates one with only the permissions
                        that they need.
                    template:
                      type: object
                      properties:
                        metadata:
                          type: object
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            creationTimestamp:
                              type: string
                            labels:
                              type: object
                              additionalProperties:
                                type: string
                            name:
                              type: string
                        spec:
                          type: object
                          properties:
                            activeDeadlineSeconds:
                              type: integer
                              format: int64
                            affinity:
                              type: object
                              properties:
                                nodeAffinity:
                                  type: object
                                  properties:
                                    preferredDuringSchedulingIgnoredDuringExecution:
                                      type: array
                                      items:
                                        type: object
                                        properties:
                                          preference:
                                            type: object
                                            properties:
                                              matchExpressions:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      type: array
                                                      items:
                                                        type: string
                                              matchFields:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      type: array
                                                      items:
                                                        type: string
                                          weight:
                                            type: integer
                                            format: int32
                                    requiredDuringSchedulingIgnoredDuringExecution:
                                      type: object
                                      properties:
                                        nodeSelectorTerms:
                                          type: array
                                          items:
                                            type: object
                                            properties:
                                              matchExpressions:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      type: array
                                                      items:
                                                        type: string
                                              matchFields:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      type: array
                                                      items:
                                                        type: string
                                podAffinity:
                                  type: object
                                  properties:
                                    preferredDuringSchedulingIgnoredDuringExecution:
                                      type: array
                                      items:
                                        type: object
                                        properties:
                                          podAffinityTerm:
                                            type: object
                                            properties:
                                              labelSelector:
                                                type: object
                                                properties:
                                                  matchExpressions:
                                                    type: array
                                                    items:
                                                      type: object
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          type: array
                                                          items:
                                                            type: string
                                                  matchLabels:
                                                    type: object
                                                    additionalProperties:
                                                      type: string
                                              matchLabelKeys:
                                                type: array
                                                items:
                                                  type: string
                                              mismatchLabelKeys:
                                                type: array
                                                items:
                                                  type: string
                                              namespaceSelector:
                                                type: object
                                                properties:
                                                  matchExpressions:
                                                    type: array
                                                    items:
                                                      type: object
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          type: array
                                                          items:
                                                            type: string
                                                  matchLabels:
                                                    type: object
                                                    additionalProperties:
                                                      type: string
                                              namespaces:
                                                type: array
                                                items:
                                                  type: string
                                              topologyKey:
                                                type: string
                                          weight:
                                            type: integer
                                            format: int32
                                    requiredDuringSchedulingIgnoredDuringExecution:
                                      type: array
                                      items:
                                        type: object
                                        properties:
                                          labelSelector:
                                            type: object
                                            properties:
                                              matchExpressions:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      type: array
                                                      items:
                                                        type: string
                                              matchLabels:
                                                type: object
                                                additionalProperties:
                                                  type: string
                                          matchLabelKeys:
                                            type: array
                                            items:
                                              type: string
                                          mismatchLabelKeys:
                                            type: array
                                            items:
                                              type: string
                                          namespaceSelector:
                                            type: object
                                            properties:
                                              matchExpressions:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      type: array
                                                      items:
                                                        type: string
                                              matchLabels:
                                                type: object
                                                additionalProperties:
                                                  type: string
                                          namespaces:
                                            type: array
                                            items:
                                              type: string
                                          topologyKey:
                                            type: string
                                podAntiAffinity:
                                  type: object
                                  properties:
                                    preferredDuringSchedulingIgnoredDuringExecution:
                                      type: array
                                      items:
                                        type: object
                                        properties:
                                          podAffinityTerm:
                                            type: object
                                            properties:
                                              labelSelector:
                                                type: object
                                                properties:
                                                  matchExpressions:
                                                    type: array
                                                    items:
                                                      type: object
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          type: array
                                                          items:
                                                            type: string
                                                  matchLabels:
                                                    type: object
                                                    additionalProperties:
                                                      type: string
                                              matchLabelKeys:
                                                type: array
                                                items:
                                                  type: string
                                              mismatchLabelKeys:
                                                type: array
                                                items:
                                                  type: string
                                              namespaceSelector:
                                                type: object
                                                properties:
                                                  matchExpressions:
                                                    type: array
                                                    items:
                                                      type: object
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          type: array
                                                          items:
                                                            type: string
                                                  matchLabels:
                                                    type: object
                                                    additionalProperties:
                                                      type: string
                                              namespaces:
                                                type: array
                                                items:
                                                  type: string
                                              topologyKey:
                                                type: string
                                          weight:
                                            type: integer
                                            format: int32
                                    requiredDuringSchedulingIgnoredDuringExecution:
                                      type: array
                                      items:
                                        type: object
                                        properties:
                                          labelSelector:
                                            type: object
                                            properties:
                                              matchExpressions:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      type: array
                                                      items:
                                                        type: string
                                              matchLabels:
                                                type: object
                                                additionalProperties:
                                                  type: string
                                          matchLabelKeys:
                                            type: array
                                            items:
                                              type: string
                                          mismatchLabelKeys:
                                            type: array
                                            items:
                                              type: string
                                          namespaceSelector:
                                            type: object
                                            properties:
                                              matchExpressions:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                    operator:
                                                      type: string
                                                    values:
                                                      type: array
                                                      items:
                                                        type: string
                                              matchLabels:
                                                type: object
                                                additionalProperties:
                                                  type: string
                                          namespaces:
                                            type: array
                                            items:
                                              type: string
                                          topologyKey:
                                            type: string
                            automountServiceAccountToken:
                              type: boolean
                            containers:
                              type: array
                              items:
                                type: object
                                properties:
                                  args:
                                    type: array
                                    items:
                                      type: string
                                  command:
                                    type: array
                                    items:
                                      type: string
                                  env:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        name:
                                          type: string
                                        value:
                                          type: string
                                        valueFrom:
                                          type: object
                                          properties:
                                            configMapKeyRef:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                            fieldRef:
                                              type: object
                                              properties:
                                                apiVersion:
                                                  type: string
                                                fieldPath:
                                                  type: string
                                            fileKeyRef:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                optional:
                                                  type: boolean
                                                path:
                                                  type: string
                                                volumeName:
                                                  type: string
                                            resourceFieldRef:
                                              type: object
                                              properties:
                                                containerName:
                                                  type: string
                                                divisor:
                                                  x-kubernetes-preserve-unknown-fields: true
                                                resource:
                                                  type: string
                                            secretKeyRef:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                  envFrom:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        configMapRef:
                                          type: object
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                        prefix:
                                          type: string
                                        secretRef:
                                          type: object
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                  image:
                                    type: string
                                  imagePullPolicy:
                                    type: string
                                  lifecycle:
                                    type: object
                                    properties:
                                      postStart:
                                        type: object
                                        properties:
                                          exec:
                                            type: object
                                            properties:
                                              command:
                                                type: array
                                                items:
                                                  type: string
                                          httpGet:
                                            type: object
                                            properties:
                                              host:
                                                type: string
                                              httpHeaders:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                              path:
                                                type: string
                                              port:
                                                x-kubernetes-int-or-string: true
                                              scheme:
                                                type: string
                                          sleep:
                                            type: object
                                            properties:
                                              seconds:
                                                type: integer
                                                format: int64
                                          tcpSocket:
                                            type: object
                                            properties:
                                              host:
                                                type: string
                                              port:
                                                x-kubernetes-int-or-string: true
                                      preStop:
                                        type: object
                                        properties:
                                          exec:
                                            type: object
                                            properties:
                                              command:
                                                type: array
                                                items:
                                                  type: string
                                          httpGet:
                                            type: object
                                            properties:
                                              host:
                                                type: string
                                              httpHeaders:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                              path:
                                                type: string
                                              port:
                                                x-kubernetes-int-or-string: true
                                              scheme:
                                                type: string
                                          sleep:
                                            type: object
                                            properties:
                                              seconds:
                                                type: integer
                                                format: int64
                                          tcpSocket:
                                            type: object
                                            properties:
                                              host:
                                                type: string
                                              port:
                                                x-kubernetes-int-or-string: true
                                      stopSignal:
                                        type: string
                                  livenessProbe:
                                    type: object
                                    properties:
                                      exec:
                                        type: object
                                        properties:
                                          command:
                                            type: array
                                            items:
                                              type: string
                                      failureThreshold:
                                        type: integer
                                        format: int32
                                      grpc:
                                        type: object
                                        properties:
                                          port:
                                            type: integer
                                            format: int32
                                          service:
                                            type: string
                                      httpGet:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                          path:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                          scheme:
                                            type: string
                                      initialDelaySeconds:
                                        type: integer
                                        format: int32
                                      periodSeconds:
                                        type: integer
                                        format: int32
                                      successThreshold:
                                        type: integer
                                        format: int32
                                      tcpSocket:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                      terminationGracePeriodSeconds:
                                        type: integer
                                        format: int64
                                      timeoutSeconds:
                                        type: integer
                                        format: int32
                                  name:
                                    type: string
                                  ports:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        containerPort:
                                          type: integer
                                          format: int32
                                        hostIP:
                                          type: string
                                        hostPort:
                                          type: integer
                                          format: int32
                                        name:
                                          type: string
                                        protocol:
                                          type: string
                                  readinessProbe:
                                    type: object
                                    properties:
                                      exec:
                                        type: object
                                        properties:
                                          command:
                                            type: array
                                            items:
                                              type: string
                                      failureThreshold:
                                        type: integer
                                        format: int32
                                      grpc:
                                        type: object
                                        properties:
                                          port:
                                            type: integer
                                            format: int32
                                          service:
                                            type: string
                                      httpGet:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                          path:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                          scheme:
                                            type: string
                                      initialDelaySeconds:
                                        type: integer
                                        format: int32
                                      periodSeconds:
                                        type: integer
                                        format: int32
                                      successThreshold:
                                        type: integer
                                        format: int32
                                      tcpSocket:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                      terminationGracePeriodSeconds:
                                        type: integer
                                        format: int64
                                      timeoutSeconds:
                                        type: integer
                                        format: int32
                                  resizePolicy:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        resourceName:
                                          type: string
                                        restartPolicy:
                                          type: string
                                  resources:
                                    type: object
                                    properties:
                                      claims:
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            name:
                                              type: string
                                            request:
                                              type: string
                                      limits:
                                        type: object
                                        additionalProperties:
                                          x-kubernetes-preserve-unknown-fields: true
                                      requests:
                                        type: object
                                        additionalProperties:
                                          x-kubernetes-preserve-unknown-fields: true
                                  restartPolicy:
                                    type: string
                                  restartPolicyRules:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        action:
                                          type: string
                                        exitCodes:
                                          type: object
                                          properties:
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: integer
                                                format: int32
                                  securityContext:
                                    type: object
                                    properties:
                                      allowPrivilegeEscalation:
                                        type: boolean
                                      appArmorProfile:
                                        type: object
                                        properties:
                                          localhostProfile:
                                            type: string
                                          type:
                                            type: string
                                      capabilities:
                                        type: object
                                        properties:
                                          add:
                                            type: array
                                            items:
                                              type: string
                                          drop:
                                            type: array
                                            items:
                                              type: string
                                      privileged:
                                        type: boolean
                                      procMount:
                                        type: string
                                      readOnlyRootFilesystem:
                                        type: boolean
                                      runAsGroup:
                                        type: integer
                                        format: int64
                                      runAsNonRoot:
                                        type: boolean
                                      runAsUser:
                                        type: integer
                                        format: int64
                                      seLinuxOptions:
                                        type: object
                                        properties:
                                          level:
                                            type: string
                                          role:
                                            type: string
                                          type:
                                            type: string
                                          user:
                                            type: string
                                      seccompProfile:
                                        type: object
                                        properties:
                                          localhostProfile:
                                            type: string
                                          type:
                                            type: string
                                      windowsOptions:
                                        type: object
                                        properties:
                                          gmsaCredentialSpec:
                                            type: string
                                          gmsaCredentialSpecName:
                                            type: string
                                          hostProcess:
                                            type: boolean
                                          runAsUserName:
                                            type: string
                                  startupProbe:
                                    type: object
                                    properties:
                                      exec:
                                        type: object
                                        properties:
                                          command:
                                            type: array
                                            items:
                                              type: string
                                      failureThreshold:
                                        type: integer
                                        format: int32
                                      grpc:
                                        type: object
                                        properties:
                                          port:
                                            type: integer
                                            format: int32
                                          service:
                                            type: string
                                      httpGet:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                          path:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                          scheme:
                                            type: string
                                      initialDelaySeconds:
                                        type: integer
                                        format: int32
                                      periodSeconds:
                                        type: integer
                                        format: int32
                                      successThreshold:
                                        type: integer
                                        format: int32
                                      tcpSocket:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                      terminationGracePeriodSeconds:
                                        type: integer
                                        format: int64
                                      timeoutSeconds:
                                        type: integer
                                        format: int32
                                  stdin:
                                    type: boolean
                                  stdinOnce:
                                    type: boolean
                                  terminationMessagePath:
                                    type: string
                                  terminationMessagePolicy:
                                    type: string
                                  tty:
                                    type: boolean
                                  volumeDevices:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        devicePath:
                                          type: string
                                        name:
                                          type: string
                                  volumeMounts:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        mountPath:
                                          type: string
                                        mountPropagation:
                                          type: string
                                        name:
                                          type: string
                                        readOnly:
                                          type: boolean
                                        recursiveReadOnly:
                                          type: string
                                        subPath:
                                          type: string
                                        subPathExpr:
                                          type: string
                                  workingDir:
                                    type: string
                            dnsConfig:
                              type: object
                              properties:
                                nameservers:
                                  type: array
                                  items:
                                    type: string
                                options:
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                      value:
                                        type: string
                                searches:
                                  type: array
                                  items:
                                    type: string
                            dnsPolicy:
                              type: string
                            enableServiceLinks:
                              type: boolean
                            hostAliases:
                              type: array
                              items:
                                type: object
                                properties:
                                  hostnames:
                                    type: array
                                    items:
                                      type: string
                                  ip:
                                    type: string
                            hostIPC:
                              type: boolean
                            hostNetwork:
                              type: boolean
                            hostPID:
                              type: boolean
                            hostUsers:
                              type: boolean
                            hostname:
                              type: string
                            hostnameOverride:
                              type: string
                            imagePullSecrets:
                              type: array
                              items:
                                type: object
                                properties:
                                  name:
                                    type: string
                            initContainers:
                              type: array
                              items:
                                type: object
                                properties:
                                  args:
                                    type: array
                                    items:
                                      type: string
                                  command:
                                    type: array
                                    items:
                                      type: string
                                  env:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        name:
                                          type: string
                                        value:
                                          type: string
                                        valueFrom:
                                          type: object
                                          properties:
                                            configMapKeyRef:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                            fieldRef:
                                              type: object
                                              properties:
                                                apiVersion:
                                                  type: string
                                                fieldPath:
                                                  type: string
                                            fileKeyRef:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                optional:
                                                  type: boolean
                                                path:
                                                  type: string
                                                volumeName:
                                                  type: string
                                            resourceFieldRef:
                                              type: object
                                              properties:
                                                containerName:
                                                  type: string
                                                divisor:
                                                  x-kubernetes-preserve-unknown-fields: true
                                                resource:
                                                  type: string
                                            secretKeyRef:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                  envFrom:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        configMapRef:
                                          type: object
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                        prefix:
                                          type: string
                                        secretRef:
                                          type: object
                                          properties:
                                            name:
                                              type: string
                                            optional:
                                              type: boolean
                                  image:
                                    type: string
                                  imagePullPolicy:
                                    type: string
                                  lifecycle:
                                    type: object
                                    properties:
                                      postStart:
                                        type: object
                                        properties:
                                          exec:
                                            type: object
                                            properties:
                                              command:
                                                type: array
                                                items:
                                                  type: string
                                          httpGet:
                                            type: object
                                            properties:
                                              host:
                                                type: string
                                              httpHeaders:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                              path:
                                                type: string
                                              port:
                                                x-kubernetes-int-or-string: true
                                              scheme:
                                                type: string
                                          sleep:
                                            type: object
                                            properties:
                                              seconds:
                                                type: integer
                                                format: int64
                                          tcpSocket:
                                            type: object
                                            properties:
                                              host:
                                                type: string
                                              port:
                                                x-kubernetes-int-or-string: true
                                      preStop:
                                        type: object
                                        properties:
                                          exec:
                                            type: object
                                            properties:
                                              command:
                                                type: array
                                                items:
                                                  type: string
                                          httpGet:
                                            type: object
                                            properties:
                                              host:
                                                type: string
                                              httpHeaders:
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    name:
                                                      type: string
                                                    value:
                                                      type: string
                                              path:
                                                type: string
                                              port:
                                                x-kubernetes-int-or-string: true
                                              scheme:
                                                type: string
                                          sleep:
                                            type: object
                                            properties:
                                              seconds:
                                                type: integer
                                                format: int64
                                          tcpSocket:
                                            type: object
                                            properties:
                                              host:
                                                type: string
                                              port:
                                                x-kubernetes-int-or-string: true
                                      stopSignal:
                                        type: string
                                  livenessProbe:
                                    type: object
                                    properties:
                                      exec:
                                        type: object
                                        properties:
                                          command:
                                            type: array
                                            items:
                                              type: string
                                      failureThreshold:
                                        type: integer
                                        format: int32
                                      grpc:
                                        type: object
                                        properties:
                                          port:
                                            type: integer
                                            format: int32
                                          service:
                                            type: string
                                      httpGet:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                          path:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                          scheme:
                                            type: string
                                      initialDelaySeconds:
                                        type: integer
                                        format: int32
                                      periodSeconds:
                                        type: integer
                                        format: int32
                                      successThreshold:
                                        type: integer
                                        format: int32
                                      tcpSocket:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                      terminationGracePeriodSeconds:
                                        type: integer
                                        format: int64
                                      timeoutSeconds:
                                        type: integer
                                        format: int32
                                  name:
                                    type: string
                                  ports:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        containerPort:
                                          type: integer
                                          format: int32
                                        hostIP:
                                          type: string
                                        hostPort:
                                          type: integer
                                          format: int32
                                        name:
                                          type: string
                                        protocol:
                                          type: string
                                  readinessProbe:
                                    type: object
                                    properties:
                                      exec:
                                        type: object
                                        properties:
                                          command:
                                            type: array
                                            items:
                                              type: string
                                      failureThreshold:
                                        type: integer
                                        format: int32
                                      grpc:
                                        type: object
                                        properties:
                                          port:
                                            type: integer
                                            format: int32
                                          service:
                                            type: string
                                      httpGet:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                          path:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                          scheme:
                                            type: string
                                      initialDelaySeconds:
                                        type: integer
                                        format: int32
                                      periodSeconds:
                                        type: integer
                                        format: int32
                                      successThreshold:
                                        type: integer
                                        format: int32
                                      tcpSocket:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                      terminationGracePeriodSeconds:
                                        type: integer
                                        format: int64
                                      timeoutSeconds:
                                        type: integer
                                        format: int32
                                  resizePolicy:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        resourceName:
                                          type: string
                                        restartPolicy:
                                          type: string
                                  resources:
                                    type: object
                                    properties:
                                      claims:
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            name:
                                              type: string
                                            request:
                                              type: string
                                      limits:
                                        type: object
                                        additionalProperties:
                                          x-kubernetes-preserve-unknown-fields: true
                                      requests:
                                        type: object
                                        additionalProperties:
                                          x-kubernetes-preserve-unknown-fields: true
                                  restartPolicy:
                                    type: string
                                  restartPolicyRules:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        action:
                                          type: string
                                        exitCodes:
                                          type: object
                                          properties:
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: integer
                                                format: int32
                                  securityContext:
                                    type: object
                                    properties:
                                      allowPrivilegeEscalation:
                                        type: boolean
                                      appArmorProfile:
                                        type: object
                                        properties:
                                          localhostProfile:
                                            type: string
                                          type:
                                            type: string
                                      capabilities:
                                        type: object
                                        properties:
                                          add:
                                            type: array
                                            items:
                                              type: string
                                          drop:
                                            type: array
                                            items:
                                              type: string
                                      privileged:
                                        type: boolean
                                      procMount:
                                        type: string
                                      readOnlyRootFilesystem:
                                        type: boolean
                                      runAsGroup:
                                        type: integer
                                        format: int64
                                      runAsNonRoot:
                                        type: boolean
                                      runAsUser:
                                        type: integer
                                        format: int64
                                      seLinuxOptions:
                                        type: object
                                        properties:
                                          level:
                                            type: string
                                          role:
                                            type: string
                                          type:
                                            type: string
                                          user:
                                            type: string
                                      seccompProfile:
                                        type: object
                                        properties:
                                          localhostProfile:
                                            type: string
                                          type:
                                            type: string
                                      windowsOptions:
                                        type: object
                                        properties:
                                          gmsaCredentialSpec:
                                            type: string
                                          gmsaCredentialSpecName:
                                            type: string
                                          hostProcess:
                                            type: boolean
                                          runAsUserName:
                                            type: string
                                  startupProbe:
                                    type: object
                                    properties:
                                      exec:
                                        type: object
                                        properties:
                                          command:
                                            type: array
                                            items:
                                              type: string
                                      failureThreshold:
                                        type: integer
                                        format: int32
                                      grpc:
                                        type: object
                                        properties:
                                          port:
                                            type: integer
                                            format: int32
                                          service:
                                            type: string
                                      httpGet:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          httpHeaders:
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                name:
                                                  type: string
                                                value:
                                                  type: string
                                          path:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                          scheme:
                                            type: string
                                      initialDelaySeconds:
                                        type: integer
                                        format: int32
                                      periodSeconds:
                                        type: integer
                                        format: int32
                                      successThreshold:
                                        type: integer
                                        format: int32
                                      tcpSocket:
                                        type: object
                                        properties:
                                          host:
                                            type: string
                                          port:
                                            x-kubernetes-int-or-string: true
                                      terminationGracePeriodSeconds:
                                        type: integer
                                        format: int64
                                      timeoutSeconds:
                                        type: integer
                                        format: int32
                                  stdin:
                                    type: boolean
                                  stdinOnce:
                                    type: boolean
                                  terminationMessagePath:
                                    type: string
                                  terminationMessagePolicy:
                                    type: string
                                  tty:
                                    type: boolean
                                  volumeDevices:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        devicePath:
                                          type: string
                                        name:
                                          type: string
                                  volumeMounts:
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        mountPath:
                                          type: string
                                        mountPropagation:
                                          type: string
                                        name:
                                          type: string
                                        readOnly:
                                          type: boolean
                                        recursiveReadOnly:
                                          type: string
                                        subPath:
                                          type: string
                                        subPathExpr:
                                          type: string
                                  workingDir:
                                    type: string
                            nodeName:
                              type: string
                            nodeSelector:
                              type: object
                              additionalProperties:
                                type: string
                            os:
                              type: object
                              properties:
                                name:
                                  type: string
                            overhead:
                              type: object
                              additionalProperties:
                                x-kubernetes-preserve-unknown-fields: true
                            preemptionPolicy:
                              type: string
                            priority:
                              type: integer
                              format: int32
                            priorityClassName:
                              type: string
                            readinessGates:
                              type: array
                              items:
                                type: object
                                properties:
                                  conditionType:
                                    type: string
                            resourceClaims:
                              type: array
                              items:
                                type: object
                                properties:
                                  name:
                                    type: string
                                  resourceClaimName:
                                    type: string
                                  resourceClaimTemplateName:
                                    type: string
                            resources:
                              type: object
                              properties:
                                claims:
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                      request:
                                        type: string
                                limits:
                                  type: object
                                  additionalProperties:
                                    x-kubernetes-preserve-unknown-fields: true
                                requests:
                                  type: object
                                  additionalProperties:
                                    x-kubernetes-preserve-unknown-fields: true
                            restartPolicy:
                              type: string
                            runtimeClassName:
                              type: string
                            schedulerName:
                              type: string
                            schedulingGates:
                              type: array
                              items:
                                type: object
                                properties:
                                  name:
                                    type: string
                            schedulingGroup:
                              type: object
                              properties:
                                podGroupName:
                                  type: string
                            securityContext:
                              type: object
                              properties:
                                appArmorProfile:
                                  type: object
                                  properties:
                                    localhostProfile:
                                      type: string
                                    type:
                                      type: string
                                fsGroup:
                                  type: integer
                                  format: int64
                                fsGroupChangePolicy:
                                  type: string
                                runAsGroup:
                                  type: integer
                                  format: int64
                                runAsNonRoot:
                                  type: boolean
                                runAsUser:
                                  type: integer
                                  format: int64
                                seLinuxChangePolicy:
                                  type: string
                                seLinuxOptions:
                                  type: object
                                  properties:
                                    level:
                                      type: string
                                    role:
                                      type: string
                                    type:
                                      type: string
                                    user:
                                      type: string
                                seccompProfile:
                                  type: object
                                  properties:
                                    localhostProfile:
                                      type: string
                                    type:
                                      type: string
                                supplementalGroups:
                                  type: array
                                  items:
                                    type: integer
                                    format: int64
                                supplementalGroupsPolicy:
                                  type: string
                                sysctls:
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      name:
                                        type: string
                                      value:
                                        type: string
                                windowsOptions:
                                  type: object
                                  properties:
                                    gmsaCredentialSpec:
                                      type: string
                                    gmsaCredentialSpecName:
                                      type: string
                                    hostProcess:
                                      type: boolean
                                    runAsUserName:
                                      type: string
                            serviceAccount:
                              type: string
                            serviceAccountName:
                              type: string
                            setHostnameAsFQDN:
                              type: boolean
                            shareProcessNamespace:
                              type: boolean
                            subdomain:
                              type: string
                            terminationGracePeriodSeconds:
                              type: integer
                              format: int64
                            tolerations:
                              type: array
                              items:
                                type: object
                                properties:
                                  effect:
                                    type: string
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  tolerationSeconds:
                                    type: integer
                                    format: int64
                                  value:
                                    type: string
                            topologySpreadConstraints:
                              type: array
                              items:
                                type: object
                                properties:
                                  labelSelector:
                                    type: object
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  matchLabelKeys:
                                    type: array
                                    items:
                                      type: string
                                  maxSkew:
                                    type: integer
                                    format: int32
                                  minDomains:
                                    type: integer
                                    format: int32
                                  nodeAffinityPolicy:
                                    type: string
                                  nodeTaintsPolicy:
                                    type: string
                                  topologyKey:
                                    type: string
                                  whenUnsatisfiable:
                                    type: string
                            volumes:
                              type: array
                              items:
                                type: object
                                properties:
                                  awsElasticBlockStore:
                                    type: object
                                    properties:
                                      fsType:
                                        type: string
                                      partition:
                                        type: integer
                                        format: int32
                                      readOnly:
                                        type: boolean
                                      volumeID:
                                        type: string
                                  azureDisk:
                                    type: object
                                    properties:
                                      cachingMode:
                                        type: string
                                      diskName:
                                        type: string
                                      diskURI:
                                        type: string
                                      fsType:
                                        type: string
                                      kind:
                                        type: string
                                      readOnly:
                                        type: boolean
                                  azureFile:
                                    type: object
                                    properties:
                                      readOnly:
                                        type: boolean
                                      secretName:
                                        type: string
                                      shareName:
                                        type: string
                                  cephfs:
                                    type: object
                                    properties:
                                      monitors:
                                        type: array
                                        items:
                                          type: string
                                      path:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretFile:
                                        type: string
                                      secretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                      user:
                                        type: string
                                  cinder:
                                    type: object
                                    properties:
                                      fsType:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                      volumeID:
                                        type: string
                                  configMap:
                                    type: object
                                    properties:
                                      defaultMode:
                                        type: integer
                                        format: int32
                                      items:
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            key:
                                              type: string
                                            mode:
                                              type: integer
                                              format: int32
                                            path:
                                              type: string
                                      name:
                                        type: string
                                      optional:
                                        type: boolean
                                  csi:
                                    type: object
                                    properties:
                                      driver:
                                        type: string
                                      fsType:
                                        type: string
                                      nodePublishSecretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                      readOnly:
                                        type: boolean
                                      volumeAttributes:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  downwardAPI:
                                    type: object
                                    properties:
                                      defaultMode:
                                        type: integer
                                        format: int32
                                      items:
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            fieldRef:
                                              type: object
                                              properties:
                                                apiVersion:
                                                  type: string
                                                fieldPath:
                                                  type: string
                                            mode:
                                              type: integer
                                              format: int32
                                            path:
                                              type: string
                                            resourceFieldRef:
                                              type: object
                                              properties:
                                                containerName:
                                                  type: string
                                                divisor:
                                                  x-kubernetes-preserve-unknown-fields: true
                                                resource:
                                                  type: string
                                  emptyDir:
                                    type: object
                                    properties:
                                      medium:
                                        type: string
                                      sizeLimit:
                                        x-kubernetes-preserve-unknown-fields: true
                                  ephemeral:
                                    type: object
                                    properties:
                                      volumeClaimTemplate:
                                        type: object
                                        properties:
                                          metadata:
                                            type: object
                                            properties:
                                              annotations:
                                                type: object
                                                additionalProperties:
                                                  type: string
                                              creationTimestamp:
                                                type: string
                                              labels:
                                                type: object
                                                additionalProperties:
                                                  type: string
                                              name:
                                                type: string
                                          spec:
                                            type: object
                                            properties:
                                              accessModes:
                                                type: array
                                                items:
                                                  type: string
                                              dataSource:
                                                type: object
                                                properties:
                                                  apiGroup:
                                                    type: string
                                                  kind:
                                                    type: string
                                                  name:
                                                    type: string
                                              dataSourceRef:
                                                type: object
                                                properties:
                                                  apiGroup:
                                                    type: string
                                                  kind:
                                                    type: string
                                                  name:
                                                    type: string
                                                  namespace:
                                                    type: string
                                              resources:
                                                type: object
                                                properties:
                                                  limits:
                                                    type: object
                                                    additionalProperties:
                                                      x-kubernetes-preserve-unknown-fields: true
                                                  requests:
                                                    type: object
                                                    additionalProperties:
                                                      x-kubernetes-preserve-unknown-fields: true
                                              selector:
                                                type: object
                                                properties:
                                                  matchExpressions:
                                                    type: array
                                                    items:
                                                      type: object
                                                      properties:
                                                        key:
                                                          type: string
                                                        operator:
                                                          type: string
                                                        values:
                                                          type: array
                                                          items:
                                                            type: string
                                                  matchLabels:
                                                    type: object
                                                    additionalProperties:
                                                      type: string
                                              storageClassName:
                                                type: string
                                              volumeAttributesClassName:
                                                type: string
                                              volumeMode:
                                                type: string
                                              volumeName:
                                                type: string
                                  fc:
                                    type: object
                                    properties:
                                      fsType:
                                        type: string
                                      lun:
                                        type: integer
                                        format: int32
                                      readOnly:
                                        type: boolean
                                      targetWWNs:
                                        type: array
                                        items:
                                          type: string
                                      wwids:
                                        type: array
                                        items:
                                          type: string
                                  flexVolume:
                                    type: object
                                    properties:
                                      driver:
                                        type: string
                                      fsType:
                                        type: string
                                      options:
                                        type: object
                                        additionalProperties:
                                          type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                  flocker:
                                    type: object
                                    properties:
                                      datasetName:
                                        type: string
                                      datasetUUID:
                                        type: string
                                  gcePersistentDisk:
                                    type: object
                                    properties:
                                      fsType:
                                        type: string
                                      partition:
                                        type: integer
                                        format: int32
                                      pdName:
                                        type: string
                                      readOnly:
                                        type: boolean
                                  gitRepo:
                                    type: object
                                    properties:
                                      directory:
                                        type: string
                                      repository:
                                        type: string
                                      revision:
                                        type: string
                                  glusterfs:
                                    type: object
                                    properties:
                                      endpoints:
                                        type: string
                                      path:
                                        type: string
                                      readOnly:
                                        type: boolean
                                  hostPath:
                                    type: object
                                    properties:
                                      path:
                                        type: string
                                      type:
                                        type: string
                                  image:
                                    type: object
                                    properties:
                                      pullPolicy:
                                        type: string
                                      reference:
                                        type: string
                                  iscsi:
                                    type: object
                                    properties:
                                      chapAuthDiscovery:
                                        type: boolean
                                      chapAuthSession:
                                        type: boolean
                                      fsType:
                                        type: string
                                      initiatorName:
                                        type: string
                                      iqn:
                                        type: string
                                      iscsiInterface:
                                        type: string
                                      lun:
                                        type: integer
                                        format: int32
                                      portals:
                                        type: array
                                        items:
                                          type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                      targetPortal:
                                        type: string
                                  name:
                                    type: string
                                  nfs:
                                    type: object
                                    properties:
                                      path:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      server:
                                        type: string
                                  persistentVolumeClaim:
                                    type: object
                                    properties:
                                      claimName:
                                        type: string
                                      readOnly:
                                        type: boolean
                                  photonPersistentDisk:
                                    type: object
                                    properties:
                                      fsType:
                                        type: string
                                      pdID:
                                        type: string
                                  portworxVolume:
                                    type: object
                                    properties:
                                      fsType:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      volumeID:
                                        type: string
                                  projected:
                                    type: object
                                    properties:
                                      defaultMode:
                                        type: integer
                                        format: int32
                                      sources:
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            clusterTrustBundle:
                                              type: object
                                              properties:
                                                labelSelector:
                                                  type: object
                                                  properties:
                                                    matchExpressions:
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                          operator:
                                                            type: string
                                                          values:
                                                            type: array
                                                            items:
                                                              type: string
                                                    matchLabels:
                                                      type: object
                                                      additionalProperties:
                                                        type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                                path:
                                                  type: string
                                                signerName:
                                                  type: string
                                            configMap:
                                              type: object
                                              properties:
                                                items:
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                      mode:
                                                        type: integer
                                                        format: int32
                                                      path:
                                                        type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                            downwardAPI:
                                              type: object
                                              properties:
                                                items:
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      fieldRef:
                                                        type: object
                                                        properties:
                                                          apiVersion:
                                                            type: string
                                                          fieldPath:
                                                            type: string
                                                      mode:
                                                        type: integer
                                                        format: int32
                                                      path:
                                                        type: string
                                                      resourceFieldRef:
                                                        type: object
                                                        properties:
                                                          containerName:
                                                            type: string
                                                          divisor:
                                                            x-kubernetes-preserve-unknown-fields: true
                                                          resource:
                                                            type: string
                                            podCertificate:
                                              type: object
                                              properties:
                                                certificateChainPath:
                                                  type: string
                                                credentialBundlePath:
                                                  type: string
                                                keyPath:
                                                  type: string
                                                keyType:
                                                  type: string
                                                maxExpirationSeconds:
                                                  type: integer
                                                  format: int32
                                                signerName:
                                                  type: string
                                                userAnnotations:
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                            secret:
                                              type: object
                                              properties:
                                                items:
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                      mode:
                                                        type: integer
                                                        format: int32
                                                      path:
                                                        type: string
                                                name:
                                                  type: string
                                                optional:
                                                  type: boolean
                                            serviceAccountToken:
                                              type: object
                                              properties:
                                                audience:
                                                  type: string
                                                expirationSeconds:
                                                  type: integer
                                                  format: int64
                                                path:
                                                  type: string
                                  quobyte:
                                    type: object
                                    properties:
                                      group:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      registry:
                                        type: string
                                      tenant:
                                        type: string
                                      user:
                                        type: string
                                      volume:
                                        type: string
                                  rbd:
                                    type: object
                                    properties:
                                      fsType:
                                        type: string
                                      image:
                                        type: string
                                      keyring:
                                        type: string
                                      monitors:
                                        type: array
                                        items:
                                          type: string
                                      pool:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                      user:
                                        type: string
                                  scaleIO:
                                    type: object
                                    properties:
                                      fsType:
                                        type: string
                                      gateway:
                                        type: string
                                      protectionDomain:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                      sslEnabled:
                                        type: boolean
                                      storageMode:
                                        type: string
                                      storagePool:
                                        type: string
                                      system:
                                        type: string
                                      volumeName:
                                        type: string
                                  secret:
                                    type: object
                                    properties:
                                      defaultMode:
                                        type: integer
                                        format: int32
                                      items:
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            key:
                                              type: string
                                            mode:
                                              type: integer
                                              format: int32
                                            path:
                                              type: string
                                      optional:
                                        type: boolean
                                      secretName:
                                        type: string
                                  storageos:
                                    type: object
                                    properties:
                                      fsType:
                                        type: string
                                      readOnly:
                                        type: boolean
                                      secretRef:
                                        type: object
                                        properties:
                                          name:
                                            type: string
                                      volumeName:
                                        type: string
                                      volumeNamespace:
                                        type: string
                                  vsphereVolume:
                                    type: object
                                    properties:
                                      fsType:
                                        type: string
                                      storagePolicyID:
                                        type: string
                                      storagePolicyName:
                                        type: string
                                      volumePath:
                                        type: string
                      description: A whole PodTemplateSpec. The other fields are merged over it; the worker is the container
                        named worker, else the first.
                  description: How the workers are deployed; the manager's defaults if unset.
                virtualNodes:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 1000
                  description: Virtual nodes on the ring for each shard, for the hashing strategies.
                  default: 100
                maxLoadFactor:
                  type: number
                  minimum: 1
                  maximum: 10
                  description: The largest allowed share as a multiple of the mean, for bounded-hash.
                  default: 1.25
                scaleUpStabilization:
                  type: string
                  pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                  maxLength: 32
                  description: How long the load must stay high before workers are added.
                  default: 60s
                scaleDownStabilization:
                  type: string
                  pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                  maxLength: 32
                  description: How long the load must stay low before workers are removed.
                  default: 5m
                migration:
                  type: object
                  properties:
                    maxConcurrent:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1000
                      description: How many shards may hand over keys concurrently.
                      default: 10
                    timeout:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                      maxLength: 32
                      description: The timeout after which a stalled move is cancelled.
                      default: 30s
                    statePreserving:
                      type: boolean
                      description: Whether the processor's state moves with the keys.
                      default: false
                  description: How keys move between shards.
                queueDepthThreshold:
                  type: integer
                  format: int32
                  minimum: 0
                  description: Queued keys for each worker above which workers are added; 0 turns this off.
                  default: 0
                metric:
                  type: object
                  required:
                    - url
                    - query
                    - target
                  properties:
                    url:
                      type: string
                      pattern: ^https?://[^\s/]+[^\s]*$
                      maxLength: 2048
                      description: The URL of Prometheus.
                    query:
                      type: string
                      maxLength: 65536
                      minLength: 1
                      description: A PromQL query that returns one number.
                    target:
                      type: integer
                      format: int32
                      minimum: 1
                      description: The target value for each worker.
                  description: A custom Prometheus metric to scale on.
                zones:
                  type: array
                  maxItems: 50
                  items:
                    type: string
                    pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                    maxLength: 63
                  description: Zones over which the workers are spread.
                costPolicy:
                  type: object
                  required:
                    - targetLoad
                  properties:
                    targetLoad:
                      type: number
                      minimum: 0
                      maximum: 1
                      description: The manager keeps the fewest workers whose mean load is at most this; above scaleDownThreshold,
                        and at least 0.05 below scaleUpThreshold.
                  description: Consolidates workers even while the load is between the two thresholds.
              x-kubernetes-validations:
                - rule: self.minShards <= self.maxShards
                  message: minShards must not be greater than maxShards
                - rule: self.scaleUpThreshold - self.scaleDownThreshold >= 0.0999
                  message: scaleDownThreshold must be at least 0.1 below scaleUpThreshold
                - rule: '!has(self.processor) || (has(self.processor.exec) ? 1 : 0) + (has(self.processor.http) ? 1 : 0) +
                    (has(self.processor.java) ? 1 : 0) + (has(self.processor.workloads) ? 1 : 0) <= 1'
                  message: processor must have one of exec, http, java and workloads
                - rule: '!has(self.processor) || !has(self.processor.workloads) || (self.keyBy == ''namespace/name'' && (!has(self.sharded)
                    || size(self.sharded) == 0))'
                  message: 'the processor workloads needs keyBy namespace/name and no sharded: it selects its objects itself'
                - rule: duration(self.healthCheckInterval) >= duration('1s')
                  message: healthCheckInterval must be at least 1s
                - rule: '!has(self.costPolicy) || (self.costPolicy.targetLoad > self.scaleDownThreshold && self.scaleUpThreshold
                    - self.costPolicy.targetLoad >= 0.0499)'
                  message: costPolicy.targetLoad must be above scaleDownThreshold, and at least 0.05 below scaleUpThreshold
              description: The desired state.
            status:
              type: object
              properties:
                term:
                  type: integer
                  format: int64
                  minimum: 0
                  description: The manager's term, which grows with each takeover.
                observedGeneration:
                  type: integer
                  format: int64
                  minimum: 0
                  description: The generation that this status refers to.
                shards:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The number of ready workers.
                desiredShards:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The desired number of workers.
                load:
                  type: number
                  minimum: 0
                  maximum: 1
                  description: The mean load of the ready workers, 0 to 1.
                moving:
                  type: integer
                  format: int32
                  minimum: 0
                  description: Moves in flight.
                lastScaleTime:
                  type: string
                  maxLength: 65536
                  description: When the desired number of workers last changed.
                conditions:
                  type: array
                  items:
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    properties:
                      type:
                        type: string
                        maxLength: 65536
                        minLength: 1
                        description: The type of the condition.
                      status:
                        type: string
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                        description: The status of the condition.
                      reason:
                        type: string
                        maxLength: 65536
                        description: The reason, as one CamelCase word.
                      message:
                        type: string
                        maxLength: 65536
                        description: A human-readable explanation.
                      lastTransitionTime:
                        type: string
                        maxLength: 65536
                        description: When the status last changed.
                      observedGeneration:
                        type: integer
                        format: int64
                        minimum: 0
                        description: The generation that the condition refers to.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: The config's conditions.
                deadLetterCount:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The number of objects that have used up their attempts.
                oldestWaiting:
                  type: object
                  required:
                    - key
                    - since
                  properties:
                    key:
                      type: string
                      maxLength: 65536
                      description: The object, as kind/namespace/name.
                    since:
                      type: string
                      maxLength: 65536
                      description: When its worker queued it.
                  description: The object that has been queued, in flight or between attempts for longest.
              description: The observed state.
              default:
                observedGeneration: 0
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Min
          type: integer
          jsonPath: .spec.minShards
          description: The minimum number of workers.
        - name: Max
          type: integer
          jsonPath: .spec.maxShards
          description: The maximum number of workers.
        - name: Shards
          type: integer
          jsonPath: .status.shards
          description: The current number of workers.
        - name: Wanted
          type: integer
          jsonPath: .status.desiredShards
          description: The desired number of workers.
        - name: Load
          type: number
          jsonPath: .status.load
          description: The mean load of the ready workers, 0 to 1.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: When it was created.
        - name: Strategy
          type: string
          jsonPath: .spec.loadBalanceStrategy
          description: How keys are assigned to shards.
          priority: 1
        - name: Moving
          type: integer
          jsonPath: .status.moving
          description: Moves in flight.
          priority: 1
        - name: Dead Letters
          type: integer
          jsonPath: .status.deadLetterCount
          description: Objects that have used up their attempts.
          priority: 1
