package dev.highlander.sharding.worker;

import dev.highlander.reconcile.NamespacedName;

/**
 * Identifies a sharded object.
 *
 * @param selection the 0-based index of its entry in the config's {@code sharded} list
 * @param name its namespace and name
 */
public record Key(int selection, NamespacedName name) {}
