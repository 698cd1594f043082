# Generated from the Java records in resources/; do not edit. To regenerate it, run scripts/generate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: workloadprocesses.highlander.plexobject.io
  annotations:
    highlander.plexobject.io/release: 0.11.0
spec:
  group: highlander.plexobject.io
  scope: Namespaced
  names:
    kind: WorkloadProcess
    listKind: WorkloadProcessList
    plural: workloadprocesses
    singular: workloadprocess
    shortNames:
      - wlp
    categories:
      - all
      - highlander
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          description: One process that runs once in the cluster.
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
                  maxLength: 63
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
            spec:
              type: object
              anyOf:
                - required:
                    - image
                - required:
                    - template
                - required:
                    - command
                - required:
                    - script
              properties:
                image:
                  type: string
                  pattern: ^[^\s]+$
                  maxLength: 1024
                  description: 'Image of the main container. A process or cron job without one is a host program: a plain
                    process of a machine that runs `highlander up`.'
                script:
                  type: object
                  required:
                    - commands
                  properties:
                    commands:
                      type: array
                      maxItems: 1000
                      items:
                        type: string
                        maxLength: 65536
                        minLength: 1
                      description: Shell commands, run in order by one shell. The first failure ends the script, also before
                        `&&` or a pipe.
                    shell:
                      type: string
                      maxLength: 65536
                      minLength: 1
                      description: The shell that runs them.
                      default: /bin/sh
                    strict:
                      type: boolean
                      description: False leaves only `set -e`, which ignores a failure before `&&` or a pipe, and in the background.
                        True also ends the script at an entry whose test is false.
                  description: What the main container runs, as shell commands.
                command:
                  type: array
                  maxItems: 1000
                  items:
                    type: string
                    maxLength: 65536
                  description: The main container's command, where there is no script; the image's entry point by default.
                args:
                  type: array
                  maxItems: 1000
                  items:
                    type: string
                    maxLength: 65536
                  description: The command's arguments.
                env:
                  type: object
                  additionalProperties:
                    type: string
                    maxLength: 65536
                  description: Environment variables of the main container.
                envFrom:
                  type: array
                  maxItems: 100
                  items:
                    type: object
                    properties:
                      prefix:
                        type: string
                        pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                        maxLength: 1024
                        description: A prefix for each variable's name.
                      configMapRef:
                        type: object
                        required:
                          - name
                        properties:
                          name:
                            type: string
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            maxLength: 253
                            description: The name of the ConfigMap or Secret.
                          optional:
                            type: boolean
                            description: Whether the pod starts even if it does not exist.
                        description: The ConfigMap.
                      secretRef:
                        type: object
                        required:
                          - name
                        properties:
                          name:
                            type: string
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            maxLength: 253
                            description: The name of the ConfigMap or Secret.
                          optional:
                            type: boolean
                            description: Whether the pod starts even if it does not exist.
                        description: The Secret.
                  description: ConfigMaps and Secrets whose entries are environment variables of the main container.
                resources:
                  type: object
                  properties:
                    cpuRequest:
                      type: string
                      pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                      maxLength: 32
                      description: The CPU request, such as 100m.
                    memoryRequest:
                      type: string
                      pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                      maxLength: 32
                      description: The memory request, such as 64Mi.
                    cpuLimit:
                      type: string
                      pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                      maxLength: 32
                      description: The CPU limit.
                    memoryLimit:
                      type: string
                      pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                      maxLength: 32
                      description: The memory limit.
                  description: CPU and memory of the main container.
                configMaps:
                  type: array
                  maxItems: 100
                  items:
                    type: string
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    maxLength: 253
                  description: ConfigMaps, each mounted at /etc/config/NAME.
                secrets:
                  type: array
                  maxItems: 100
                  items:
                    type: string
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                    maxLength: 253
                  description: Secrets, each mounted at /etc/secrets/NAME.
                labels:
                  type: object
                  additionalProperties:
                    type: string
                    pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                    maxLength: 63
                  description: Additional labels of the pods.
                annotations:
                  type: object
                  additionalProperties:
                    type: string
                    maxLength: 65536
                  description: Annotations of the pods.
                nodeSelector:
                  type: object
                  additionalProperties:
                    type: string
                    pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                    maxLength: 63
                  description: Labels that a node must have.
                restartPolicy:
                  type: string
                  enum:
                    - Always
                    - OnFailure
                    - Never
                  description: Whether the kubelet restarts a container that has exited. The default is Never for a process.
                    For a cron job it is OnFailure, which applies only to pods with init containers, an emptyDir or an ephemeral
                    volume. Other kinds always restart.
                ports:
                  type: array
                  maxItems: 100
                  items:
                    type: object
                    required:
                      - name
                      - containerPort
                    properties:
                      name:
                        type: string
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        maxLength: 15
                        description: The port's name.
                      containerPort:
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 65535
                        description: Port that the container listens on.
                      servicePort:
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 65535
                        description: Port of the Service; the container's own by default.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: Ports of the main container.
                sidecars:
                  type: array
                  maxItems: 20
                  items:
                    type: object
                    required:
                      - name
                      - image
                    properties:
                      name:
                        type: string
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        maxLength: 63
                        description: The sidecar's container name.
                      image:
                        type: string
                        pattern: ^[^\s]+$
                        maxLength: 1024
                        description: The sidecar's image.
                      command:
                        type: array
                        maxItems: 1000
                        items:
                          type: string
                          maxLength: 65536
                        description: Its command; the image's entry point by default.
                      args:
                        type: array
                        maxItems: 1000
                        items:
                          type: string
                          maxLength: 65536
                        description: The command's arguments.
                      env:
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 65536
                        description: Environment variables.
                      resources:
                        type: object
                        properties:
                          cpuRequest:
                            type: string
                            pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                            maxLength: 32
                            description: The CPU request, such as 100m.
                          memoryRequest:
                            type: string
                            pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                            maxLength: 32
                            description: The memory request, such as 64Mi.
                          cpuLimit:
                            type: string
                            pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                            maxLength: 32
                            description: The CPU limit.
                          memoryLimit:
                            type: string
                            pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                            maxLength: 32
                            description: The memory limit.
                        description: The sidecar's CPU and memory requests and limits.
                      volumeMounts:
                        type: array
                        maxItems: 100
                        items:
                          type: object
                          required:
                            - name
                            - mountPath
                          properties:
                            name:
                              type: string
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              maxLength: 253
                              description: A name in configMaps, secrets or persistentVolumes of the workload.
                            mountPath:
                              type: string
                              pattern: ^/[^:\x00]*$
                              maxLength: 1024
                              description: The mount path in the container.
                            readOnly:
                              type: boolean
                              description: Whether it is mounted read-only.
                              default: false
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                          - mountPath
                        description: The pod's volumes that it mounts.
                      securityContext:
                        type: object
                        properties:
                          privileged:
                            type: boolean
                            description: Whether the container is privileged.
                          runAsUser:
                            type: integer
                            format: int64
                            minimum: 0
                            description: The UID that the container runs as.
                          runAsGroup:
                            type: integer
                            format: int64
                            minimum: 0
                            description: The GID that the container runs as.
                          runAsNonRoot:
                            type: boolean
                            description: Whether the container must run as a user other than root.
                          readOnlyRootFilesystem:
                            type: boolean
                            description: Whether the root file system is read-only.
                          allowPrivilegeEscalation:
                            type: boolean
                            description: Whether a process can gain more privileges than its parent.
                          capabilities:
                            type: object
                            properties:
                              add:
                                type: array
                                maxItems: 100
                                items:
                                  type: string
                                  maxLength: 65536
                                  minLength: 1
                                description: Capabilities to add.
                              drop:
                                type: array
                                maxItems: 100
                                items:
                                  type: string
                                  maxLength: 65536
                                  minLength: 1
                                description: Capabilities to drop.
                            description: Linux capabilities to add or drop.
                          seccompProfile:
                            type: object
                            required:
                              - type
                            properties:
                              type:
                                type: string
                                enum:
                                  - RuntimeDefault
                                  - Unconfined
                                  - Localhost
                                description: RuntimeDefault, Unconfined or Localhost.
                              localhostProfile:
                                type: string
                                maxLength: 65536
                                minLength: 1
                                description: The path of the profile on the node, for the type Localhost.
                            description: The seccomp profile.
                        description: The sidecar's security context.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: Additional containers.
                terminationGracePeriod:
                  type: string
                  pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                  maxLength: 32
                  description: The time between the stop signal and SIGKILL.
                gracePeriod:
                  type: string
                  pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                  maxLength: 32
                  description: The same as terminationGracePeriod.
                securityContext:
                  type: object
                  properties:
                    privileged:
                      type: boolean
                      description: Whether the container is privileged.
                    runAsUser:
                      type: integer
                      format: int64
                      minimum: 0
                      description: The UID that the container runs as.
                    runAsGroup:
                      type: integer
                      format: int64
                      minimum: 0
                      description: The GID that the container runs as.
                    runAsNonRoot:
                      type: boolean
                      description: Whether the container must run as a user other than root.
                    readOnlyRootFilesystem:
                      type: boolean
                      description: Whether the root file system is read-only.
                    allowPrivilegeEscalation:
                      type: boolean
                      description: Whether a process can gain more privileges than its parent.
                    capabilities:
                      type: object
                      properties:
                        add:
                          type: array
                          maxItems: 100
                          items:
                            type: string
                            maxLength: 65536
                            minLength: 1
                          description: Capabilities to add.
                        drop:
                          type: array
                          maxItems: 100
                          items:
                            type: string
                            maxLength: 65536
                            minLength: 1
                          description: Capabilities to drop.
                      description: Linux capabilities to add or drop.
                    seccompProfile:
                      type: object
                      required:
                        - type
                      properties:
                        type:
                          type: string
                          enum:
                            - RuntimeDefault
                            - Unconfined
                            - Localhost
                          description: RuntimeDefault, Unconfined or Localhost.
                        localhostProfile:
                          type: string
                          maxLength: 65536
                          minLength: 1
                          description: The path of the profile on the node, for the type Localhost.
                      description: The seccomp profile.
                  description: The main container's security context.
                serviceAccountName:
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                  maxLength: 253
                  description: ServiceAccount of the pods; the namespace's default one if unset.
                imagePullSecrets:
                  type: array
                  maxItems: 100
                  items:
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        type: string
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        maxLength: 253
                        description: The Secret's name.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  description: Secrets with credentials for the image registries.
                tolerations:
                  type: array
                  maxItems: 100
                  items:
                    type: object
                    properties:
                      key:
                        type: string
                        pattern: ^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                        maxLength: 317
                        description: Key of the taint; all taints by default.
                      operator:
                        type: string
                        enum:
                          - Equal
                          - Exists
                        description: Equal matches the taint's value; Exists matches any value.
                      value:
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                        maxLength: 63
                        description: Value of the taint.
                      effect:
                        type: string
                        enum:
                          - NoSchedule
                          - PreferNoSchedule
                          - NoExecute
                        description: Effect of the taint; all effects by default.
                      tolerationSeconds:
                        type: integer
                        format: int64
                        minimum: 0
                        description: How long a NoExecute taint is tolerated; unlimited by default.
                  description: Node taints that the pods tolerate.
                affinity:
                  type: object
                  properties:
                    nodeAffinity:
                      type: object
                      properties:
                        requiredDuringSchedulingIgnoredDuringExecution:
                          type: object
                          required:
                            - nodeSelectorTerms
                          properties:
                            nodeSelectorTerms:
                              type: array
                              maxItems: 100
                              items:
                                type: object
                                properties:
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
                                            - Gt
                                            - Lt
                                          description: The operator that relates the key to the values.
                                        values:
                                          type: array
                                          maxItems: 100
                                          items:
                                            type: string
                                            maxLength: 65536
                                          description: The values for the operator.
                                    description: Requirements on the node's labels.
                                  matchFields:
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
                                            - Gt
                                            - Lt
                                          description: The operator that relates the key to the values.
                                        values:
                                          type: array
                                          maxItems: 100
                                          items:
                                            type: string
                                            maxLength: 65536
                                          description: The values for the operator.
                                    description: Requirements on the node's fields (metadata.name).
                              description: Node selector terms, of which at least one must match.
                          description: Required node selector terms.
                        preferredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          maxItems: 100
                          items:
                            type: object
                            required:
                              - weight
                              - preference
                            properties:
                              weight:
                                type: integer
                                format: int32
                                minimum: 1
                                maximum: 100
                                description: The weight of this preference.
                              preference:
                                type: object
                                properties:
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
                                            - Gt
                                            - Lt
                                          description: The operator that relates the key to the values.
                                        values:
                                          type: array
                                          maxItems: 100
                                          items:
                                            type: string
                                            maxLength: 65536
                                          description: The values for the operator.
                                    description: Requirements on the node's labels.
                                  matchFields:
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
                                            - Gt
                                            - Lt
                                          description: The operator that relates the key to the values.
                                        values:
                                          type: array
                                          maxItems: 100
                                          items:
                                            type: string
                                            maxLength: 65536
                                          description: The values for the operator.
                                    description: Requirements on the node's fields (metadata.name).
                                description: The node selector term that preferred nodes match.
                          description: Preferred node selector terms.
                      description: 'Node affinity: the nodes on which the pods may or should run.'
                    podAffinity:
                      type: object
                      properties:
                        requiredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          maxItems: 100
                          items:
                            type: object
                            required:
                              - topologyKey
                            properties:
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
                                description: Selects the pods by label; none by default.
                              topologyKey:
                                type: string
                                pattern: ^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                                maxLength: 317
                                description: The node label that defines the topology domain, such as kubernetes.io/hostname.
                              namespaces:
                                type: array
                                maxItems: 100
                                items:
                                  type: string
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  maxLength: 63
                                description: Namespaces of the pods; the workload's own by default.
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
                                description: Selects the pods' namespaces by label.
                          description: Required pod affinity terms.
                        preferredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          maxItems: 100
                          items:
                            type: object
                            required:
                              - weight
                              - podAffinityTerm
                            properties:
                              weight:
                                type: integer
                                format: int32
                                minimum: 1
                                maximum: 100
                                description: The weight of this preference.
                              podAffinityTerm:
                                type: object
                                required:
                                  - topologyKey
                                properties:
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
                                    description: Selects the pods by label; none by default.
                                  topologyKey:
                                    type: string
                                    pattern: ^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                                    maxLength: 317
                                    description: The node label that defines the topology domain, such as kubernetes.io/hostname.
                                  namespaces:
                                    type: array
                                    maxItems: 100
                                    items:
                                      type: string
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                      maxLength: 63
                                    description: Namespaces of the pods; the workload's own by default.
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
                                    description: Selects the pods' namespaces by label.
                                description: The pod affinity term to which the weight applies.
                          description: Preferred pod affinity terms.
                      description: 'Pod affinity: the pods to be co-located with.'
                    podAntiAffinity:
                      type: object
                      properties:
                        requiredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          maxItems: 100
                          items:
                            type: object
                            required:
                              - topologyKey
                            properties:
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
                                description: Selects the pods by label; none by default.
                              topologyKey:
                                type: string
                                pattern: ^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                                maxLength: 317
                                description: The node label that defines the topology domain, such as kubernetes.io/hostname.
                              namespaces:
                                type: array
                                maxItems: 100
                                items:
                                  type: string
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  maxLength: 63
                                description: Namespaces of the pods; the workload's own by default.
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
                                description: Selects the pods' namespaces by label.
                          description: Required pod affinity terms.
                        preferredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          maxItems: 100
                          items:
                            type: object
                            required:
                              - weight
                              - podAffinityTerm
                            properties:
                              weight:
                                type: integer
                                format: int32
                                minimum: 1
                                maximum: 100
                                description: The weight of this preference.
                              podAffinityTerm:
                                type: object
                                required:
                                  - topologyKey
                                properties:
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
                                    description: Selects the pods by label; none by default.
                                  topologyKey:
                                    type: string
                                    pattern: ^(([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                                    maxLength: 317
                                    description: The node label that defines the topology domain, such as kubernetes.io/hostname.
                                  namespaces:
                                    type: array
                                    maxItems: 100
                                    items:
                                      type: string
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                      maxLength: 63
                                    description: Namespaces of the pods; the workload's own by default.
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
                                    description: Selects the pods' namespaces by label.
                                description: The pod affinity term to which the weight applies.
                          description: Preferred pod affinity terms.
                      description: 'Pod anti-affinity: the pods not to be co-located with.'
                  description: Node affinity, pod affinity and pod anti-affinity.
                suspend:
                  type: boolean
                  description: Whether the workload is suspended.
                  default: false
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
                  description: A whole PodTemplateSpec. The short fields are merged over it; the main container is the one
                    named main, else the first.
                guard:
                  type: object
                  properties:
                    leaseDuration:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                      maxLength: 32
                      description: The lease duration, which determines how soon another pod takes over from a lost node.
                      default: 15s
                    standbys:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 8
                      description: The number of standby pods that wait to take over a process or service.
                      default: 0
                    outageTolerance:
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                      maxLength: 32
                      description: For how long witnesses on other nodes keep the program running without the API server;
                        15m unless set, and `0s` for no witnesses.
                    resources:
                      type: object
                      properties:
                        cpuRequest:
                          type: string
                          pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                          maxLength: 32
                          description: The CPU request, such as 100m.
                        memoryRequest:
                          type: string
                          pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                          maxLength: 32
                          description: The memory request, such as 64Mi.
                        cpuLimit:
                          type: string
                          pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                          maxLength: 32
                          description: The CPU limit.
                        memoryLimit:
                          type: string
                          pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]{1,2})?$
                          maxLength: 32
                          description: The memory limit.
                      description: CPU and memory of the agent. By default it has a CPU limit only if another container has,
                        and keeps a pod Guaranteed.
                    enabled:
                      type: boolean
                      description: Set to false to leave the workload unguarded, also where the controller's `guard.default`
                        is on.
                    passive:
                      type: array
                      maxItems: 100
                      items:
                        type: string
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        maxLength: 63
                      description: Names of sidecars and init containers that run without the lease, also in a standby. List
                        only those that write nothing shared, such as a metrics exporter.
                    prePull:
                      type: boolean
                      description: Set to true to keep the pod's images pulled on every node that could take it, by a DaemonSet.
                        Changing this restarts no pod.
                  description: Makes the workload hold a lease itself, so that it fails over from a lost node and never runs
                    twice.
                restartOnChange:
                  type: boolean
                  description: Whether its pods are replaced when a ConfigMap that they use changes; false by default. Cron
                    runs always see the current content.
                user:
                  type: string
                  pattern: ^[A-Za-z_][-A-Za-z0-9_.@]*$
                  maxLength: 256
                  description: The account that a host program runs as; that of `highlander up` by default.
                envFile:
                  type: string
                  pattern: ^/[^:\x00]*$
                  maxLength: 1024
                  description: A file of a host program's variables, in the syntax of systemd's EnvironmentFile. It is read
                    at each start, and `env` overrides it.
                workingDir:
                  type: string
                  pattern: ^/[^:\x00]*$
                  maxLength: 1024
                  description: The directory in which the program starts; by default the image's, or the home of a host program's
                    account.
                failover:
                  type: boolean
                  description: Lets a host program run on any live server of a shared store, and never on two at once. It
                    is stopped when it cannot prove that it is the only copy.
                server:
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                  maxLength: 253
                  description: The server of a host program. With `failover` it runs elsewhere while that server is away;
                    otherwise it waits.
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
                  description: The main container's liveness probe. If it fails, the program is stopped and restarted.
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
                  description: The main container's readiness probe. The workload is healthy only while it passes.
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
                  description: The main container's startup probe. The other probes wait until it has passed.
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
                  description: The main container's `postStart` and `preStop` hooks, and its `stopSignal`, such as SIGQUIT.
                maxRestarts:
                  type: integer
                  format: int32
                  minimum: -1
                  maximum: 1000000
                  description: How many consecutive times a failed pod is replaced, also by a standby; -1 for no limit. Ten
                    minutes without a failure reset the count. Restarts in place do not count. A host program has no limit
                    by default.
                  default: 5
                nodeLossPolicy:
                  type: string
                  enum:
                    - wait
                    - replace
                  description: 'What happens when its node is unreachable: wait for the node, or replace the pod, which runs
                    it twice if the node was only partitioned.'
                  default: wait
                startAtBoot:
                  type: boolean
                  description: Whether a host program that has completed starts again after its server has rebooted, like
                    cron's @reboot; false by default.
                restartDelay:
                  type: string
                  pattern: ^([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+$
                  maxLength: 32
                  description: A fixed pause before each restart, of at least 1s. By default the pause grows with each failure
                    in a row.
                stopAsGroup:
                  type: boolean
                  description: Whether a host program's whole process group gets its stop signal at once; false by default.
                stdin:
                  type: boolean
                  description: Whether a host program's standard input stays open, and empty; by default it is /dev/null.
              description: The desired state.
            status:
              type: object
              properties:
                active:
                  type: boolean
                  description: Whether the workload is running.
                healthy:
                  type: boolean
                  description: Whether the workload is in its desired state and ready.
                phase:
                  type: string
                  enum:
                    - Pending
                    - Scheduled
                    - Running
                    - Replacing
                    - BackingOff
                    - Stalled
                    - Suspended
                    - Completed
                    - Failed
                    - Refused
                    - Stopping
                    - Unknown
                  description: The workload's phase.
                observedGeneration:
                  type: integer
                  format: int64
                  minimum: 0
                  description: The generation that this status refers to.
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
                  description: The workload's conditions.
                lastError:
                  type: string
                  maxLength: 65536
                  description: The last error.
                lastTransitionTime:
                  type: string
                  maxLength: 65536
                  description: When active or healthy last changed.
                podName:
                  type: string
                  maxLength: 65536
                  description: The pod of a process.
                restarts:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The number of restarts.
                failuresInRow:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The number of consecutive pod failures.
                replicas:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The number of pods of a service or persistent set.
                readyReplicas:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The number of ready pods.
                selector:
                  type: string
                  maxLength: 65536
                  description: The label selector of those pods.
                activeJobs:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The number of a cron job's active runs.
                lastScheduleTime:
                  type: string
                  maxLength: 65536
                  description: When a cron job's last run started.
                guard:
                  type: object
                  properties:
                    holder:
                      type: string
                      maxLength: 65536
                      description: The pod that holds the lease; for a persistent set, a comma-separated list.
                    epoch:
                      type: integer
                      format: int64
                      minimum: 0
                      description: The fencing token that the holder sees as HIGHLANDER_EPOCH; of a persistent set the highest.
                    standbys:
                      type: integer
                      format: int32
                      minimum: 0
                      description: The number of standby pods.
                    lastFailoverTime:
                      type: string
                      maxLength: 65536
                      description: When the lease's holder last changed.
                    lastFailoverCause:
                      type: string
                      maxLength: 65536
                      description: 'Why: released, switchover, drill, expired, vanished, renewal-failed (the gate stopped
                        the program because the lease could not be renewed) or crashed (the container was killed).'
                    lastFailoverGapMillis:
                      type: integer
                      format: int64
                      minimum: 0
                      description: From the old holder's release or last renewal to the new holder's grant, by the two nodes'
                        clocks.
                    outdatedPods:
                      type: array
                      items:
                        type: string
                        maxLength: 65536
                      description: The pods that have the guard of version 0.2.0 or 0.3.0, which the controller does not replace.
                    remedy:
                      type: string
                      maxLength: 65536
                      description: How to give those pods the current guard.
                    protection:
                      type: string
                      maxLength: 65536
                      description: 'Whether the program would outlast an outage of the API server: Protected, Unprotected
                        or Off. OnWitnesses while it does; AwaitingWitnesses while a failover waits for one.'
                    protectionMessage:
                      type: string
                      maxLength: 65536
                      description: Why it is not protected, and what to do.
                    witnesses:
                      type: array
                      items:
                        type: string
                        maxLength: 65536
                      description: The standbys and controllers that vouch for the holder during an outage.
                    guardedContainers:
                      type: array
                      items:
                        type: string
                        maxLength: 65536
                      description: The containers that run only under the lease.
                    passiveContainers:
                      type: array
                      items:
                        type: string
                        maxLength: 65536
                      description: The containers that are declared to run without the lease.
                    unguardedContainers:
                      type: array
                      items:
                        type: string
                        maxLength: 65536
                      description: The other containers that run without the lease, such as those that a webhook adds.
                    warnings:
                      type: array
                      items:
                        type: string
                        maxLength: 65536
                      description: What the guard does not provide for this workload, and what to do.
                    lastFailoverOutage:
                      type: string
                      maxLength: 65536
                      description: From the old holder's release or last renewal until the new holder was ready, such as `6
                        min 21 s`. Absent until then, and if no controller saw it.
                    lastFailoverOutageMillis:
                      type: integer
                      format: int64
                      minimum: 0
                      description: The last failover's outage in milliseconds.
                  description: 'For a guarded workload: the state of its lease.'
                lastResult:
                  type: string
                  maxLength: 65536
                  description: The result of a cron job's last run that has ended.
                nextScheduleTime:
                  type: string
                  maxLength: 65536
                  description: When a cron job's next run starts; absent while it is suspended.
              description: The observed state.
              default:
                observedGeneration: 0
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Active
          type: boolean
          jsonPath: .status.active
          description: Whether the workload is running.
        - name: Healthy
          type: boolean
          jsonPath: .status.healthy
          description: Whether it is in its desired state and ready.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: When it was created.
        - name: Phase
          type: string
          jsonPath: .status.phase
          description: The workload's phase.
          priority: 1
        - name: Pod
          type: string
          jsonPath: .status.podName
          description: Its pod.
          priority: 1
        - name: Restarts
          type: integer
          jsonPath: .status.restarts
          description: The number of restarts.
          priority: 1
        - name: Image
          type: string
          jsonPath: .spec.image
          description: The image of the main container.
          priority: 1
        - name: Error
          type: string
          jsonPath: .status.lastError
          description: The last error.
          priority: 1
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Healthy")].reason
          description: Why it is healthy or not.
          priority: 1
        - name: Holder
          type: string
          jsonPath: .status.guard.holder
          description: The pod that holds the lease of its guard.
          priority: 1
