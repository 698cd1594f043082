package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Rejects writes from a former holder of a Lease.
 *
 * <p>A client opts in with two headers: {@value #LEASE} names the Lease as {@code namespace/name}, and {@value #EPOCH}
 * gives its fencing token ({@code leaseTransitions} + 1). The write is rejected if the Lease has a higher epoch, so a
 * scheduler that resumes after a pause or a partition does no harm. Other API servers ignore these headers.
 *
 * <p>The Lease is read at the start of the request. A write that passes just before the holder changes can still commit
 * afterwards.
 */
public final class LeaseFence {
    /** The header that names the Lease. */
    public static final String LEASE = "Highlander-Lease";
    /** The header with the client's epoch. */
    public static final String EPOCH = "Highlander-Epoch";

    /** The mutating verbs. */
    static final Set<String> WRITES = Set.of("create", "update", "patch", "delete", "deletecollection");
    private static final String BASE = "highlander.plexobject.io/lease-epoch-base";
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private final ClusterReader cluster;

    public LeaseFence(ClusterReader cluster) {
        this.cluster = cluster;
    }

    /**
     * Rejects a write that carries a stale epoch.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 403 if the epoch is stale, 400 if the
     *     headers are malformed
     */
    public void check(Exchange exchange, RequestInfo request) {
        String lease = exchange.header(LEASE);
        if (lease == null || !WRITES.contains(request.verb())) {
            return;
        }
        String epoch = exchange.header(EPOCH);
        int slash = lease.indexOf('/');
        if (slash < 1 || slash == lease.length() - 1 || epoch == null || !NUMBER.matcher(epoch).matches()) {
            throw ApiStatus.badRequest("headers " + LEASE + ": '" + lease + "', " + EPOCH + ": '" + epoch
                    + "'; expected namespace/name and a whole number");
        }
        ObjectNode found = cluster.get("leases.coordination.k8s.io", lease.substring(0, slash),
                lease.substring(slash + 1));
        long now = found == null ? 0 : epoch(found);
        if (now > Long.parseLong(epoch)) {
            String holder = found == null ? "" : found.path("spec").path("holderIdentity").asText();
            throw new ApiStatus(403, "Forbidden", "epoch " + epoch + " of lease " + lease + " is stale: epoch " + now
                    + " has begun" + (holder.isEmpty() ? "" : ", held by " + holder), ApiStatus.Details.EMPTY)
                    .exception();
        }
    }

    private static long epoch(ObjectNode lease) {
        String base = lease.path("metadata").path("annotations").path(BASE).asText();
        return lease.path("spec").path("leaseTransitions").asLong() + 1
                + (NUMBER.matcher(base).matches() ? Long.parseLong(base) : 0);
    }
}
