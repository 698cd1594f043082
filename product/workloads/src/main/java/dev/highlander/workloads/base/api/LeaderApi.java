package dev.highlander.workloads.base.api;

/**
 * One term's access to the API server.
 *
 * @param memory for state that must not outlive the term
 */
public record LeaderApi(ApiWriter api, ApiReader reader, EventRecorder events, WorkloadMemory memory) {}
