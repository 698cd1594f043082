package dev.highlander.app.guard.drill;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.failover.Switchover;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Restarts a program with {@code failover} on another server. A lease belongs to all of a server's programs, so a drill lets none expire. */
public record HostDrill(KubernetesClient client, FailoverDrill lock, TimeSource time, InstantSource clock) {
    private static final Duration POLL = Duration.ofMillis(100);

    /** Returns what has happened, in a sentence. Throws if the program is not ready on another server in time. */
    public String run(List<Pod> pods, LeaseRecord before, boolean allowSameServer, Duration timeout)
            throws IOException, InterruptedException {
        long began = time.nanos();
        try {
            String _ = Switchover.request(client, pods, Optional.empty(), clock.instant());
        } catch (Switchover.ImpossibleException e) {
            throw new IOException(e.getMessage(), e);
        }
        while (time.since(began).compareTo(timeout) < 0) {
            LeaseRecord next = lock.held().filter(held -> held.epoch() > before.epoch()).orElse(null);
            if (next != null && isReady(pods.getFirst().getMetadata().getNamespace(), next)) {
                String server = next.get(Field.NODE);
                if (server.equals(before.get(Field.NODE)) && !allowSameServer) {
                    throw new IOException(
                            "the program has started on server " + server + " again; see `highlander servers`");
                }
                return "the program was ready on server " + server + " after " + time.since(began).toMillis() + " ms";
            }
            Thread.sleep(POLL);
        }
        throw new IOException(
                "the program was not ready again within " + Spans.format(timeout) + "; see `highlander workloads`");
    }

    private boolean isReady(String namespace, LeaseRecord held) {
        Pod pod = client.pods().inNamespace(namespace).withName(held.get(Field.HOLDER)).get();
        return pod != null && pod.getMetadata().getUid().equals(held.get(Field.POD_UID)) && new PodFacts(pod).ready();
    }
}
