package dev.highlander.guard.agent;

import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;

/** The agent's own pod: whether the cluster still wants it, and its role label. Only the methods of {@link PodLease.Pod} are thread-safe. */
final class OwnPod implements PodLease.Pod {
    /** A ReplicaSet removes the pod with the higher cost last, so an update hands over once. */
    private static final String DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
    private static final String PRE_STOP = "/lifecycle/preStop/";

    private final KubernetesApi api;
    private final String pods;
    private final String name;
    private final String uid;
    private final TimeSource time;
    private OptionalLong terminatingSince = OptionalLong.empty();
    private volatile boolean hasOtherPreStopHook;
    private boolean labelled;
    private String demoted = "";

    OwnPod(KubernetesApi api, String namespace, String name, String uid, TimeSource time) {
        this.api = api;
        this.pods = "/api/v1/namespaces/" + namespace + "/pods/";
        this.name = name;
        this.uid = uid;
        this.time = time;
    }

    @Override
    public boolean isDeleted() throws IOException {
        return isDeleted(api.send("GET", pods + name, ""));
    }

    /** Whether the pod may start its program. No program runs meanwhile, so it asks the API server's cache, from which the kubelet learns of deletions too. */
    boolean isEligible() throws IOException {
        return !isDeleted(api.send("GET", pods + name + "?resourceVersion=0", "")) || !isDeleted();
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

    /** Whether the pod was deleted, and no kubelet has stopped it in its grace period. */
    boolean abandoned() throws IOException {
        KubernetesApi.Response response = api.send("GET", pods + name, "");
        if (response.status() == 404) {
            return true;
        }
        Map<String, String> pod = Json.flatten(response.succeeded());
        labelled = pod.containsKey("/metadata/labels/" + PodLayout.ROLE_LABEL.replace("/", "~1"));
        hasOtherPreStopHook = pod.keySet().stream().filter(path -> path.contains(PRE_STOP))
                .map(path -> path.substring(0, path.indexOf(PRE_STOP)) + PRE_STOP + "exec/command/0")
                .anyMatch(program -> !PodLayout.TOOLS.program().toString().equals(pod.get(program)));
        String grace = pod.get("/metadata/deletionGracePeriodSeconds");
        if (grace != null && terminatingSince.isEmpty()) {
            terminatingSince = OptionalLong.of(time.nanos());
        }
        return !uid.equals(pod.get("/metadata/uid"))
                || (grace != null && time.since(terminatingSince.getAsLong())
                        .compareTo(Duration.ofSeconds(Long.parseLong(grace))) > 0);
    }

    /**
     * Makes the label say whether this pod holds the lease.
     *
     * @param previousHolder loses its label if this pod holds the lease: it may be unable to remove it itself
     */
    void label(boolean holder, String previousHolder) throws IOException {
        if (holder != labelled) {
            patch(name, holder);
            labelled = holder;
        }
        if (holder && !previousHolder.isEmpty() && !previousHolder.equals(name) && !previousHolder.equals(demoted)) {
            patch(previousHolder, false);
        }
        demoted = holder ? previousHolder : "";
    }

    private void patch(String pod, boolean holder) throws IOException {
        KubernetesApi.Response response = api.send("PATCH", pods + pod, Json.write(Map.of("metadata",
                Map.of("labels", Map.of(PodLayout.ROLE_LABEL, holder ? PodLayout.HOLDER : ""), "annotations",
                        Map.of(DELETION_COST, holder ? "1000" : "")))));
        if (response.status() != 404) {
            String _ = response.succeeded();
        }
    }
}
