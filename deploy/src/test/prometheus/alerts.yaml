# When alerts are raised and when not: promtool test rules deploy/src/test/prometheus/alerts.yaml
rule_files: [../../../helm/k8-highlander/monitoring/alerts.yaml]
evaluation_interval: 30s
tests:
  - interval: 30s
    input_series:
      - {series: 'k8_highlander_is_leader{job="h",tenant="default",instance="a"}', values: '1x20 0x40'}
      - {series: 'k8_highlander_is_leader{job="h",tenant="default",instance="b"}', values: '0x20 0x10 1x30'}
      - {series: 'k8_highlander_workload_healthy{job="h",tenant="default",instance="a",type="process",name="p",namespace="n"}', values: '0x60'}
      - {series: 'k8_highlander_workload_healthy{job="h",tenant="default",instance="b",type="process",name="p",namespace="n"}', values: '1x60'}
      - {series: 'k8_highlander_workload_unhealthy{job="h",tenant="default",instance="a",type="process",name="g",namespace="n",reason="RestartLimitReached"}', values: '_x8 1x60'}
      - {series: 'k8_highlander_workload_unhealthy{job="h",tenant="default",instance="a",type="process",name="p",namespace="n",reason="FailedMount"}', values: '1x60'}
      - {series: 'k8_highlander_workload_errors_total{job="h",tenant="default",instance="a",type="process",name="q",namespace="n",error_type="process-failed"}', values: '0+1x10 10x50'}
      - {series: 'k8_highlander_workload_errors_total{job="h",tenant="default",instance="a",type="cronjob",name="c",namespace="n",error_type="missed-schedule"}', values: '_x8 1x60'}
      - {series: 'k8_highlander_leadership_acquisitions_total{job="h",tenant="default",instance="a"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 5m, alertname: HighlanderNoLeader, exp_alerts: []}
      - eval_time: 12m30s
        alertname: HighlanderNoLeader
        exp_alerts: [{exp_labels: {severity: critical, job: h, tenant: default}, exp_annotations: {summary: "No controller leads tenant default", description: 'For a minute no controller that Prometheus reaches has led. Running pods continue, but nothing is started, replaced or moved. `highlander status` shows the error. See "nobody leads" in docs/operations.md.'}}]
      - {eval_time: 20m, alertname: HighlanderNoLeader, exp_alerts: []}
      - eval_time: 10m
        alertname: HighlanderWorkloadUnhealthy
        exp_alerts: [{exp_labels: {severity: warning, job: h, tenant: default, type: process, name: p, namespace: n}, exp_annotations: {summary: "process n/p is unhealthy", description: "The reason is FailedMount. `highlander describe n/p` says why."}}]
      - {eval_time: 25m, alertname: HighlanderWorkloadUnhealthy, exp_alerts: []}
      - eval_time: 6m
        alertname: HighlanderWorkloadGivenUp
        exp_alerts: [{exp_labels: {severity: warning, job: h, tenant: default, type: process, name: g, namespace: n, error_type: restart-limit}, exp_annotations: {summary: "process n/g is no longer restarted (restart-limit)", description: "`highlander describe n/g` says why. Change it, or delete its pod to have it tried again."}}]
      - {eval_time: 20m, alertname: HighlanderWorkloadGivenUp, exp_alerts: []}
      - eval_time: 6m
        alertname: HighlanderWorkloadCrashing
        exp_alerts: [{exp_labels: {severity: warning, job: h, tenant: default, type: process, name: q, namespace: n, error_type: process-failed}, exp_annotations: {summary: "process n/q keeps failing", description: "`highlander describe n/q` shows why it ended, and `highlander logs n/q --previous` its last lines."}}]
      - {eval_time: 25m, alertname: HighlanderWorkloadCrashing, exp_alerts: []}
      - eval_time: 6m
        alertname: HighlanderCronRunLost
        exp_alerts: [{exp_labels: {severity: warning, job: h, tenant: default, type: cronjob, name: c, namespace: n, error_type: missed-schedule}, exp_annotations: {summary: "Cron job n/c has lost a run (missed-schedule)", description: "`highlander describe n/c` says which time was missed, or why the run failed."}}]
      - {eval_time: 20m, alertname: HighlanderCronRunLost, exp_alerts: []}
  # The disk of b fails for ten minutes, while c is only briefly behind.
  - interval: 30s
    input_series:
      - {series: 'k8_highlander_raft_log_failed{job="h",tenant="default",instance="b"}', values: '0x3 1x20 0x20'}
      - {series: 'k8_highlander_raft_member_lag_entries{job="h",tenant="default",instance="a",member="b"}', values: '0x3 0+20x20 0x20'}
      - {series: 'k8_highlander_raft_member_lag_entries{job="h",tenant="default",instance="a",member="c"}', values: '1x19 500x4 1x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: HighlanderRaftLogFailed
        exp_alerts: [{exp_labels: {severity: critical, job: h, tenant: default, instance: b}, exp_annotations: {summary: "Controller b cannot write its Raft log", description: "Its disk is full, has failed, is hung or is too slow. `highlander status --url URL`, with this controller's URL, shows the cause. So do its /readyz and its log."}}]
      - {eval_time: 16m, alertname: HighlanderRaftLogFailed, exp_alerts: []}
      - eval_time: 11m
        alertname: HighlanderRaftMemberLagging
        exp_alerts: [{exp_labels: {severity: warning, job: h, tenant: default, member: b}, exp_annotations: {summary: "Controller b lags behind its Raft group", description: "`highlander raft status`, run in a controller's pod, shows whether it responds. If it does, `highlander status --url URL`, with the lagging controller's URL, shows whether its disk is hung or too slow."}}]
      - {eval_time: 16m, alertname: HighlanderRaftMemberLagging, exp_alerts: []}
  # The leader changes after three minutes. "brief" fails over within 90 s, and only a standby takes "stale" for vacant.
  - interval: 30s
    input_series:
      - {series: 'k8_highlander_is_leader{job="h",tenant="t",instance="a"}', values: '1x5 0x20'}
      - {series: 'k8_highlander_is_leader{job="h",tenant="t",instance="b"}', values: '0x5 1x20'}
      - {series: 'k8_highlander_guard_vacant{job="h",tenant="t",instance="a",type="service",name="down",namespace="n"}', values: '0x3 1x10 0x10'}
      - {series: 'k8_highlander_guard_vacant{job="h",tenant="t",instance="b",type="service",name="down",namespace="n"}', values: '0x3 1x10 0x10'}
      - {series: 'k8_highlander_guard_vacant{job="h",tenant="t",instance="b",type="service",name="brief",namespace="n"}', values: '0x5 1x2 0x20'}
      - {series: 'k8_highlander_guard_vacant{job="h",tenant="t",instance="a",type="service",name="stale",namespace="n"}', values: '0x5 1x20'}
    alert_rule_test:
      - {eval_time: 3m30s, alertname: HighlanderGuardVacant, exp_alerts: []}
      - eval_time: 4m
        alertname: HighlanderGuardVacant
        exp_alerts: [{exp_labels: {severity: critical, job: h, tenant: t, type: service, name: down, namespace: n}, exp_annotations: {summary: "service n/down runs nowhere", description: "No pod has held its lease for two minutes. `highlander describe n/down` says why, and whether it is paused."}}]
      - {eval_time: 9m, alertname: HighlanderGuardVacant, exp_alerts: []}
  # A drain puts "brief" at risk for ten minutes. Two controllers raise one alert.
  - interval: 1m
    input_series:
      - {series: 'k8_highlander_guard_at_risk{job="h",tenant="t",instance="a",type="service",name="db",namespace="n"}', values: '1x40'}
      - {series: 'k8_highlander_guard_at_risk{job="h",tenant="t",instance="b",type="service",name="db",namespace="n"}', values: '1x40'}
      - {series: 'k8_highlander_guard_at_risk{job="h",tenant="t",instance="a",type="service",name="brief",namespace="n"}', values: '0x25 1x10'}
    alert_rule_test:
      - eval_time: 35m
        alertname: HighlanderGuardAtRisk
        exp_alerts: [{exp_labels: {severity: warning, job: h, tenant: t, type: service, name: db, namespace: n}, exp_annotations: {summary: "service n/db would not survive the loss of its node", description: "`highlander describe n/db` gives the cause and the remedy."}}]
  # One alert for each ShardConfig, and none for a short move.
  - interval: 1m
    input_series:
      - {series: 'shard_controller_dead_letters{namespace="n",config="c",shard="c-0"}', values: '3x20'}
      - {series: 'shard_controller_dead_letters{namespace="n",config="c",shard="c-1"}', values: '1x20'}
      - {series: 'shard_controller_worker_cannot_read{namespace="n",config="c",shard="c-2"}', values: '1x20'}
      - {series: 'shard_controller_moves_in_flight{namespace="n",config="c"}', values: '1x20'}
      - {series: 'shard_controller_moves_in_flight{namespace="n",config="quick"}', values: '2x5 0 2x14'}
    alert_rule_test:
      - {eval_time: 4m, alertname: HighlanderShardDeadLetters, exp_alerts: []}
      - eval_time: 16m
        alertname: HighlanderShardDeadLetters
        exp_alerts: [{exp_labels: {severity: warning, namespace: n, config: c}, exp_annotations: {summary: "ShardConfig n/c has dead letters", description: "Objects are unprocessed after all attempts. `highlander shards get c -n n` shows why, and `highlander shards retry c -n n` tries them again."}}]
      - {eval_time: 4m, alertname: HighlanderShardMoveStuck, exp_alerts: []}
      - eval_time: 16m
        alertname: HighlanderShardMoveStuck
        exp_alerts: [{exp_labels: {severity: warning, namespace: n, config: c}, exp_annotations: {summary: "ShardConfig n/c has been moving keys for 15 minutes", description: "Most likely a task does not end. `highlander shards get c -n n` names the oldest waiting object and its worker."}}]
      - {eval_time: 4m, alertname: HighlanderShardWorkerCannotRead, exp_alerts: []}
      - eval_time: 16m
        alertname: HighlanderShardWorkerCannotRead
        exp_alerts: [{exp_labels: {severity: warning, namespace: n, config: c}, exp_annotations: {summary: "ShardConfig n/c has a worker that cannot read its objects", description: "The other workers, if any, have its share. `highlander shards get c -n n` shows the error."}}]
  # A pause has an alert of its own.
  - interval: 30s
    input_series:
      - {series: 'k8_highlander_is_leader{job="h",tenant="t",instance="a"}', values: '1x10'}
      - {series: 'k8_highlander_guard_failover_blocked{job="h",tenant="t",instance="a",type="persistent",name="db",namespace="n",reason="UnfencedVolume"}', values: '1x10'}
      - {series: 'k8_highlander_guard_failover_blocked{job="h",tenant="t",instance="a",type="service",name="web",namespace="n",reason="Paused"}', values: '1x10'}
    alert_rule_test:
      - {eval_time: 30s, alertname: HighlanderFailoverBlockedByStorage, exp_alerts: []}
      - eval_time: 2m
        alertname: HighlanderFailoverBlockedByStorage
        exp_alerts: [{exp_labels: {severity: critical, job: h, tenant: t, type: persistent, name: db, namespace: n, reason: UnfencedVolume}, exp_annotations: {summary: "persistent n/db cannot leave its node (UnfencedVolume)", description: "A volume blocks the failover. `highlander describe n/db` names it, and says what you can do."}}]
  # A tenant's pause raises one alert, and none for each of its workloads.
  - interval: 1m
    input_series:
      - {series: 'k8_highlander_tenant_paused{job="h",tenant="t",instance="a"}', values: '1x250 0x10'}
      - {series: 'k8_highlander_workload_paused{job="h",tenant="t",instance="a",type="process",name="p",namespace="n"}', values: '1x250 0x10'}
      - {series: 'k8_highlander_tenant_paused{job="h",tenant="u",instance="b"}', values: '0x260'}
      - {series: 'k8_highlander_workload_paused{job="h",tenant="u",instance="b",type="process",name="q",namespace="n"}', values: '1x250 0x10'}
    alert_rule_test:
      - {eval_time: 3h59m, alertname: HighlanderTenantPaused, exp_alerts: []}
      - {eval_time: 3h59m, alertname: HighlanderWorkloadPaused, exp_alerts: []}
      - eval_time: 4h
        alertname: HighlanderTenantPaused
        exp_alerts: [{exp_labels: {severity: warning, job: h, tenant: t}, exp_annotations: {summary: "Tenant t has been paused for four hours", description: "Nothing fails over or is rolled out. `highlander status` shows the reason; `highlander unpause --all` ends the pause."}}]
      - eval_time: 4h
        alertname: HighlanderWorkloadPaused
        exp_alerts: [{exp_labels: {severity: warning, job: h, tenant: u, type: process, name: q, namespace: n}, exp_annotations: {summary: "process n/q has been paused for four hours", description: "It does not fail over and is not rolled out. `highlander describe n/q` shows the reason; `highlander unpause n/q` ends the pause."}}]
      - {eval_time: 4h15m, alertname: HighlanderTenantPaused, exp_alerts: []}
      - {eval_time: 4h15m, alertname: HighlanderWorkloadPaused, exp_alerts: []}
