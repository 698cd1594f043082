# Generated from the Java records in resources/; do not edit. To regenerate it, run scripts/generate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: workloadrecords.highlander.plexobject.io
  annotations:
    highlander.plexobject.io/release: 0.11.0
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
                    work:
                      type: string
                      maxLength: 65536
                      description: A digest of that spec which leaves out the controller's settings.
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
                      description: Identifies the attempt.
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
                      description: The start and end of its output, with timestamps.
                    message:
                      type: string
                      maxLength: 65536
                      description: Why the attempt failed.
                  description: The last exit of the main container whose log was saved.
                succeeded:
                  type: array
                  items:
                    type: string
                    maxLength: 65536
                  description: The last 100 ranges of a cron job's scheduled times whose runs all succeeded, each as FIRST/LAST
                    ZONE SCHEDULE.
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
                        description: Why it ended, as a human-readable message.
                  description: Who ran the workload, oldest first. Only in a record whose name begins with timeline.
                timelineSince:
                  type: string
                  maxLength: 65536
                  description: The time since which the timeline is complete.
                backlog:
                  type: object
                  properties:
                    owed:
                      type: array
                      items:
                        type: object
                        properties:
                          first:
                            type: string
                            maxLength: 65536
                            description: The first time.
                          last:
                            type: string
                            maxLength: 65536
                            description: The last time.
                          count:
                            type: integer
                            format: int32
                            description: How many times there are.
                          expression:
                            type: string
                            maxLength: 65536
                            description: The schedule that gives the times between them.
                          timeZone:
                            type: string
                            maxLength: 65536
                            description: Its time zone.
                          catchUp:
                            type: boolean
                            description: Whether these times come from catchUpPolicy rather than from a backfill.
                      description: The times that have not started.
                    started:
                      type: array
                      items:
                        type: object
                        properties:
                          time:
                            type: string
                            maxLength: 65536
                            description: The scheduled time.
                          job:
                            type: string
                            maxLength: 65536
                            description: The name of its first Job.
                          expression:
                            type: string
                            maxLength: 65536
                            description: The schedule to which the time belongs.
                          timeZone:
                            type: string
                            maxLength: 65536
                            description: Its time zone.
                          cancelled:
                            type: boolean
                            description: Whether it was cancelled, so that no further Job starts for it.
                      description: The times whose Jobs may start or have started, and have no result yet.
                    failures:
                      type: array
                      items:
                        type: object
                        properties:
                          time:
                            type: string
                            maxLength: 65536
                            description: The scheduled time.
                          job:
                            type: string
                            maxLength: 65536
                            description: The name of its last Job.
                          error:
                            type: string
                            maxLength: 65536
                            description: Why it failed.
                      description: The last 1000 times that failed and have not succeeded since.
                    counts:
                      type: object
                      properties:
                        succeeded:
                          type: integer
                          format: int32
                          description: Times that succeeded.
                        failed:
                          type: integer
                          format: int32
                          description: Times that failed.
                        cancelled:
                          type: integer
                          format: int32
                          description: Times that were cancelled.
                        missed:
                          type: integer
                          format: int32
                          description: Times that were past startingDeadlineSeconds.
                      description: How many times have ended since the backlog was last empty.
                  description: The past times that a cron job has yet to run, and how those before them ended.
                failures:
                  type: object
                  properties:
                    fingerprint:
                      type: string
                      maxLength: 65536
                      description: The spec that failed.
                    count:
                      type: integer
                      format: int32
                      description: How many pods have failed in a row.
                    time:
                      type: string
                      maxLength: 65536
                      description: When the last one failed.
                    pods:
                      type: array
                      items:
                        type: string
                        maxLength: 65536
                      description: The uids of the last pods that were counted, oldest first.
                  description: The failures of a process that count against maxRestarts.
                runs:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 65536
                        description: The name of its first Job.
                      scheduledAt:
                        type: string
                        maxLength: 65536
                        description: Its scheduled time; empty for a manual run.
                      startedAt:
                        type: string
                        maxLength: 65536
                        description: When it started.
                      finishedAt:
                        type: string
                        maxLength: 65536
                        description: When it ended.
                      result:
                        type: string
                        enum:
                          - Waiting
                          - Running
                          - Succeeded
                          - Failed
                          - TimedOut
                          - Interrupted
                          - Stopped
                        description: Its outcome.
                      message:
                        type: string
                        maxLength: 65536
                        description: Why it did not succeed.
                      attemptCount:
                        type: integer
                        format: int32
                        description: How many attempts it made.
                      attempts:
                        type: array
                        items:
                          type: object
                          properties:
                            id:
                              type: string
                              maxLength: 65536
                              description: The uid of its pod, and the number of restarts in that pod before it.
                            pod:
                              type: string
                              maxLength: 65536
                              description: The name of its pod.
                            container:
                              type: string
                              maxLength: 65536
                              description: The main container, or the init container in which the attempt ended.
                            startedAt:
                              type: string
                              maxLength: 65536
                              description: When it started.
                            finishedAt:
                              type: string
                              maxLength: 65536
                              description: When it ended, if that is known.
                            result:
                              type: string
                              enum:
                                - Waiting
                                - Running
                                - Succeeded
                                - Failed
                                - TimedOut
                                - Interrupted
                                - Stopped
                              description: Its outcome.
                            cause:
                              type: string
                              enum:
                                - None
                                - ExitCode
                                - Signal
                                - OOMKilled
                                - Probe
                                - InitContainer
                                - StartFailed
                                - Deadline
                                - StopRequested
                                - PodDeleted
                                - Evicted
                                - LeaseLost
                                - NodeLost
                              description: Why it did not succeed, in one word.
                            exitCode:
                              type: integer
                              format: int32
                              description: The exit code; -1 if there is none.
                            message:
                              type: string
                              maxLength: 65536
                              description: Why it did not succeed.
                            output:
                              type: string
                              maxLength: 65536
                              description: The start and end of its output with timestamps, if they are kept.
                            server:
                              type: string
                              maxLength: 65536
                              description: The server on which a host program ran.
                        description: Its last attempts, oldest first, as far as they were observed and there is room.
                      parameters:
                        type: object
                        additionalProperties:
                          type: string
                          maxLength: 65536
                        description: The values of its cron job's parameters, as far as there is room.
                      startedBy:
                        type: string
                        maxLength: 65536
                        description: Who started it with `highlander run` or the console; empty for a scheduled time.
                      stoppedBy:
                        type: string
                        maxLength: 65536
                        description: Who stopped it.
                  description: A cron job's last 100 runs, oldest first. Only in a record whose name begins with runs.
      subresources:
        status: {}
