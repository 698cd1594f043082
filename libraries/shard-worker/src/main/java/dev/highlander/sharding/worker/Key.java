package dev.highlander.sharding.worker;

import dev.highlander.reconcile.NamespacedName;

/**
 * The name of an object that is divided among workers.
 *
 * @param selection which of the config's selections it is of, counted from 0
 * @param name its name
 */
public record Key(int selection, NamespacedName name) {}
