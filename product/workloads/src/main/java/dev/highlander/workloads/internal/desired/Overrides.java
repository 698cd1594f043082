package dev.highlander.workloads.internal.desired;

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
import dev.highlander.workloads.KubernetesFence;
import dev.highlander.workloads.WorkloadSettings;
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
 * Suspensions and restarts that operators have requested for entries of the config file; custom resources carry theirs in their spec.
 *
 * <p>They are stored in one ConfigMap for each tenant, which any controller updates by compare-and-swap and every controller watches. Thread-safe.
 */
public final class Overrides {
    /** Annotation of pods: when a restart was last requested. It is part of the fingerprint. */
    public static final String RESTARTED_AT = "k8-highlander.io/restarted-at";

    private static final String SUSPENDED = "suspended";
    private static final String RESTARTED = "restartedAt";
    private static final int MAX_ATTEMPTS = 10;
    private static final JsonMapper JSON = new JsonMapper();

    private final KubernetesClient client;
    private final String namespace;
    private final String name;
    private final String tenant;
    private final Informer<ConfigMap> informer;
    /** Keeps the resulting instance stable, because {@link RenderCache} compares by identity. */
    private final ConcurrentHashMap<WorkloadKey, Applied> applied = new ConcurrentHashMap<>();

    private record Applied(Workload declared, String text, DesiredState desired) {}

    /** The override of one workload; {@code restartedAt} is empty if it was never restarted. */
    public record Entry(boolean suspended, String restartedAt) {
        private static final Entry NONE = new Entry(false, "");
    }

    /** Starts the watch, which calls {@code changed} with every workload that a change may concern. */
    public Overrides(Informers informers, KubernetesClient client, WorkloadSettings settings,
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

    /** The declared state with its override. */
    // Comparing by value would cost as much as applying the override again.
    @SuppressWarnings("ReferenceEquality")
    public DesiredState applyTo(WorkloadKey key, DesiredState declared) {
        String text = entries(informer.get(namespace + "/" + name)).get(dataKey(key));
        if (text == null || !(declared instanceof DesiredState.Present(Workload workload))) {
            applied.remove(key);
            return declared;
        }
        Applied before = applied.get(key);
        if (before != null && before.declared == workload && before.text.equals(text)) {
            return before.desired;
        }
        DesiredState desired = read(text).<DesiredState>map(entry -> new DesiredState.Present(apply(entry, workload)))
                .orElseGet(() -> new DesiredState.Invalid(workload.origin().describe(), "InterventionUnreadable",
                        "ConfigMap " + namespace + "/" + name + " has `" + text + "` under " + dataKey(key)
                                + "; expected {\"suspended\":true}, or no such entry"));
        applied.put(key, new Applied(workload, text, desired));
        return desired;
    }

    private static Workload apply(Entry entry, Workload workload) {
        WorkloadSpec spec = workload.spec().orElseThrow();
        return Workload.of(workload.key(), workload.origin(), spec.with(spec.template().with(
                spec.template().suspend() || entry.suspended(),
                entry.restartedAt().isEmpty() ? Map.of() : Map.of(RESTARTED_AT, entry.restartedAt()))));
    }

    /** Updates the override of a workload, and returns the previous one. */
    public Entry change(WorkloadKey key, UnaryOperator<Entry> next) {
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            ConfigMap seen = client.configMaps().inNamespace(namespace).withName(name).get();
            Map<String, String> data = new TreeMap<>(entries(seen));
            Entry before = Optional.ofNullable(data.get(dataKey(key))).flatMap(Overrides::read)
                    .orElse(Entry.NONE);
            Entry after = next.apply(before);
            if (after.equals(before) && (seen == null || !data.containsKey(dataKey(key)) || isReadable(data, key))) {
                return before;
            }
            if (after.equals(Entry.NONE)) {
                data.remove(dataKey(key));
            } else {
                data.put(dataKey(key), write(after));
            }
            if (store(seen, data)) {
                return before;
            }
        }
        throw new IllegalStateException(
                "ConfigMap " + namespace + "/" + name + " changed under " + MAX_ATTEMPTS + " tries to write it");
    }

    private static boolean isReadable(Map<String, String> data, WorkloadKey key) {
        return read(data.getOrDefault(dataKey(key), "")).isPresent();
    }

    /** False on a conflict. */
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
    private static String dataKey(WorkloadKey key) {
        return key.kind().type() + "." + key.namespace() + "." + key.name();
    }

    private static Optional<WorkloadKey> keyOf(String entry) {
        String[] parts = entry.split("\\.", 3);
        return parts.length < 3
                ? Optional.empty()
                : Arrays.stream(WorkloadKind.values()).filter(kind -> kind.type().equals(parts[0])).findFirst()
                        .map(kind -> new WorkloadKey(kind, parts[1], parts[2]));
    }

    private static String write(Entry intervention) {
        ObjectNode tree = JSON.createObjectNode();
        if (intervention.suspended()) {
            tree.put(SUSPENDED, true);
        }
        if (!intervention.restartedAt().isEmpty()) {
            tree.put(RESTARTED, intervention.restartedAt());
        }
        return tree.toString();
    }

    /** Empty if the text is malformed. */
    private static Optional<Entry> read(String text) {
        try {
            JsonNode tree = JSON.readTree(text);
            boolean valid = tree.isObject() && (!tree.has(SUSPENDED) || tree.get(SUSPENDED).isBoolean())
                    && (!tree.has(RESTARTED) || tree.get(RESTARTED).isTextual());
            return valid
                    ? Optional.of(new Entry(tree.path(SUSPENDED).asBoolean(), tree.path(RESTARTED).asText()))
                    : Optional.empty();
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }
}
