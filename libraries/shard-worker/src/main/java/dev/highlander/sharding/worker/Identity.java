package dev.highlander.sharding.worker;

import dev.highlander.ownership.Supported;

/**
 * Who a worker is.
 *
 * @param namespace of its config
 * @param config the config's name
 * @param shard the shard for which it acts; its pod's name, or one that stays the same when it is started again
 * @param podUid its pod's uid; empty outside of pods
 * @param zone where it runs; empty if unknown
 */
@Supported
public record Identity(String namespace, String config, String shard, String podUid, String zone) {}
