# The chart wraps these rules in a PrometheusRule. A plain Prometheus can load this file by rule_files.
# The ServiceMonitor adds the label `tenant`. Without it, all controllers count as one tenant.
# The labels instance, pod and node are those of a controller, so no alert about a workload has them.
groups:
  - name: highlander
    # The recording rules come first, and must run at least once a minute.
    interval: 30s
    rules:
      # The alerts that stay as they are because no leader is scraped, or the leader is new and still takes its workloads over.
      # One that fires is kept until an hour after the last controller is gone. One that is pending would fire on old data,
      # so it is kept for three minutes, or for 50 seconds if its `for` is shorter than that.
      - record: highlander:held_alerts
        expr: >-
          max without (alertstate) (
          (ALERTS{alertname=~"Highlander.+", alertstate="firing"} and on (job, tenant) last_over_time(k8_highlander_is_leader[1h])
          or ALERTS{alertname=~"Highlander.+", alertname!~"Highlander(GuardOnWitnesses|RaftMemberSilent)", severity="warning"}
          and on (job, tenant) max_over_time(k8_highlander_is_leader[3m]) == 1)
          unless on (job, tenant) (k8_highlander_is_leader == 1 and last_over_time(k8_highlander_is_leader[1h] offset 30s) == 1)
          or ALERTS{alertname=~"Highlander.+"} and on (job, tenant) max_over_time(k8_highlander_is_leader[50s]) == 1
          unless on (job, tenant) k8_highlander_is_leader == 1)
      # The controllers that have restarted at the same address within the last minute.
      - record: highlander:restarted_controllers
        expr: max by (job, instance) (k8_highlander_db_operations_total < last_over_time(k8_highlander_db_operations_total[6h] offset 1m))
      # A counter first appears with the value 1, which increase() misses. So these subtract its value at the last successful scrape
      # before this minute, and take all of it if it was absent then or has been reset.
      - record: workload:k8_highlander_workload_errors:increase1m
        expr: >-
          sum without (instance, pod, node) (
          k8_highlander_workload_errors_total and on (job, instance) highlander:restarted_controllers
          or last_over_time(k8_highlander_workload_errors_total[1m])
          - (k8_highlander_workload_errors_total offset 1m
          or last_over_time(k8_highlander_workload_errors_total[6h] offset 1m) unless on (job, instance) k8_highlander_is_leader offset 1m) >= 0
          or last_over_time(k8_highlander_workload_errors_total[1m]))
      # The same for failovers.
      - record: workload:k8_highlander_guard_failovers:increase1m
        expr: >-
          sum without (instance, pod, node) (
          k8_highlander_guard_failovers_total and on (job, instance) highlander:restarted_controllers
          or last_over_time(k8_highlander_guard_failovers_total[1m])
          - (k8_highlander_guard_failovers_total offset 1m
          or last_over_time(k8_highlander_guard_failovers_total[6h] offset 1m) unless on (job, instance) k8_highlander_is_leader offset 1m) >= 0
          or last_over_time(k8_highlander_guard_failovers_total[1m]))
      - alert: HighlanderNoLeader
        expr: >-
          max by (job, tenant) (k8_highlander_is_leader) == 0
          or on (job, tenant) highlander:held_alerts{alertname="HighlanderNoLeader"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No controller leads tenant {{ $labels.tenant }}
          description: >-
            For a minute no controller that Prometheus reaches has led. Running pods continue, but nothing is started, replaced or moved.
            `highlander status` shows the error. See "nobody leads" in docs/operations.md.
      - alert: HighlanderTwoLeaders
        expr: >-
          sum by (job, tenant) (k8_highlander_is_leader) > 1
          or sum by (job, tenant) (last_over_time(k8_highlander_is_leader[2m])) > 1
          and on (job, tenant) ALERTS{alertname="HighlanderTwoLeaders", alertstate="firing"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Several controllers of tenant {{ $labels.tenant }} believe that they lead
          description: >-
            Fencing keeps the older one from changing anything that the newer one has written. Most likely they use different stores.
            Compare the line `ownership` at the start of their logs. See "two lead" in docs/operations.md.
      - alert: HighlanderAbsent
        expr: absent(k8_highlander_is_leader)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No controller can be scraped
          description: None runs, or Prometheus does not find or reach them, or its token is refused.
      - alert: HighlanderNoStandby
        expr: >-
          count by (job, tenant) (k8_highlander_is_leader) < 2
          or on (job, tenant) highlander:held_alerts{alertname="HighlanderNoStandby"}
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Tenant {{ $labels.tenant }} has a single controller
          description: If it is lost, nobody takes over until another one starts.
      - alert: HighlanderLeadershipUnstable
        # Only controllers that still exist can raise it, so drains and upgrades do not.
        expr: >-
          sum by (job, tenant) (increase(k8_highlander_leadership_acquisitions_total[15m]) and k8_highlander_leadership_acquisitions_total) > 3
          or sum by (job, tenant) (increase(k8_highlander_leadership_acquisitions_total[15m])) > 3
          and on (job, tenant) ALERTS{alertname="HighlanderLeadershipUnstable", alertstate="firing"}
        labels:
          severity: warning
        annotations:
          summary: Leadership of tenant {{ $labels.tenant }} is flapping
          description: >-
            {{ $value | printf "%.0f" }} times within a quarter of an hour. The store answers too slowly, or the controllers get too little
            CPU, for the lease's TTL. `highlander history` lists the changes, and a former leader's log has the cause, at `event=degraded`.
            See "leadership moves again and again" in docs/operations.md.
      - alert: HighlanderStoreFails
        expr: sum by (job, tenant, error_type) (rate(k8_highlander_db_errors_total[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Requests to the lease store fail ({{ $labels.error_type }})
          description: If they fail for longer than the lease lasts, the leader stops. `highlander status` shows a current error, and the controllers' logs earlier ones.
      - alert: HighlanderEpochsLost
        expr: increase(k8_highlander_failover_errors_total[10m]) > 0
        labels:
          severity: critical
        annotations:
          summary: The lease store has lost its epochs
          description: >-
            The fence has a higher epoch than the store, so nobody leads for one lease. Run `highlander doctor` where a controller runs,
            with its options, to check the store's persistence. Controllers that use different stores also cause this.
            See "the store has lost its data" in docs/operations.md.
      - alert: HighlanderClusterUnreachable
        expr: last_over_time(k8_highlander_cluster_health[90s]) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.instance }} cannot reach cluster {{ $labels.cluster }}
          description: Its API server does not answer, or refuses what the controller wants to list; the controller's log says which.
      - alert: HighlanderWorkloadUnhealthy
        # Every controller reports the workloads; only the leader's series is used.
        expr: >-
          max without (instance, pod, node) (k8_highlander_workload_healthy == 0 and on (job, instance) k8_highlander_is_leader == 1)
          or on (job, tenant, type, namespace, name) highlander:held_alerts{alertname="HighlanderWorkloadUnhealthy"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} is unhealthy"
          # The reason is no label of the alert: it changes while a pod crashes, which would restart the ten minutes.
          description: >-
            {{ with printf "k8_highlander_workload_unhealthy{job=%q,tenant=%q,type=%q,namespace=%q,name=%q} and on (job, instance) k8_highlander_is_leader == 1"
            $labels.job $labels.tenant $labels.type $labels.namespace $labels.name | query -}}
            The reason is {{ . | first | label "reason" }}. {{ end }}`highlander describe {{ $labels.namespace }}/{{ $labels.name }}` says why.
      - alert: HighlanderWorkloadCrashing
        # The back-off grows to five minutes, so a shorter window would miss an old crash loop. The second one ends the alert sooner.
        # The third line keeps a new Prometheus from taking old crashes for new ones.
        expr: >-
          sum_over_time(workload:k8_highlander_workload_errors:increase1m{error_type="process-failed"}[1h:1m]) > 3
          and max_over_time(workload:k8_highlander_workload_errors:increase1m{error_type="process-failed"}[14m]) > 0
          and sum without (instance, pod, node) (increase(k8_highlander_workload_errors_total{error_type="process-failed"}[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} keeps failing"
          description: >-
            `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` shows why it ended, and
            `highlander logs {{ $labels.namespace }}/{{ $labels.name }} --previous` its last lines.
      - alert: HighlanderCronJobOverdue
        # A run is allowed twice the duration of the last success, and two hours for retries.
        expr: >-
          max without (instance, pod, node) (
          (time() - k8_highlander_cronjob_success_due_timestamp_seconds
          - (2 * k8_highlander_cronjob_last_success_duration_seconds or 0 * k8_highlander_cronjob_success_due_timestamp_seconds))
          and on (job, instance) k8_highlander_is_leader == 1) > 7200
          or on (job, tenant, namespace, name) highlander:held_alerts{alertname="HighlanderCronJobOverdue"}
        labels:
          severity: warning
        annotations:
          summary: "Cron job {{ $labels.namespace }}/{{ $labels.name }} has had no success for too long"
          description: "Its runs fail or hang, or it was left suspended. `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` says which."
      - alert: HighlanderCronRunLost
        expr: max_over_time(workload:k8_highlander_workload_errors:increase1m{error_type=~"missed-schedule|run-failed"}[9m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "Cron job {{ $labels.namespace }}/{{ $labels.name }} has lost a run ({{ $labels.error_type }})"
          description: >-
            `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` says which time was missed, or why the run failed.
      - alert: HighlanderWorkloadGivenUp
        # The reasons of the second list are also those of transient errors, so they need a counted refusal.
        expr: >-
          max without (instance, pod, node, reason) ((
          label_replace(k8_highlander_workload_unhealthy{reason="RestartLimitReached"}, "error_type", "restart-limit", "", "")
          or label_replace(
          k8_highlander_workload_unhealthy{reason=~"InvalidSpec|NameClash|ReferenceMissing|NoServerChosen|NotConfigured|InterventionUnreadable|ReplacementRejected"}
          or k8_highlander_workload_unhealthy{reason=~"CreateFailed|WriteFailed|GuardUnavailable|ImageUnreadable|ReconcileError"}
          and on (job, tenant, type, namespace, name)
          (workload:k8_highlander_workload_errors:increase1m{error_type="refused"} > 0 or ALERTS{alertname="HighlanderWorkloadGivenUp", alertstate="firing"}),
          "error_type", "refused", "", "")
          ) and on (job, instance) k8_highlander_is_leader == 1)
          or on (job, tenant, type, namespace, name) highlander:held_alerts{alertname="HighlanderWorkloadGivenUp"}
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }}
            {{ if eq $labels.error_type "refused" }}cannot be run as it is written{{ else }}is no longer restarted{{ end }} ({{ $labels.error_type }})
          description: >-
            `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` says why.
            {{ if eq $labels.error_type "refused" }}Pods of its earlier spec keep running.{{ else }}Change it, or delete its pod to have it tried again.{{ end }}
      - alert: HighlanderGuardVacant
        expr: >-
          max without (instance, pod, node) (k8_highlander_guard_vacant == 1 and on (job, instance) k8_highlander_is_leader == 1)
          or on (job, tenant, type, namespace, name) highlander:held_alerts{alertname="HighlanderGuardVacant"}
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} runs nowhere"
          description: >-
            No pod has held its lease for two minutes. `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` says why, and whether it is paused.
      - alert: HighlanderFailoverBlockedByStorage
        expr: >-
          max without (instance, pod, node) (k8_highlander_guard_failover_blocked{reason=~"UnfencedVolume|DetachPending|VolumeInUse|HoldFailed|AttachFailed"} == 1
          and on (job, instance) k8_highlander_is_leader == 1)
          or on (job, tenant, type, namespace, name) highlander:held_alerts{alertname="HighlanderFailoverBlockedByStorage"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} cannot leave its node ({{ $labels.reason }})"
          description: >-
            A volume blocks the failover. `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` names it, and says what you can do.
      - alert: HighlanderTenantPaused
        expr: >-
          max by (job, tenant) (k8_highlander_tenant_paused) == 1
          or on (job, tenant) highlander:held_alerts{alertname="HighlanderTenantPaused"}
        for: 4h
        labels:
          severity: warning
        annotations:
          summary: Tenant {{ $labels.tenant }} has been paused for four hours
          description: Nothing fails over or is rolled out. `highlander status` shows the reason; `highlander unpause --all` ends the pause.
      - alert: HighlanderWorkloadPaused
        expr: >-
          max without (instance, pod, node) (k8_highlander_workload_paused == 1 unless on (job, instance) k8_highlander_tenant_paused == 1)
          or on (job, tenant, type, namespace, name) highlander:held_alerts{alertname="HighlanderWorkloadPaused"}
        for: 4h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} has been paused for four hours"
          description: >-
            It does not fail over and is not rolled out. `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` shows the reason;
            `highlander unpause {{ $labels.namespace }}/{{ $labels.name }}` ends the pause.
      - alert: HighlanderGuardFailover
        expr: max_over_time(workload:k8_highlander_guard_failovers:increase1m{cause=~"expired|vanished|renewal-failed"}[9m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} lost its lease ({{ $labels.cause }})"
          description: >-
            The program was stopped and started again. `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` shows the pods and the outage.
            If the old holder's pod still exists, `kubectl logs -n {{ $labels.namespace }} POD -c highlander-guard` shows its errors.
      - alert: HighlanderGuardAtRisk
        expr: >-
          max without (instance, pod, node) (k8_highlander_guard_at_risk == 1)
          or on (job, tenant, type, namespace, name) highlander:held_alerts{alertname="HighlanderGuardAtRisk"}
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} would not survive the loss of its node"
          description: >-
            `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` gives the cause and the remedy.
      - alert: HighlanderGuardUnprotected
        expr: >-
          max without (instance, pod, node) (k8_highlander_guard_protected == 0)
          or on (job, tenant, type, namespace, name) highlander:held_alerts{alertname="HighlanderGuardUnprotected"}
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} has no witness"
          description: >-
            An outage of the API server would stop it. `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` says why.
      - alert: HighlanderGuardOnWitnesses
        expr: >-
          max without (instance, pod, node) (k8_highlander_guard_on_witnesses == 1)
          or on (job, tenant, type, namespace, name) highlander:held_alerts{alertname="HighlanderGuardOnWitnesses"}
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} runs on its witnesses"
          description: >-
            Its holder cannot renew the lease, and stops when the outage tolerance ends. `highlander describe {{ $labels.namespace }}/{{ $labels.name }}`
            names the pod and its node. `highlander logs {{ $labels.namespace }}/{{ $labels.name }} -c highlander-guard` shows the error,
            if the API server and that node can be reached.
      - alert: HighlanderGuardAwaitingWitnesses
        expr: >-
          max without (instance, pod, node) (k8_highlander_guard_awaiting_witnesses == 1)
          or on (job, tenant, type, namespace, name) highlander:held_alerts{alertname="HighlanderGuardAwaitingWitnesses"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The failover of {{ $labels.type }} {{ $labels.namespace }}/{{ $labels.name }} waits for the outage tolerance"
          description: >-
            No witness can confirm that the old holder has stopped. `highlander describe {{ $labels.namespace }}/{{ $labels.name }}` says how to force it.
      - alert: HighlanderShardDeadLetters
        expr: sum by (namespace, config) (last_over_time(shard_controller_dead_letters[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: ShardConfig {{ $labels.namespace }}/{{ $labels.config }} has dead letters
          description: >-
            Objects are unprocessed after all attempts. `highlander shards get {{ $labels.config }} -n {{ $labels.namespace }}` shows why, and
            `highlander shards retry {{ $labels.config }} -n {{ $labels.namespace }}` tries them again.
      - alert: HighlanderShardMoveStuck
        expr: max by (namespace, config) (last_over_time(shard_controller_moves_in_flight[2m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: ShardConfig {{ $labels.namespace }}/{{ $labels.config }} has been moving keys for 15 minutes
          description: >-
            Most likely a task does not end. `highlander shards get {{ $labels.config }} -n {{ $labels.namespace }}`
            names the oldest waiting object and its worker.
      - alert: HighlanderShardWorkerCannotRead
        expr: max by (namespace, config) (last_over_time(shard_controller_worker_cannot_read[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: ShardConfig {{ $labels.namespace }}/{{ $labels.config }} has a worker that cannot read its objects
          description: >-
            The other workers, if any, have its share. `highlander shards get {{ $labels.config }} -n {{ $labels.namespace }}` shows the error.
      - alert: HighlanderConfigurationRefused
        expr: last_over_time(k8_highlander_config_last_reload_successful[2m]) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The changed configuration was rejected
          description: On controller {{ $labels.instance }}, `highlander status` and the log name the error. The previous configuration stays in force until it is fixed.
      - alert: HighlanderConfigurationsDiffer
        expr: last_over_time(k8_highlander_config_mismatch[2m]) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The controllers of tenant {{ $labels.tenant }} have different files
          description: Unless the workloads are saved in a database that the servers share, a change of leaders would change them. `highlander status` names the controllers that differ.
      - alert: HighlanderRaftLogFailed
        expr: max_over_time(k8_highlander_raft_log_failed[2m]) == 1
        labels:
          severity: critical
        annotations:
          summary: Controller {{ $labels.instance }} cannot write its Raft log
          description: >-
            Its disk is full, has failed, is hung or is too slow.
            `highlander status --url URL`, with this controller's URL, shows the cause. So do its /readyz and its log.
      - alert: HighlanderRaftMemberLagging
        expr: >-
          max by (job, tenant, member) (k8_highlander_raft_member_lag_entries) > 100
          or on (job, tenant, member) highlander:held_alerts{alertname="HighlanderRaftMemberLagging"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.member }} lags behind its Raft group
          description: >-
            `highlander raft status`, run in a controller's pod, shows whether it responds.
            If it does, `highlander status --url URL`, with the lagging controller's URL, shows whether its disk is hung or too slow.
      - alert: HighlanderRaftMemberSilent
        expr: >-
          max without (instance, pod, node) (k8_highlander_raft_member_silent_seconds) > 60
          or on (job, tenant, member) highlander:held_alerts{alertname="HighlanderRaftMemberSilent"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Controller {{ $labels.member }} does not respond to its Raft leader
          description: >-
            The group tolerates one failure less while it is down. `highlander raft status`, run in another controller's pod,
            shows whether it refuses connections, times out or cannot write its log.
