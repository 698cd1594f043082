package dev.highlander.guard.agent;

import dev.highlander.guard.internal.api.SharedConnections;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * What a process gives the agent of one pod.
 *
 * @param upkeep work for the whole JVM, which the agent repeats whenever it has read its pod
 * @param shortRun for this long, the agent of a run opens no watch and requests no token; each costs more than the lease itself
 */
record AgentContext(PodFiles files, AgentScope scope, SharedConnections connections, RepeatedTask.Step upkeep,
        Duration shortRun, Consumer<String> log,
        TimeSource time, InstantSource clock) {}
