package dev.highlander.workloads.guard.pod;

/**
 * The store in which agents hold a second lease, against copies in other clusters.
 *
 * @param url where it is, without credentials: it stands in pod specs
 */
public record SharedStore(String url, String tenant, String cluster) {}
