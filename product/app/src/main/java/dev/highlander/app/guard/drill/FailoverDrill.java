package dev.highlander.app.guard.drill;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.Drill;
import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.Recovery;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Makes the holder of one Lease stop renewing it, and watches what follows.
 *
 * <ol>
 * <li>An annotation of the Lease asks the holder's agent to pause; see {@link Drill}. It is removed as soon as the agent's log confirms that, and
 * the epoch is marked as drilled.
 * <li>The gate stops the program at its deadline, and the agent logs when it is gone.
 * <li>A standby, or the pod that a controller has put in the holder's place, takes the Lease and becomes ready.
 * </ol>
 */
public final class FailoverDrill {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);
    /** Well below the twentieth of a lease that lies between a kill and the removal of the pod with its log. */
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int LOG_LINES = 20;
    private static final Duration RECORD_TIMEOUT = Duration.ofSeconds(3);

    private final KubernetesClient client;
    private final KubernetesApi api;
    private final String namespace;
    private final String leaseName;
    private final RemoteLeaseObject lease;
    private final TimeSource time;

    public FailoverDrill(KubernetesClient client, String namespace, String leaseName, TimeSource time) {
        this.client = client;
        this.api = new ClientApi(client, REQUEST_TIMEOUT);
        this.namespace = namespace;
        this.leaseName = leaseName;
        this.lease = new RemoteLeaseObject(api, namespace, leaseName);
        this.time = time;
    }

    /** The Lease, if a pod holds it. */
    public Optional<LeaseRecord> held() throws IOException {
        return lease.read().filter(record -> !record.get(Field.HOLDER).isEmpty());
    }

    /**
     * Runs the drill.
     *
     * @param before the Lease whose holder is to stop
     * @param timeout for the takeover and the new holder's readiness together
     * @throws IOException also if the agent ignores the request; the program then keeps running
     */
    public DrillResult run(LeaseRecord before, DrillScope scope, Duration timeout)
            throws IOException, InterruptedException {
        String holder = before.get(Field.HOLDER);
        String claim = before.get(Field.CLAIM);
        pauseAgent(holder, claim, before.epoch());
        long began = time.nanos();
        Instant lastRenewal = before.time(Field.RENEWED);
        Optional<Instant> stopped = Optional.empty();
        while (time.since(began).compareTo(timeout) < 0) {
            stopped = stopped.isPresent() ? stopped : logged(holder, Drill.STOPPED + claim);
            Optional<LeaseRecord> now = held();
            // A pod that resumes keeps its claim, and gets a higher epoch.
            boolean gone = stopped.isPresent();
            if (now.filter(
                    record -> record.get(Field.CLAIM).equals(claim) && !(gone && record.epoch() > before.epoch()))
                    .isPresent()) {
                lastRenewal = now.get().time(Field.RENEWED);
            } else if (now.isPresent()) {
                LeaseRecord next = now.get();
                if (next.get(Field.POD_UID).equals(before.get(Field.POD_UID))) {
                    break; // the old pod has resumed
                }
                // The status shows the taker's gap, which also knows of heartbeats since the last write.
                boolean hasGap = !next.get(Field.GAP_MILLIS).isEmpty();
                if (hasGap) {
                    lastRenewal = next.time(Field.ACQUIRED).minusMillis(next.number(Field.GAP_MILLIS));
                }
                Optional<Duration> ready = awaitReady(next, timeout.minus(time.since(began)));
                if (hasGap && ready.isPresent()) {
                    ready = Optional.of(recordedReadiness(next).orElse(ready.get()));
                }
                return new DrillResult(scope, holder, before.get(Field.NODE), lastRenewal,
                        stopped.isPresent() ? stopped : logged(holder, Drill.STOPPED + claim),
                        Optional.of(new DrillResult.Takeover(next.get(Field.HOLDER), next.get(Field.NODE), next.epoch(),
                                next.time(Field.ACQUIRED), ready)),
                        time.since(began));
            }
            Thread.sleep(POLL);
        }
        return new DrillResult(scope, holder, before.get(Field.NODE), lastRenewal, stopped, Optional.empty(),
                time.since(began));
    }

    private void pauseAgent(String holder, String claim, long epoch) throws IOException, InterruptedException {
        // Without the right to read the log, fail before anything is stopped.
        String _ = log(holder).succeeded();
        annotate(Map.of(Drill.ANNOTATION, claim));
        Map<String, String> afterwards = new HashMap<>(Map.of(Drill.ANNOTATION, ""));
        try {
            long asked = time.nanos();
            while (logged(holder, Drill.STARTED + claim).isEmpty()) {
                if (time.since(asked).compareTo(START_TIMEOUT) > 0) {
                    throw new IOException("the agent of " + holder + " has not begun the drill within "
                            + START_TIMEOUT.toSeconds()
                            + " s; it may no longer hold the lease");
                }
                Thread.sleep(POLL);
            }
            // Only now is this epoch certain to end, so the mark cannot hide a later fault.
            afterwards.put(Field.DRILLED_EPOCH.annotation(), Long.toString(epoch));
        } finally {
            annotate(afterwards);
        }
    }

    private Optional<Duration> awaitReady(LeaseRecord next, Duration timeout) throws IOException, InterruptedException {
        long began = time.nanos();
        do {
            Pod pod = client.pods().inNamespace(namespace).withName(next.get(Field.HOLDER)).get();
            if (pod != null && new PodFacts(pod).ready() && isSelected(pod)
                    && held().filter(record -> record.get(Field.CLAIM).equals(next.get(Field.CLAIM))).isPresent()) {
                return Optional.of(time.since(began));
            }
            Thread.sleep(POLL);
        } while (time.since(began).compareTo(timeout) < 0);
        return Optional.empty();
    }

    /** The time from takeover to readiness as a controller has recorded it, so that report and status agree; empty if none does. */
    private Optional<Duration> recordedReadiness(LeaseRecord next) throws InterruptedException {
        Optional<LeaseView.Handover> handover = LeaseView.at(next, next.time(Field.ACQUIRED)).handover();
        long began = time.nanos();
        while (handover.isPresent() && time.since(began).compareTo(RECORD_TIMEOUT) < 0) {
            Pod pod = client.pods().inNamespace(namespace).withName(next.get(Field.HOLDER)).get();
            Optional<Duration> outage = pod == null ? Optional.empty() : new Recovery(pod, handover.get()).recorded();
            if (outage.isPresent()) {
                return Optional.of(outage.get().minus(handover.get().gap()));
            }
            Thread.sleep(POLL);
        }
        return Optional.empty();
    }

    /** A standby that counts as ready serves only once it has the holder's label. */
    private static boolean isSelected(Pod pod) {
        return !new PodFacts(pod).label(PodLayout.ROLE_LABEL).isEmpty() || pod.getSpec().getInitContainers().stream()
                .flatMap(container -> container.getEnv().stream())
                .noneMatch(variable -> PodLayout.Variable.GUARD_LABELS_HOLDER.name().equals(variable.getName()));
    }

    /** The time with which the agent has logged a line. */
    private Optional<Instant> logged(String pod, String text) throws IOException {
        return log(pod).body().lines().filter(line -> line.endsWith(" " + text)).findFirst()
                .flatMap(line -> Timestamps.parse(line.substring(0, line.indexOf(' '))));
    }

    private KubernetesApi.Response log(String pod) throws IOException {
        return api.send("GET", "/api/v1/namespaces/" + namespace + "/pods/" + pod + "/log?container=" + GuardedPod.AGENT
                + "&tailLines=" + LOG_LINES, "");
    }

    private void annotate(Map<String, String> annotations) throws IOException {
        String _ = api.send("PATCH", "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases/" + leaseName,
                Json.write(Map.of("metadata", Map.of("annotations", annotations)))).succeeded();
    }
}
