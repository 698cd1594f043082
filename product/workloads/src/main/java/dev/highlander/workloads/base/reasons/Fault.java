package dev.highlander.workloads.base.reasons;

/**
 * Why a workload is unhealthy, where its own objects do not show it.
 *
 * @param reason one word, for conditions, events and metrics
 * @param message the cause and the remedy, for people
 */
public record Fault(String reason, String message) {}
