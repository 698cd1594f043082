package dev.highlander.e2e.generated;

import dev.highlander.e2e.generated.Case.Step;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** One side of a case in the cluster, the guarded object or its twin, with its records and its client. Tells whether it has settled. */
final class Workload implements AutoCloseable {
    static final String LEFTOVER_PROBE = "the object has kept probe fields that its standbys lack";
    /** About three seconds of requests. */
    private static final int STEADY_REQUESTS = 12;

    private final Testbed testbed;
    private final String namespace;
    private final Manifest manifest;
    private final Records records;
    private final Installer installer;
    private @Nullable Client client;

    Workload(Testbed testbed, String namespace, Case testCase, boolean isTwin) {
        this.testbed = testbed;
        this.namespace = namespace;
        records = Records.create(testbed.newDirectory("generated-"));
        // The folder's random digits keep a replay from meeting the Lease of an earlier run.
        String folder = records.folder().toString();
        String name = "%s-%s-%s".formatted(isTwin ? "twin" : "seed", testCase.seed(),
                folder.substring(folder.length() - 4));
        manifest = new Manifest(testCase, name, records.folder(), isTwin);
        installer = new Installer(testbed, namespace, manifest, records);
    }

    Manifest manifest() {
        return manifest;
    }

    Records records() {
        return records;
    }

    Installer installer() {
        return installer;
    }

    /** The client, once {@link #startClient} has been called. */
    Optional<Client> client() {
        return Optional.ofNullable(client);
    }

    void startClient() {
        client = new Client(testbed.client().services().inNamespace(namespace).withName(manifest.name()).require()
                .getSpec().getClusterIP());
    }

    /** The main container that has last responded. */
    Optional<Instance> server() {
        return client().flatMap(Client::lastServer);
    }

    List<Pod> pods() {
        return testbed.client().pods().inNamespace(namespace).withLabel("app", manifest.name()).list().getItems();
    }

    /** The nodes of the ready pods: of the serving one, or of the others. */
    List<String> nodes(boolean serving) {
        String uid = server().map(Instance::podUid).orElse("");
        return pods().stream()
                .filter(pod -> Readiness.isPodReady(pod) && pod.getMetadata().getUid().equals(uid) == serving)
                .map(pod -> pod.getSpec().getNodeName()).toList();
    }

    /**
     * What is still missing after a step; empty once the workload has settled.
     *
     * @param before the server before the step
     * @param withStandbys whether the standbys must be there, which {@code kubectl rollout} leaves on another template
     */
    Optional<String> unsettled(Step step, Optional<Instance> before, boolean withStandbys) {
        Revision expected = new Revision(step.revision().version(), step.revision().guarded() && !manifest.isTwin());
        Optional<Instance> server = client().flatMap(started -> started.steadyServer(STEADY_REQUESTS));
        if (server.isEmpty()) {
            return Optional.of("the client is not served");
        }
        // Undoing a restart changes only an annotation of the object, so a standby that runs the program goes on.
        boolean mayGoOn = step.operation() == Operation.ROLLOUT_UNDO && server.get().pod().contains("-standby-");
        if (!server.get().revision().equals(expected)
                || (step.operation().restartsProgram() && !mayGoOn && server.equals(before))) {
            return Optional.of("the client is still served by " + server.get());
        }
        List<GenericKubernetesResource> objects = objects().stream()
                .filter(object -> withStandbys || object.getMetadata().getName().equals(manifest.name())).toList();
        long ready = objects.stream().mapToLong(object -> number(object, "status", "readyReplicas")).sum();
        int wanted = withStandbys && expected.guarded() && manifest.testCase().shape().hasStandby() ? 2 : 1;
        if (ready < wanted) {
            return Optional.of(ready > 0 && haveDifferentProbes(objects)
                    ? LEFTOVER_PROBE
                    : ready + " of " + wanted + " pods are ready");
        }
        return objects.stream().allMatch(Workload::isRolledOut) && pods().stream().noneMatch(Pod::isMarkedForDeletion)
                ? Optional.empty()
                : Optional.of("the rollout is not complete");
    }

    /** Polls once a second, and tells whether the condition came true in time. */
    static boolean happens(Duration timeout, Callable<Boolean> condition) {
        try {
            Awaitility.await().atMost(timeout).pollInterval(Duration.ofSeconds(1)).pollInSameThread()
                    .dontCatchUncaughtExceptions().until(condition);
            return true;
        } catch (ConditionTimeoutException _) {
            return false;
        }
    }

    /** Adds the objects, the pods and their events to the records. */
    void saveState() {
        var serialization = testbed.client().getKubernetesSerialization();
        records.write("objects.yaml", serialization.asYaml(objects()));
        records.write("pods.yaml", serialization.asYaml(pods()));
        records.write("events.txt",
                String.join("", testbed.client().v1().events().inNamespace(namespace).list().getItems()
                        .stream().filter(event -> event.getInvolvedObject().getName().contains(manifest.name()))
                        .map(event -> "%s %s %s: %s\n".formatted(event.getMetadata().getCreationTimestamp(),
                                event.getInvolvedObject().getName(), event.getReason(), event.getMessage()))
                        .sorted().toList()));
    }

    @Override
    public void close() {
        client().ifPresent(Client::close);
        installer.uninstall();
    }

    /** The Deployments and StatefulSets, since a StatefulSet's standbys are in a Deployment. */
    private List<GenericKubernetesResource> objects() {
        return Stream.of("Deployment", "StatefulSet")
                .map(kind -> new ResourceDefinitionContext.Builder().withGroup("apps").withVersion("v1").withKind(kind)
                        .withNamespaced(true).build())
                .flatMap(type -> testbed.client().genericKubernetesResources(type).inNamespace(namespace)
                        .withLabel("app", manifest.name()).list().getItems().stream())
                .toList();
    }

    private static boolean haveDifferentProbes(List<GenericKubernetesResource> objects) {
        Set<Map<String, Object>> variants = new HashSet<>();
        for (GenericKubernetesResource object : objects) {
            List<Map<String, Object>> containers = object.get("spec", "template", "spec", "containers");
            for (Map<String, Object> container : containers) {
                if (Shape.MAIN.equals(container.get("name"))) {
                    Map<String, Object> probes = new HashMap<>(container);
                    probes.keySet().removeIf(field -> !field.endsWith("Probe"));
                    variants.add(probes);
                }
            }
        }
        return variants.size() > 1;
    }

    private static boolean isRolledOut(GenericKubernetesResource object) {
        long replicas = number(object, "spec", "replicas");
        return number(object, "status", "observedGeneration") >= object.getMetadata().getGeneration()
                && List.of("replicas", "updatedReplicas", "readyReplicas").stream()
                        .allMatch(field -> number(object, "status", field) == replicas);
    }

    private static long number(GenericKubernetesResource object, String section, String field) {
        return Objects.requireNonNullElse(object.<Number>get(section, field), 0).longValue();
    }
}
