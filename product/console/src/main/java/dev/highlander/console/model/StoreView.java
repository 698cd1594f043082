package dev.highlander.console.model;

/**
 * The status of the lease store.
 *
 * @param type {@code redis}, {@code db}, {@code raft}, {@code lease} or {@code memory}
 * @param address its address without a password; may be empty
 * @param connected whether it is reachable
 * @param failures the number of failed requests
 */
public record StoreView(String type, String address, boolean connected, long failures) {}
