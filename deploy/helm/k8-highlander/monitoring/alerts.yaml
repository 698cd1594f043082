# The chart wraps these rules in a PrometheusRule. A plain Prometheus can load this file by rule_files.
# The ServiceMonitor adds the label `tenant`. Without it, all controllers count as one tenant.
groups:
  - name: highlander
    rules:
      - alert: HighlanderNoLeader
        expr: max by (job, tenant) (k8_highlander_is_leader) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No controller leads tenant {{ $labels.tenant }}
          description: >-
            For a minute no controller has led. Running pods continue, but nothing is started, replaced or moved.
            See "nobody leads" in docs/operations.md.
      - alert: HighlanderTwoLeaders
        expr: sum by (job, tenant) (k8_highlander_is_leader) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Several controllers of tenant {{ $labels.tenant }} believe that they lead
          description: >-
            Fencing keeps the older one from changing anything that the newer one has written. Most likely they use different stores.
            See "two lead" in docs/operations.md.
      - alert: HighlanderAbsent
        expr: absent(k8_highlander_is_leader)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No controller can be scraped
          description: None runs, or Prometheus does not find or reach them, or its token is refused.
      - alert: HighlanderNoStandby
        expr: count by (job, tenant) (k8_highlander_is_leader) < 2
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Tenant {{ $labels.tenant }} has a single controller
          description: If it is lost, nobody takes over until another one starts.
      - alert: HighlanderLeadershipUnstable
        expr: sum by (job, tenant) (increase(k8_highlander_leadership_acquisitions_total[15m])) > 3
        labels:
          severity: warning
        annotations:
          summary: Leadership of tenant {{ $labels.tenant }} is flapping
          description: >-
            {{ $value | printf "%.0f" }} times within a quarter of an hour. The store answers too slowly, or the controllers get too little
            CPU, for the lease's TTL. See "leadership moves again and again" in docs/operations.md.
      - alert: HighlanderStoreFails
        expr: sum by (job, tenant, error_type) (rate(k8_highlander_db_errors_total[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Requests to the lease store fail ({{ $labels.error_type }})
          description: If it does so for longer than the lease lasts, the leader stops.
      - alert: HighlanderEpochsLost
        expr: increase(k8_highlander_failover_errors_total[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: The lease store has lost its epochs
          description: >-
            The fence has a higher epoch than the store, so nobody leads for one lease. Check the store's persistence.
            See "the store has lost its data" in docs/operations.md.
      - alert: HighlanderClusterUnreachable
        expr: k8_highlander_cluster_health == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.instance }} cannot reach cluster {{ $labels.cluster }}
          description: Its API server does not answer, or refuses what the controller wants to list; the controller's log says which.
      - alert: HighlanderWorkloadUnhealthy
        # Every controller reports the workloads; only the leader's series is used.
        expr: k8_highlander_workload_healthy == 0 and on (job, instance) k8_highlander_is_leader == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} is unhealthy"
          # The reason is no label of the alert: it changes while a pod crashes, which would restart the ten minutes.
          description: >-
            {{ with printf "k8_highlander_workload_unhealthy{instance=%q,type=%q,namespace=%q,name=%q}" $labels.instance $labels.type $labels.namespace $labels.name | query -}}
            The reason is {{ . | first | label "reason" }}. {{ end }}`kubectl describe` of its custom resource, or the console, says why.
      - alert: HighlanderWorkloadCrashing
        # The back-off grows to five minutes, so a shorter window would miss an old crash loop. The second one ends the alert sooner.
        expr: >-
          increase(k8_highlander_workload_errors_total{error_type="process-failed"}[1h]) > 3
          and increase(k8_highlander_workload_errors_total{error_type="process-failed"}[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} keeps failing"
          description: "`highlander logs {{ $labels.namespace }}/{{ $labels.name }} --previous` shows its exit code and last lines."
      - alert: HighlanderCronJobOverdue
        # A run is allowed twice the duration of the last success, and two hours for retries.
        expr: >-
          max by (job, tenant, namespace, name) (
          (time() - k8_highlander_cronjob_success_due_timestamp_seconds
          - (2 * k8_highlander_cronjob_last_success_duration_seconds or 0 * k8_highlander_cronjob_success_due_timestamp_seconds))
          and on (job, instance) k8_highlander_is_leader == 1) > 7200
        labels:
          severity: warning
        annotations:
          summary: "Cron job {{ $labels.namespace }}/{{ $labels.name }} has had no success for too long"
          description: "Its runs fail or hang, or it was left suspended. `highlander runs {{ $labels.namespace }}/{{ $labels.name }}` lists them."
      - alert: HighlanderCronRunLost
        expr: >-
          increase(k8_highlander_workload_errors_total{error_type=~"missed-schedule|run-failed"}[10m]) > 0
          or k8_highlander_workload_errors_total{error_type=~"missed-schedule|run-failed"}
          unless k8_highlander_workload_errors_total offset 10m
        labels:
          severity: warning
        annotations:
          summary: "Cron job {{ $labels.namespace }}/{{ $labels.name }} has lost a run ({{ $labels.error_type }})"
          description: Its events say which time was missed, or why the run failed.
      - alert: HighlanderWorkloadGivenUp
        # A counter begins with its first error, which is no increase yet.
        expr: >-
          increase(k8_highlander_workload_errors_total{error_type=~"restart-limit|refused"}[10m]) > 0
          or k8_highlander_workload_errors_total{error_type=~"restart-limit|refused"}
          unless k8_highlander_workload_errors_total offset 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} is no longer restarted ({{ $labels.error_type }})"
          description: It has failed too often, or cannot be run as it is written. Change it, or delete its pod to have it tried again.
      - alert: HighlanderGuardVacant
        # Without the instance, so that a change of leader does not restart the two minutes.
        expr: >-
          max by (job, tenant, type, namespace, name)
          (k8_highlander_guard_vacant == 1 and on (job, instance) k8_highlander_is_leader == 1)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} runs nowhere"
          description: No pod has held its lease for two minutes. `highlander describe` says why, and whether it is paused.
      - alert: HighlanderFailoverBlockedByStorage
        expr: >-
          max by (job, tenant, type, namespace, name, reason)
          (k8_highlander_guard_failover_blocked{reason=~"UnfencedVolume|DetachPending|VolumeInUse"} == 1
          and on (job, instance) k8_highlander_is_leader == 1)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} cannot leave its node ({{ $labels.reason }})"
          description: A volume blocks the failover. `highlander describe` names it, and says what you can do.
      - alert: HighlanderTenantPaused
        expr: max by (job, tenant) (k8_highlander_tenant_paused) == 1
        for: 4h
        labels:
          severity: warning
        annotations:
          summary: Tenant {{ $labels.tenant }} has been paused for four hours
          description: Nothing fails over or is rolled out. `highlander status` shows the reason; `highlander unpause --all` ends the pause.
      - alert: HighlanderWorkloadPaused
        expr: >-
          max by (job, tenant, type, namespace, name)
          (k8_highlander_workload_paused == 1 unless on (job, instance) k8_highlander_tenant_paused == 1)
        for: 4h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} has been paused for four hours"
          description: It does not fail over and is not rolled out. `highlander status` shows the reason; `highlander unpause` ends the pause.
      - alert: HighlanderGuardFailover
        expr: >-
          increase(k8_highlander_guard_failovers_total{cause=~"expired|vanished|renewal-failed"}[10m]) > 0
          or k8_highlander_guard_failovers_total{cause=~"expired|vanished|renewal-failed"}
          unless k8_highlander_guard_failovers_total offset 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} lost its lease ({{ $labels.cause }})"
          description: The program was stopped and started again. The event Failover or RenewalFailed names the pods and the gap.
      - alert: HighlanderGuardAtRisk
        expr: max by (job, tenant, type, namespace, name) (k8_highlander_guard_at_risk) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} would not survive the loss of its node"
          description: The console and `highlander describe` give the cause and the remedy.
      - alert: HighlanderGuardUnprotected
        expr: k8_highlander_guard_protected == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} has no witness"
          description: An outage of the API server would stop it. status.guard.protectionMessage says why.
      - alert: HighlanderGuardOnWitnesses
        expr: k8_highlander_guard_on_witnesses == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} runs on its witnesses"
          description: Its holder cannot renew the lease, and stops when the outage tolerance ends.
      - alert: HighlanderGuardAwaitingWitnesses
        expr: k8_highlander_guard_awaiting_witnesses == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The failover of {{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} waits for the outage tolerance"
          description: No witness can confirm that the old holder has stopped. status.guard.protectionMessage says how to force it.
      - alert: HighlanderShardDeadLetters
        expr: sum by (namespace, config) (shard_controller_dead_letters) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: ShardConfig {{ $labels.namespace }}/{{ $labels.config }} has dead letters
          description: Objects are unprocessed after all attempts. `highlander shards get` shows why, and `highlander shards retry` tries them again.
      - alert: HighlanderShardMoveStuck
        expr: max by (namespace, config) (shard_controller_moves_in_flight) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: ShardConfig {{ $labels.namespace }}/{{ $labels.config }} has been moving keys for 15 minutes
          description: A task does not end, or a worker does not respond. `highlander shards get` names the oldest waiting object.
      - alert: HighlanderShardWorkerCannotRead
        expr: max by (namespace, config) (shard_controller_worker_cannot_read) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: ShardConfig {{ $labels.namespace }}/{{ $labels.config }} has a worker that cannot read its objects
          description: The other workers, if any, have its share. `highlander shards get` shows the error.
      - alert: HighlanderConfigurationRefused
        expr: k8_highlander_config_last_reload_successful == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The changed configuration was rejected
          description: /status and the log name the error. The previous configuration stays in force until it is fixed.
      - alert: HighlanderConfigurationsDiffer
        expr: k8_highlander_config_mismatch == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The controllers of tenant {{ $labels.tenant }} have different files
          description: A change of leaders would change the workloads. /status names the controllers that differ.
      - alert: HighlanderRaftLogFailed
        expr: max_over_time(k8_highlander_raft_log_failed[2m]) == 1
        labels:
          severity: critical
        annotations:
          summary: Controller {{ $labels.instance }} cannot write its Raft log
          description: Its disk has failed, is hung or is too slow. Its /readyz and log have the cause.
      - alert: HighlanderRaftMemberLagging
        expr: max by (job, tenant, member) (k8_highlander_raft_member_lag_entries) > 100
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.member }} lags behind its Raft group
          description: Check its disk and network, and `highlander raft status`.
      - alert: HighlanderRaftMemberSilent
        expr: k8_highlander_raft_member_silent_seconds > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.member }} does not respond to its Raft leader
          description: The group tolerates one failure less while it is down.
