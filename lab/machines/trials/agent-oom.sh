# shellcheck shell=bash
# An OOM kill ends the agent's whole container, and nothing restarts it. The gate must kill in time without its watchdog.
# For a program that uses up its CPU limit that is not guaranteed: see "Limits" in docs/internals/gate.md.

. "$lab/host/gate.sh"
start_gate_machine
expect_end_within_lease agent-oom 0 213
for _ in $(seq "$runs"); do expect_end_within_lease agent-oom 30 213; done
