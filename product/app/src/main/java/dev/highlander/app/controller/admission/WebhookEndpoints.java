package dev.highlander.app.controller.admission;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.KubernetesApi;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which controllers the webhook's Service selects. Readiness cannot: a controller without a leader or lease store is not ready and must serve, and one
 * on a lost node stays ready for 50 s and must not.
 *
 * <ol>
 * <li>A controller labels its own pod once the API server trusts it, and removes the label when it stops.
 * <li>It probes the other labelled pods, and removes the label of one that fails twice in a row. That is well before a guard's lease expires on that node.
 * <li>A controller that is alive puts its label back, so a mistake lasts for one round.
 * </ol>
 */
final class WebhookEndpoints {
    static final String SERVING = "highlander.plexobject.io/webhook";
    private static final Logger LOG = LoggerFactory.getLogger(WebhookEndpoints.class);
    private static final int PROBE_MILLIS = 1_000;
    private static final int FAILURES = 2;

    private final KubernetesApi api;
    private final String namespace;
    private final String ownPod;
    private final Predicate<String> responds;
    /** By a pod's name. */
    private Map<String, Integer> failures = Map.of();

    /** {@code responds} probes a pod's address. Not thread-safe. */
    WebhookEndpoints(KubernetesApi api, String namespace, String ownPod, Predicate<String> responds) {
        this.api = api;
        this.namespace = namespace;
        this.ownPod = ownPod;
        this.responds = responds;
    }

    /** Whether a process serves a port. The kernel accepts connections also for one that is frozen, so this waits for it to react to the end of the input. */
    static boolean probe(String address, int port) {
        try (Socket socket = new Socket(java.net.Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(address, port), PROBE_MILLIS);
            socket.setSoTimeout(PROBE_MILLIS);
            socket.shutdownOutput();
            int _ = socket.getInputStream().read();
            return true;
        } catch (IOException e) {
            LOG.debug("a controller's webhook does not respond address={} error=\"{}\"", address, e.getMessage());
            return false;
        }
    }

    void join(List<Pod> controllers) throws IOException {
        if (controllers.stream().anyMatch(
                pod -> pod.getMetadata().getName().equals(ownPod) && !isServing(pod) && !pod.isMarkedForDeletion())) {
            label(ownPod, true);
            LOG.info("joined the webhook's Service pod={}", ownPod);
        }
    }

    /** One round of probes. */
    void removeSilent(List<Pod> controllers) throws IOException {
        Map<String, Integer> next = new HashMap<>();
        for (Pod pod : controllers) {
            String name = pod.getMetadata().getName();
            String address = pod.getStatus() == null ? null : pod.getStatus().getPodIP();
            if (name.equals(ownPod) || !isServing(pod) || address == null || responds.test(address)) {
                continue;
            }
            int count = failures.getOrDefault(name, 0) + 1;
            if (count < FAILURES) {
                next.put(name, count);
            } else {
                label(name, false);
                LOG.warn("took a controller that does not respond out of the webhook's Service pod={} address={}", name,
                        address);
            }
        }
        failures = next;
    }

    void leave() throws IOException {
        label(ownPod, false);
    }

    private static boolean isServing(Pod pod) {
        return pod.getMetadata().getLabels().containsKey(SERVING);
    }

    private void label(String pod, boolean serving) throws IOException {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.withObject("/metadata/labels").put(SERVING, serving ? "serving" : null);
        KubernetesApi.Response response = api.send("PATCH", "/api/v1/namespaces/" + namespace + "/pods/" + pod,
                patch.toString());
        if (response.status() != 404) {
            String _ = response.succeeded();
        }
    }
}
