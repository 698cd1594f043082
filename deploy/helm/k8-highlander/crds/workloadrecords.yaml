# Generated from the Java records in resources/; do not edit. To regenerate it, run scripts/generate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: workloadrecords.highlander.plexobject.io
spec:
  group: highlander.plexobject.io
  scope: Namespaced
  names:
    kind: WorkloadRecord
    listKind: WorkloadRecordList
    plural: workloadrecords
    singular: workloadrecord
    shortNames:
      - wlrec
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          description: The controller's record of a workload's runs and exits, which outlives its pods.
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              type: object
              properties:
                completion:
                  type: object
                  properties:
                    fingerprint:
                      type: string
                      maxLength: 65536
                      description: The spec that completed; empty after a change of the spec.
                    time:
                      type: string
                      maxLength: 65536
                      description: When this was recorded.
                  description: Whether a process has completed.
                schedule:
                  type: object
                  properties:
                    expression:
                      type: string
                      maxLength: 65536
                      description: The schedule that is followed; empty while suspended.
                    timeZone:
                      type: string
                      maxLength: 65536
                      description: Its time zone, if it names one.
                    cursor:
                      type: string
                      maxLength: 65536
                      description: No scheduled time up to this one is started any more.
                    missed:
                      type: string
                      maxLength: 65536
                      description: The last scheduled time that was missed, until a run starts on time again.
                  description: A cron job's position in its schedule.
                lastRun:
                  type: object
                  properties:
                    job:
                      type: string
                      maxLength: 65536
                      description: Its Job.
                    time:
                      type: string
                      maxLength: 65536
                      description: When it ended.
                    error:
                      type: string
                      maxLength: 65536
                      description: Why it failed; empty if it succeeded.
                  description: The last run of a cron job that ended.
                lastExit:
                  type: object
                  properties:
                    id:
                      type: string
                      maxLength: 65536
                      description: The uid of the pod and the start time of the container.
                    pod:
                      type: string
                      maxLength: 65536
                      description: The name of the pod.
                    exitCode:
                      type: integer
                      format: int32
                      description: The exit code.
                    time:
                      type: string
                      maxLength: 65536
                      description: When it exited.
                    log:
                      type: string
                      maxLength: 65536
                      description: Its last log lines, with timestamps.
                  description: The last exit of the main container whose log was saved.
                succeeded:
                  type: array
                  items:
                    type: string
                    maxLength: 65536
                  description: The last 100 ranges of a cron job's scheduled times whose runs all succeeded, each as FIRST/LAST.
                timeline:
                  type: array
                  items:
                    type: object
                    properties:
                      slot:
                        type: string
                        maxLength: 65536
                        description: The ordinal of a persistent set's pod.
                      pod:
                        type: string
                        maxLength: 65536
                        description: The name of the pod.
                      node:
                        type: string
                        maxLength: 65536
                        description: Its node.
                      lease:
                        type: string
                        maxLength: 65536
                        description: With a guard, the name of the Lease.
                      podUid:
                        type: string
                        maxLength: 65536
                        description: Without a guard, the uid of the pod.
                      restarts:
                        type: integer
                        format: int32
                        description: Without a guard, how often the container had restarted in its pod.
                      epoch:
                        type: integer
                        format: int64
                        minimum: 0
                        description: The epoch; 0 if it is unknown.
                      from:
                        type: string
                        maxLength: 65536
                        description: When it began, if that was observed.
                      to:
                        type: string
                        maxLength: 65536
                        description: When it ended, if that was observed.
                      state:
                        type: string
                        maxLength: 65536
                        description: ONGOING, ENDED, or UNCONFIRMED if nobody reported its end.
                      predecessor:
                        type: string
                        maxLength: 65536
                        description: DIRECT if it followed straight on the period before, MISSED if others may lie between,
                          or UNRELATED.
                      reason:
                        type: string
                        maxLength: 65536
                        description: Why it ended, in one word.
                      message:
                        type: string
                        maxLength: 65536
                        description: The same in a sentence.
                  description: Who ran the workload, oldest first. Only in a record whose name begins with timeline.
                timelineSince:
                  type: string
                  maxLength: 65536
                  description: From when on the timeline leaves nothing out.
      subresources:
        status: {}
