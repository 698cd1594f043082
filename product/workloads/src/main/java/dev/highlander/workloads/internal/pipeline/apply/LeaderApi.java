package dev.highlander.workloads.internal.pipeline.apply;

import dev.highlander.workloads.internal.pipeline.cache.WorkloadMemory;

/**
 * One term's access to the API server.
 *
 * @param memory for state that must not outlive the term
 */
public record LeaderApi(ApiWriter api, ApiReader reader, EventRecorder events, WorkloadMemory memory) {}
