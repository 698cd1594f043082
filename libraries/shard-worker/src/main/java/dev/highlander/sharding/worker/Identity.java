package dev.highlander.sharding.worker;

import dev.highlander.ownership.Supported;

/**
 * A worker's identity.
 *
 * @param namespace the ShardConfig's namespace
 * @param config the ShardConfig's name
 * @param shard the shard's name: the pod's name, or another name that is stable across restarts
 * @param podUid the pod's UID; empty outside a pod
 * @param zone the worker's zone; empty if unknown
 */
@Supported
public record Identity(String namespace, String config, String shard, String podUid, String zone) {}
