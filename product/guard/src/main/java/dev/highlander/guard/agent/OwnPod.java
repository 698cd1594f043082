package dev.highlander.guard.agent;

import dev.highlander.guard.internal.api.WatchCache;
import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The agent's own pod: whether the cluster still wants it, and its role label. Only {@link #abandoned}, {@link #view} and {@link #label} must be called from one thread. */
final class OwnPod implements PodLease.Pod {
    /** A ReplicaSet removes the pod with the higher cost last, so an update hands over once. */
    private static final String DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
    private static final String PRE_STOP = "/lifecycle/preStop/";

    private final KubernetesApi api;
    private final KubernetesApi timed;
    private final String pods;
    private final String name;
    private final String uid;
    private final TimeSource time;
    private OptionalLong terminatingSince = OptionalLong.empty();
    private volatile boolean hasOtherPreStopHook;
    private boolean labelled;
    private String demoted = "";
    private PodView view = new PodView(Map.of());
    /** The text of {@link #view}. */
    private String viewed = "";

    /** The second API is for the requests of the agent's thread, which must not outlast a renewal. */
    OwnPod(KubernetesApi api, KubernetesApi timed, String namespace, String name, String uid, TimeSource time) {
        this.api = api;
        this.timed = timed;
        this.pods = "/api/v1/namespaces/" + namespace + "/pods/";
        this.name = name;
        this.uid = uid;
        this.time = time;
    }

    String name() {
        return name;
    }

    @Override
    public boolean isDeleted() throws IOException {
        return isDeleted(timed);
    }

    boolean isDeleted(KubernetesApi through) throws IOException {
        return isDeleted(through.send("GET", pods + name, ""));
    }

    /**
     * Tries by a dry run whether a pod of the workload could be labelled as the holder now, which an admission webhook that is down prevents.
     *
     * @throws IOException if not
     */
    void tryLabel() throws IOException {
        tryLabel(api);
    }

    void tryLabel(KubernetesApi through) throws IOException {
        String _ = through.send("PATCH", pods + name + "?dryRun=All",
                Json.write(Map.of("metadata", Map.of("labels", Map.of(PodLayout.ROLE_LABEL, PodLayout.HOLDER)))))
                .succeeded();
    }

    /** Whether the pod may start its program. No program runs meanwhile, so it asks the API server's cache, from which the kubelet learns of deletions too. */
    boolean isEligible() throws IOException {
        return !isDeleted(timed.send("GET", pods + name + WatchCache.CACHED, "")) || !isDeleted();
    }

    private boolean isDeleted(KubernetesApi.Response response) throws IOException {
        if (response.status() == 404) {
            return true;
        }
        Map<String, String> metadata = Json.flatten(response.succeeded(), "metadata");
        return !uid.equals(metadata.get("/uid")) || metadata.containsKey("/deletionTimestamp");
    }

    @Override
    public boolean hasOtherPreStopHook() {
        return hasOtherPreStopHook;
    }

    /**
     * Whether the pod was deleted, and no kubelet has stopped it in its grace period. An eviction by a taint counts only once a successor asks for the lease:
     * it says nothing about whether the program can run elsewhere.
     */
    boolean abandoned(boolean successorAsks) throws IOException {
        // A cache may not have this pod yet.
        if (!refresh(WatchCache.CACHED) && !refresh("")) {
            return true;
        }
        String grace = view.fields().get("/metadata/deletionGracePeriodSeconds");
        if (grace != null && terminatingSince.isEmpty()) {
            terminatingSince = OptionalLong.of(time.nanos());
        }
        return grace != null && (successorAsks || !view.isEvictedByTaint())
                && time.since(terminatingSince.getAsLong()).compareTo(Duration.ofSeconds(Long.parseLong(grace))) > 0;
    }

    /** Reads the pod into {@link #view}, and returns whether it exists. */
    private boolean refresh(String query) throws IOException {
        KubernetesApi.Response response = api.send("GET", pods + name + query, "");
        if (response.status() == 404) {
            return false;
        }
        if (!response.succeeded().equals(viewed)) {
            Map<String, String> pod = Json.flatten(response.body());
            viewed = response.body();
            view = new PodView(pod);
            labelled = view.isLabelled();
            hasOtherPreStopHook = pod.keySet().stream().filter(path -> path.contains(PRE_STOP))
                    .map(path -> path.substring(0, path.indexOf(PRE_STOP)) + PRE_STOP + "exec/command/0")
                    .anyMatch(program -> !PodLayout.TOOLS.program().toString().equals(pod.get(program)));
        }
        return uid.equals(view.fields().get("/metadata/uid"));
    }

    PodView read(KubernetesApi through) throws IOException {
        return new PodView(Json.flatten(through.send("GET", pods + name + WatchCache.CACHED, "").succeeded()));
    }

    /** The pod as {@link #abandoned} has last read it. */
    PodView view() {
        return view;
    }

    /** Another pod of the workload, from the API server's cache. */
    Optional<PodView> peer(String pod) throws IOException {
        return peer(api, pod);
    }

    /** Whether another pod is gone, terminating or has ended. For the agent's thread. */
    boolean isPeerGone(String pod) throws IOException {
        return peer(timed, pod).filter(peer -> !peer.isDeleted() && !peer.hasEnded()).isEmpty();
    }

    private Optional<PodView> peer(KubernetesApi through, String pod) throws IOException {
        if (!pod.matches("[a-z0-9.-]+")) {
            return Optional.empty();
        }
        KubernetesApi.Response response = through.send("GET", pods + pod + WatchCache.CACHED, "");
        return response.status() == 404
                ? Optional.empty()
                : Optional.of(new PodView(Json.flatten(response.succeeded())));
    }

    void annotate(String pod, String annotation, String value) throws IOException {
        String _ = patch(pod, Map.of("annotations", Map.of(annotation, value))).succeeded();
    }

    /**
     * Makes the label say whether this pod is to get traffic.
     *
     * @param previousHolder loses its label if this pod holds the lease: it may be unable to remove it itself
     */
    void label(boolean holder, boolean ready, String previousHolder) throws IOException {
        if (ready != labelled) {
            KubernetesApi.Response response = setLabel(name, ready);
            if (response.status() != 404) {
                String _ = response.succeeded();
            }
            labelled = ready;
        }
        if (holder && !previousHolder.isEmpty() && !previousHolder.equals(name) && !previousHolder.equals(demoted)) {
            KubernetesApi.Response response = setLabel(previousHolder, false);
            // A Role that names the workload's pods no longer names one that is gone.
            if (response.status() != 404 && response.status() != 403) {
                String _ = response.succeeded();
            }
        }
        demoted = holder ? previousHolder : "";
    }

    private KubernetesApi.Response setLabel(String pod, boolean holder) throws IOException {
        return patch(pod, Map.of("labels", Map.of(PodLayout.ROLE_LABEL, holder ? PodLayout.HOLDER : ""), "annotations",
                Map.of(DELETION_COST, holder ? "1000" : "")));
    }

    private KubernetesApi.Response patch(String pod, Map<String, ?> metadata) throws IOException {
        return api.send("PATCH", pods + pod, Json.write(Map.of("metadata", metadata)));
    }
}
