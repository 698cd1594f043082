package dev.highlander.guard.server;

/**
 * A pod that needs a lock.
 *
 * @param work what its success completes; empty for a program that always runs
 */
public record LockRequest(String namespace, String lock, String pod, String podUid, String node, String work) {}
