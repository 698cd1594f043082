package dev.highlander.workloads.controller;

import dev.highlander.host.HostSignal;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Sends a signal to the commands of a host program, through the API server of {@code up}. Nothing is stored or retried. */
final class HostSignals {
    /** Below the console's idle timeout, and above the API server's timeout for connecting to a node. */
    private static final int TIMEOUT_MILLIS = 15_000;

    private final ApiRequests requests;

    HostSignals(KubernetesClient client) {
        // A request whose response was lost may have been carried out.
        this.requests = new ApiRequests(client
                .newClient(new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                        .withRequestRetryBackoffLimit(0).withRequestTimeout(TIMEOUT_MILLIS).build())
                .adapt(KubernetesClient.class));
    }

    /** Asks the node of each pod, because a pod's status can lag. Returns a sentence for the operator. */
    String send(WorkloadKey key, List<Pod> pods, HostSignal signal) {
        List<String> reached = new ArrayList<>();
        List<String> missed = new ArrayList<>();
        boolean uncertain = false;
        for (Pod pod : pods) {
            PodFacts facts = new PodFacts(pod);
            String server = pod.getSpec().getNodeName();
            if (server == null || server.isEmpty() || facts.ended()) {
                continue;
            }
            try {
                byte[] pid = requests
                        .post("/api/v1/namespaces/" + key.namespace() + "/pods/" + pod.getMetadata().getName()
                                + "/exec?container=" + facts.mainName() + "&signal=" + signal, "");
                reached.add("PID " + new String(pid, StandardCharsets.UTF_8) + " on server " + server);
            } catch (KubernetesClientException e) {
                uncertain |= e.getCode() < 400 || e.getCode() >= 500;
                missed.add("on server " + server + ", "
                        + (e.getStatus() == null ? e.getMessage() : e.getStatus().getMessage()));
            }
        }
        String problems = String.join("; ", missed);
        if (reached.isEmpty() && uncertain) {
            throw new OrderRefusedException(key + " may or may not have got SIG" + signal + ": " + problems);
        }
        if (reached.isEmpty()) {
            throw new OrderRefusedException(
                    key + " got no signal: " + (missed.isEmpty() ? "it is not running" : problems));
        }
        return key + " got SIG" + signal + ": " + String.join(", ", reached)
                + (missed.isEmpty() ? "" : "; but " + problems);
    }
}
