package dev.highlander.workloads.controller;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The testkit's API server with a node that runs a pod as soon as it is created. It records each write and each overlap
 * of two processes, and can crash a client just before or after any of its writes.
 *
 * <p>An object's key is {@code RESOURCE/NAMESPACE/NAME}.
 */
final class CrashTestCluster implements Handler, AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern PATH = Pattern.compile(".*/v1(?:/namespaces/[^/]+)?/([a-z]+)(?:/[^/]+)?/?([a-z]*)");

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient admin = cluster.client();

    // All guarded by this.
    private final Map<String, String> processes = new TreeMap<>();
    private final Set<String> dead = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private final List<Written> written = new ArrayList<>();
    private int writes;
    private int dieAt = Integer.MAX_VALUE;
    private boolean dieAfterWriting;
    private boolean holdEnds;

    /** A write request, whether or not it succeeded. */
    record Written(String user, String method, String resource, String sub, String query, JsonNode body) {}

    CrashTestCluster() {
        WorkloadCrds.install(cluster);
        admin.resource(new NamespaceBuilder().withNewMetadata().withName("other").endMetadata().build()).create();
    }

    /** A client with all rights, whose requests are recorded. The caller closes it. */
    KubernetesClient client(String user) {
        return new LocalClients(this).client(new TrustedUser(user, List.of("system:masters")));
    }

    /** Crashes the client that makes the n-th write from now: all its later requests fail. Events do not count. */
    synchronized void dieAt(int write, boolean afterWriting) {
        writes = 0;
        dieAt = write;
        dieAfterWriting = afterWriting;
    }

    /** While set, the process of a deleted pod keeps running. */
    synchronized void holdEnds(boolean hold) {
        holdEnds = hold;
        syncNode();
    }

    synchronized boolean hasDied(String user) {
        return dead.contains(user);
    }

    /** The number of writes since {@link #dieAt}. */
    synchronized int writes() {
        return writes;
    }

    synchronized List<Written> written() {
        return List.copyOf(written);
    }

    /** One message for each time that two processes of one workload ran at once. */
    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    /** The workload's name for the UID of each running pod. */
    synchronized Map<String, String> processes() {
        return Map.copyOf(processes);
    }

    synchronized @Nullable JsonNode object(String key) {
        String text = admin.raw(path(key));
        return text == null ? null : parse(text);
    }

    synchronized List<String> keys(String resource) {
        return parse(admin.raw(group(resource) + resource)).path("items").valueStream()
                .map(item -> resource + "/" + item.at("/metadata/namespace").asText() + "/"
                        + item.at("/metadata/name").asText())
                .toList();
    }

    /** Changes an object as an administrator would. */
    synchronized void edit(String key, Consumer<ObjectNode> change) {
        ObjectNode object = parse(admin.raw(path(key)));
        change.accept(object);
        admin.raw(path(key), "PUT", object);
    }

    /** Lets a pod's process exit by itself. */
    synchronized void endProcess(String namespace, String name, int exitCode) {
        Pod pod = admin.pods().inNamespace(namespace).withName(name).require();
        processes.remove(pod.getMetadata().getUid());
        setStatus(pod, exitCode == 0 ? "Succeeded" : "Failed",
                """
                        "terminated": {"exitCode": %s, "startedAt": "2026-01-01T00:00:00Z", "finishedAt": "2026-01-01T00:01:00Z"}"""
                        .formatted(exitCode));
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        String user = requireNonNull(exchange.peer().user()).name();
        if (exchange.method().equals("GET") && !hasDied(user)) {
            cluster.handler().handle(exchange);
        } else {
            write(exchange, user);
        }
    }

    @Override
    public synchronized void close() {
        cluster.close();
    }

    private synchronized void write(Exchange exchange, String user) throws IOException {
        Matcher path = PATH.matcher(exchange.rawPath());
        boolean alive = !dead.contains(user) && path.matches();
        if (alive && !path.group(1).equals("events") && ++writes == dieAt) {
            dead.add(user);
            alive = dieAfterWriting;
        }
        if (!alive) {
            exchange.respond(503, Map.of(), new byte[0]);
            return;
        }
        JsonNode body = JSON.readTree(exchange.body(1 << 20));
        written.add(new Written(user, exchange.method(), path.group(1), path.group(2),
                URLDecoder.decode(exchange.rawQuery(), UTF_8), body));
        cluster.handler().handle(exchange);
        if (path.group(1).equals("pods")) {
            syncNode();
        } else if (body.path("propagationPolicy").asText().equals("Foreground")
                && admin.raw(exchange.rawPath()) != null) {
            // No garbage collector runs that would finish a foreground deletion.
            ObjectNode object = parse(admin.raw(exchange.rawPath()));
            object.withObject("/metadata").remove("finalizers");
            admin.raw(exchange.rawPath(), "PUT", object);
        }
    }

    private void syncNode() {
        for (Pod pod : admin.pods().inAnyNamespace().list().getItems()) {
            if (pod.isMarkedForDeletion() && !holdEnds) {
                processes.remove(pod.getMetadata().getUid());
                admin.resource(pod).withGracePeriod(0).delete();
            } else if (pod.getSpec().getNodeName() == null) {
                start(pod);
            }
        }
    }

    private void start(Pod pod) {
        String workload = pod.getMetadata().getLabels().getOrDefault("app", "");
        if (processes.containsValue(workload)) {
            violations.add("a process of " + workload + " was started while another was running");
        }
        processes.put(pod.getMetadata().getUid(), workload);
        admin.raw(path("pods/" + NamespacedName.of(pod)) + "/binding", "POST",
                Map.of("apiVersion", "v1", "kind", "Binding", "metadata", Map.of("name", pod.getMetadata().getName()),
                        "target", Map.of("name", "node-a")));
        setStatus(pod, "Running", "\"running\": {\"startedAt\": \"2026-01-01T00:00:00Z\"}");
    }

    private void setStatus(Pod pod, String phase, String state) {
        admin.resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"status": {"phase": "%s", "conditions": [{"type": "Ready", "status": "%s"}],
                 "containerStatuses": [{"name": "main", "restartCount": 0, "state": {%s}}]}}"""
                .formatted(phase, phase.equals("Running") ? "True" : "False", state));
    }

    private ObjectNode parse(String text) {
        return admin.getKubernetesSerialization().unmarshal(text, ObjectNode.class);
    }

    private static String path(String key) {
        String[] parts = key.split("/", -1);
        return group(parts[0]) + "namespaces/" + parts[1] + "/" + parts[0] + "/" + parts[2];
    }

    private static String group(String resource) {
        return switch (resource) {
            case "deployments", "statefulsets" -> "/apis/apps/v1/";
            case "workloadprocesses" -> "/apis/" + CustomResources.GROUP + "/v1/";
            default -> "/api/v1/";
        };
    }
}
