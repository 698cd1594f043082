# Generated from the Java records in resources/; do not edit. To regenerate it, run scripts/generate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: shardinstances.shard.io
  annotations:
    highlander.plexobject.io/release: 0.11.0
spec:
  group: shard.io
  scope: Namespaced
  names:
    kind: ShardInstance
    listKind: ShardInstanceList
    plural: shardinstances
    singular: shardinstance
    shortNames:
      - shinst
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
          description: 'One shard: the ranges that it owns, and its worker''s status.'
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
                  maxLength: 253
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
            spec:
              type: object
              required:
                - shardId
              properties:
                shardId:
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                  maxLength: 253
                  description: The shard's name.
                config:
                  type: string
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                  maxLength: 253
                  description: The ShardConfig to which it belongs.
                epoch:
                  type: integer
                  format: int64
                  minimum: 0
                  description: The fencing token, which increases with every change of the shard's assignment.
                holder:
                  type: string
                  maxLength: 65536
                  description: The process that may act for the shard.
                hashRange:
                  type: object
                  required:
                    - start
                    - end
                  properties:
                    start:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 4294967295
                      description: The range's first position on the hash ring.
                    end:
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 4294967295
                      description: The range's last position on the hash ring, inclusive.
                  description: The first of the shard's hash ranges.
                hashRanges:
                  type: array
                  maxItems: 8192
                  items:
                    type: object
                    required:
                      - start
                      - end
                    properties:
                      start:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 4294967295
                        description: The range's first position on the hash ring.
                      end:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 4294967295
                        description: The range's last position on the hash ring, inclusive.
                  description: The hash ranges that the shard owns.
                leaving:
                  type: array
                  maxItems: 1000
                  items:
                    type: object
                    required:
                      - to
                      - epoch
                      - hashRanges
                    properties:
                      to:
                        type: string
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        maxLength: 253
                        description: The shard that will own them.
                      epoch:
                        type: integer
                        format: int64
                        minimum: 0
                        description: The shard's first epoch without these ranges.
                      since:
                        type: string
                        maxLength: 65536
                        description: When the move began.
                      hashRanges:
                        type: array
                        maxItems: 8192
                        items:
                          type: object
                          required:
                            - start
                            - end
                          properties:
                            start:
                              type: integer
                              format: int64
                              minimum: 0
                              maximum: 4294967295
                              description: The range's first position on the hash ring.
                            end:
                              type: integer
                              format: int64
                              minimum: 0
                              maximum: 4294967295
                              description: The range's last position on the hash ring, inclusive.
                        description: The hash ranges that are moving.
                  description: Ranges that its worker must release.
                arriving:
                  type: array
                  maxItems: 1000
                  items:
                    type: object
                    required:
                      - from
                      - epoch
                      - hashRanges
                    properties:
                      from:
                        type: string
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        maxLength: 253
                        description: The shard that still owns them.
                      epoch:
                        type: integer
                        format: int64
                        minimum: 0
                        description: The shard's epoch in which the move was announced.
                      hashRanges:
                        type: array
                        maxItems: 8192
                        items:
                          type: object
                          required:
                            - start
                            - end
                          properties:
                            start:
                              type: integer
                              format: int64
                              minimum: 0
                              maximum: 4294967295
                              description: The range's first position on the hash ring.
                            end:
                              type: integer
                              format: int64
                              minimum: 0
                              maximum: 4294967295
                              description: The range's last position on the hash ring, inclusive.
                        description: The hash ranges that are moving.
                  description: Ranges that are moving to this shard.
                recovering:
                  type: array
                  maxItems: 8192
                  items:
                    type: object
                    required:
                      - start
                      - end
                    properties:
                      start:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 4294967295
                        description: The range's first position on the hash ring.
                      end:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 4294967295
                        description: The range's last position on the hash ring, inclusive.
                  description: Ranges whose earlier worker died. Their tasks are recorded, to find an object that kills workers.
              description: The desired state.
            status:
              type: object
              properties:
                phase:
                  type: string
                  enum:
                    - Pending
                    - Running
                    - Draining
                    - Migrating
                    - Terminating
                    - Failed
                  description: The shard's phase.
                epoch:
                  type: integer
                  format: int64
                  minimum: 0
                  description: The epoch up to which the worker has released the ranges taken from it.
                holder:
                  type: object
                  required:
                    - token
                  properties:
                    token:
                      type: string
                      maxLength: 65536
                      minLength: 1
                      description: A unique token, generated when the process starts.
                    pod:
                      type: string
                      maxLength: 65536
                      description: The name of the process's pod.
                    podUid:
                      type: string
                      maxLength: 65536
                      description: Its pod's uid.
                    zone:
                      type: string
                      maxLength: 65536
                      description: The zone where it runs.
                    state:
                      type: string
                      enum:
                        - Acting
                        - Stopping
                        - Ended
                      description: Whether the worker is staying or leaving.
                  description: The process that acts for the shard.
                candidate:
                  type: object
                  required:
                    - token
                  properties:
                    token:
                      type: string
                      maxLength: 65536
                      minLength: 1
                      description: A unique token, generated when the process starts.
                    pod:
                      type: string
                      maxLength: 65536
                      description: The name of the process's pod.
                    podUid:
                      type: string
                      maxLength: 65536
                      description: Its pod's uid.
                    zone:
                      type: string
                      maxLength: 65536
                      description: The zone where it runs.
                    state:
                      type: string
                      enum:
                        - Acting
                        - Stopping
                        - Ended
                      description: Whether the worker is staying or leaving.
                  description: Another process that waits to take over.
                heartbeat:
                  type: integer
                  format: int64
                  minimum: 0
                  description: A counter of the worker's heartbeats.
                leaseMillis:
                  type: integer
                  format: int64
                  minimum: 0
                  description: How long after a report the worker may act, in milliseconds.
                lastHeartbeat:
                  type: string
                  maxLength: 65536
                  description: The time of the worker's last heartbeat.
                load:
                  type: number
                  minimum: 0
                  maximum: 1
                  description: The fraction of the worker's capacity in use, 0 to 1.
                capacity:
                  type: integer
                  format: int32
                  minimum: 0
                  description: How many keys it can process concurrently.
                queueDepth:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The number of keys in the shard's work queue.
                keys:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The number of keys that the shard owns.
                assignedResources:
                  type: array
                  maxItems: 20
                  items:
                    type: string
                    maxLength: 65536
                  description: A sample of its keys.
                processed:
                  type: integer
                  format: int64
                  minimum: 0
                  description: Keys processed since the process started.
                failed:
                  type: integer
                  format: int64
                  minimum: 0
                  description: Failed attempts since the process started.
                deadLetters:
                  type: array
                  maxItems: 20
                  items:
                    type: object
                    required:
                      - key
                    properties:
                      key:
                        type: string
                        maxLength: 65536
                        description: The object, as kind/namespace/name.
                      attempts:
                        type: integer
                        format: int32
                        minimum: 0
                        description: The number of attempts.
                      reason:
                        type: string
                        maxLength: 65536
                        description: The last error.
                      since:
                        type: string
                        maxLength: 65536
                        description: When the retries ended.
                  description: 'The latest dead letters: objects that have used up their attempts.'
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
                  description: The shard's conditions.
                deadLetterCount:
                  type: integer
                  format: int32
                  minimum: 0
                  description: The number of all its dead letters.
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
                readError:
                  type: string
                  maxLength: 65536
                  description: Why the worker cannot read its objects. Its keys then move to other workers.
                release:
                  type: object
                  required:
                    - epoch
                    - busy
                  properties:
                    epoch:
                      type: integer
                      format: int64
                      minimum: 0
                      description: The epoch up to which the worker has released all ranges but the busy ones.
                    busy:
                      type: array
                      maxItems: 8192
                      items:
                        type: object
                        required:
                          - start
                          - end
                        properties:
                          start:
                            type: integer
                            format: int64
                            minimum: 0
                            maximum: 4294967295
                            description: The range's first position on the hash ring.
                          end:
                            type: integer
                            format: int64
                            minimum: 0
                            maximum: 4294967295
                            description: The range's last position on the hash ring, inclusive.
                      description: Leaving ranges with a task in flight.
                  description: Set while tasks in flight delay a part of a move.
                recovered:
                  type: array
                  maxItems: 8192
                  items:
                    type: object
                    required:
                      - start
                      - end
                    properties:
                      start:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 4294967295
                        description: The range's first position on the hash ring.
                      end:
                        type: integer
                        format: int64
                        minimum: 0
                        maximum: 4294967295
                        description: The range's last position on the hash ring, inclusive.
                  description: The ranges of spec.recovering whose objects have been processed again.
                retries:
                  type: array
                  items:
                    type: object
                    required:
                      - request
                    properties:
                      request:
                        type: string
                        maxLength: 65536
                        description: The name of the request's annotation.
                      queued:
                        type: integer
                        format: int32
                        minimum: 0
                        description: How many dead letters were queued again.
                  description: The worker's responses to `highlander shards retry`.
              description: The observed state.
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Config
          type: string
          jsonPath: .spec.config
          description: The ShardConfig that it belongs to.
        - name: Phase
          type: string
          jsonPath: .status.phase
          description: The shard's phase.
        - name: Keys
          type: integer
          jsonPath: .status.keys
          description: How many keys it has.
        - name: Load
          type: number
          jsonPath: .status.load
          description: Its load, 0 to 1.
        - name: Queue
          type: integer
          jsonPath: .status.queueDepth
          description: Keys in its work queue.
        - name: Epoch
          type: integer
          jsonPath: .spec.epoch
          description: The fencing token, which grows with each change of its ranges.
        - name: Heartbeat
          type: date
          jsonPath: .status.lastHeartbeat
          description: When its worker last reported.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: When it joined.
        - name: Pod
          type: string
          jsonPath: .status.holder.pod
          description: Its worker.
          priority: 1
        - name: Zone
          type: string
          jsonPath: .status.holder.zone
          description: The zone of its worker.
          priority: 1
        - name: Processed
          type: integer
          jsonPath: .status.processed
          description: Keys processed since the worker started.
          priority: 1
        - name: Failed
          type: integer
          jsonPath: .status.failed
          description: Failed attempts since the worker started.
          priority: 1
