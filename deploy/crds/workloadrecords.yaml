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
      subresources:
        status: {}
