package dev.highlander.controlplane.node.runtime;

import java.time.Duration;
import java.time.Instant;

/**
 * The pod data that a runtime persists across agent restarts.
 *
 * @param epoch the ownership epoch under which the pod was created; 0 if none
 * @param grace the grace period to use if the pod is gone from the API server
 * @param startTime when this node first accepted the pod
 */
public record PodRecord(PodUid uid, String namespace, String name, long epoch, Duration grace, Instant startTime) {}
