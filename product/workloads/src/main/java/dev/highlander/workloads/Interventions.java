package dev.highlander.workloads;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What operators have told of workloads of the config file: that one is to stop for now, or to begin anew.
 *
 * <p>It stands in a ConfigMap per tenant, in the controllers' own namespace, with an entry for each such workload. All controllers of the
 * tenant follow it, so that it outlives each of them; whichever is asked writes it, by compare-and-swap, and the owner acts upon it. Custom
 * resources need none of this: they say it themselves.
 */
final class Interventions {
    /** Annotation of pods: when somebody last wanted them anew. Another value makes them other pods. */
    static final String RESTARTED_AT = "k8-highlander.io/restarted-at";

    private static final String SUSPENDED = "suspended";
    private static final String RESTARTED = "restartedAt";
    private static final int MOST_TRIES = 10;
    private static final JsonMapper JSON = new JsonMapper();

    private final KubernetesClient client;
    private final String namespace;
    private final String name;
    private final String tenant;
    private final Informer<ConfigMap> informer;
    /** What came of the last look, as each look asks again, and what is rendered is remembered by the instance. */
    private final ConcurrentHashMap<WorkloadKey, Applied> applied = new ConcurrentHashMap<>();

    private record Applied(Workload written, String text, DesiredState desired) {}

    /**
     * What is told of one workload.
     *
     * @param suspended whether it is to stop for now
     * @param restartedAt when it was last to begin anew, as text; empty for never
     */
    record Intervention(boolean suspended, String restartedAt) {
        static final Intervention NONE = new Intervention(false, "");
    }

    /**
     * Begins to follow them.
     *
     * @param changed told of every workload that may be concerned by a change
     */
    Interventions(Informers informers, KubernetesClient client, WorkloadSettings settings,
            Consumer<WorkloadKey> changed) {
        this.client = client;
        this.namespace = settings.namespace();
        this.tenant = settings.identity().tenant();
        this.name = "highlander-interventions-" + KubernetesFence.suffix(tenant);
        // By its name alone, so that nobody need let controllers see all ConfigMaps.
        this.informer = informers.watch(client, ConfigMap.class).inNamespace(namespace)
                .withField("metadata.name", name).feedAll(this::concerned, changed).start();
    }

    private List<WorkloadKey> concerned(ConfigMap map) {
        return map.getMetadata().getName().equals(name)
                ? entries(map).keySet().stream().flatMap(entry -> keyOf(entry).stream()).toList()
                : List.of();
    }

    /** A wish with what was told of it since. */
    // Another instance may well be equal; to find that out takes as long as to apply it again.
    @SuppressWarnings("ReferenceEquality")
    DesiredState on(WorkloadKey key, DesiredState written) {
        String text = entries(informer.get(namespace + "/" + name)).get(entryOf(key));
        if (text == null || !(written instanceof DesiredState.Run(Workload workload))) {
            applied.remove(key);
            return written;
        }
        Applied before = applied.get(key);
        if (before != null && before.written == workload && before.text.equals(text)) {
            return before.desired;
        }
        DesiredState desired = read(text).<DesiredState>map(told -> new DesiredState.Run(apply(told, workload)))
                .orElseGet(() -> new DesiredState.Flawed(workload.origin().describe(), "InterventionUnreadable",
                        "ConfigMap " + namespace + "/" + name + " has `" + text + "` under " + entryOf(key)
                                + "; expected {\"suspended\":true}, or no such entry"));
        applied.put(key, new Applied(workload, text, desired));
        return desired;
    }

    private static Workload apply(Intervention told, Workload workload) {
        WorkloadSpec spec = workload.spec().orElseThrow();
        return Workload.of(workload.key(), workload.origin(), spec.with(spec.template().with(
                spec.template().suspend() || told.suspended(),
                told.restartedAt().isEmpty() ? Map.of() : Map.of(RESTARTED_AT, told.restartedAt()))));
    }

    /**
     * Tells something else of a workload.
     *
     * @return what was told before
     * @throws KubernetesClientException if the cluster refuses it, or does not answer
     */
    Intervention change(WorkloadKey key, UnaryOperator<Intervention> next) {
        for (int i = 0; i < MOST_TRIES; i++) {
            ConfigMap seen = client.configMaps().inNamespace(namespace).withName(name).get();
            Map<String, String> data = new TreeMap<>(entries(seen));
            Intervention before = Optional.ofNullable(data.get(entryOf(key))).flatMap(Interventions::read)
                    .orElse(Intervention.NONE);
            Intervention after = next.apply(before);
            if (after.equals(before) && (seen == null || !data.containsKey(entryOf(key)) || isReadable(data, key))) {
                return before;
            }
            if (after.equals(Intervention.NONE)) {
                data.remove(entryOf(key));
            } else {
                data.put(entryOf(key), write(after));
            }
            if (store(seen, data)) {
                return before;
            }
        }
        throw new IllegalStateException(
                "ConfigMap " + namespace + "/" + name + " changed under " + MOST_TRIES + " tries to write it");
    }

    private static boolean isReadable(Map<String, String> data, WorkloadKey key) {
        return read(data.getOrDefault(entryOf(key), "")).isPresent();
    }

    /** Whether it was written; if not, somebody was faster. */
    private boolean store(@Nullable ConfigMap seen, Map<String, String> data) {
        ConfigMap next = (seen == null
                ? new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace(namespace)
                        .addToLabels(Marks.TENANT, tenant).endMetadata()
                : new ConfigMapBuilder(seen)).withData(data).build();
        try {
            if (seen == null) {
                client.resource(next).create();
            } else {
                client.resource(next).update();
            }
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == 409) {
                return false;
            }
            throw e;
        }
    }

    private static Map<String, String> entries(@Nullable ConfigMap map) {
        return map == null || map.getData() == null ? Map.of() : map.getData();
    }

    /** Kinds and namespaces have no dots. */
    private static String entryOf(WorkloadKey key) {
        return key.kind().type() + "." + key.namespace() + "." + key.name();
    }

    private static Optional<WorkloadKey> keyOf(String entry) {
        String[] parts = entry.split("\\.", 3);
        return parts.length < 3
                ? Optional.empty()
                : Arrays.stream(WorkloadKind.values()).filter(kind -> kind.type().equals(parts[0])).findFirst()
                        .map(kind -> new WorkloadKey(kind, parts[1], parts[2]));
    }

    private static String write(Intervention intervention) {
        ObjectNode tree = JSON.createObjectNode();
        if (intervention.suspended()) {
            tree.put(SUSPENDED, true);
        }
        if (!intervention.restartedAt().isEmpty()) {
            tree.put(RESTARTED, intervention.restartedAt());
        }
        return tree.toString();
    }

    /** Nothing if a person has written what can't be read: then nobody knows whether the workload may run. */
    private static Optional<Intervention> read(String text) {
        try {
            JsonNode tree = JSON.readTree(text);
            boolean sound = tree.isObject() && (!tree.has(SUSPENDED) || tree.get(SUSPENDED).isBoolean())
                    && (!tree.has(RESTARTED) || tree.get(RESTARTED).isTextual());
            return sound
                    ? Optional.of(new Intervention(tree.path(SUSPENDED).asBoolean(), tree.path(RESTARTED).asText()))
                    : Optional.empty();
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }
}
