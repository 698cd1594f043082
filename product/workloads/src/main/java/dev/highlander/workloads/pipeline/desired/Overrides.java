package dev.highlander.workloads.pipeline.desired;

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
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.reasons.Reason;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What operators have requested: pauses of any workload or of the tenant, and suspensions and restarts of entries of the config file (custom
 * resources carry theirs in their spec).
 *
 * <p>They are stored in one ConfigMap for each tenant, which any controller updates by compare-and-swap and every controller watches. Thread-safe.
 */
public final class Overrides {
    /** Annotation of pods: when a restart was last requested. It is part of the fingerprint. */
    public static final String RESTARTED_AT = "k8-highlander.io/restarted-at";

    private static final String SUSPENDED = "suspended";
    private static final String SUSPENDED_BY = "suspendedBy";
    private static final String RESTARTED = "restartedAt";
    /** The tenant's pause. Released controllers ignore and keep every key that does not begin with a kind. */
    private static final String TENANT_PAUSE = "paused";
    private static final String PAUSE_PREFIX = "paused.";
    private static final int MAX_ATTEMPTS = 10;
    private static final JsonMapper JSON = new JsonMapper();

    private final KubernetesClient client;
    private final String namespace;
    private final String name;
    private final String tenant;
    private final Informer<ConfigMap> informer;
    /** Keeps the resulting instance stable, because {@link RenderCache} compares by identity. */
    private final ConcurrentHashMap<WorkloadKey, Applied> applied = new ConcurrentHashMap<>();
    private final List<Runnable> tenantPauseListeners = new CopyOnWriteArrayList<>();

    private record Applied(Workload declared, String text, DesiredState desired) {}

    /** The override of one workload; {@code restartedAt} is empty if it was never restarted, and {@code suspendedBy} if no author is known. */
    public record Entry(boolean suspended, String restartedAt, String suspendedBy) {
        private static final Entry NONE = new Entry(false, "", "");
    }

    /** Whether there was a pause to remove, and which pauses remain. */
    public record Removal(boolean removed, boolean tenantPaused, List<WorkloadKey> pausedWorkloads) {}

    /** Starts the watch, which calls {@code changed} with every workload that a change may concern. */
    public Overrides(Informers informers, KubernetesClient client, WorkloadSettings settings,
            Consumer<WorkloadKey> changed) {
        this.client = client;
        this.namespace = settings.namespace();
        this.tenant = settings.identity().tenant();
        this.name = "highlander-interventions-" + KubernetesFence.suffix(tenant);
        // By its name alone, so that nobody need let controllers see all ConfigMaps.
        this.informer = informers.watch(client, ConfigMap.class).inNamespace(namespace)
                .withField("metadata.name", name).handler(new ChangeHandler(changed)).start();
    }

    /** The pause that applies to a workload, from the cache: the tenant's, or else its own. */
    public Optional<Pause> pause(WorkloadKey key) {
        return pauseOf(cached(), key);
    }

    /** As {@link #pause}, but from the API server. */
    public Optional<Pause> storedPause(WorkloadKey key) {
        return pauseOf(entries(stored()), key);
    }

    /** The tenant's pause, from the cache. */
    public Optional<Pause> tenantPause() {
        return pauseAt(cached(), TENANT_PAUSE);
    }

    /** The pauses of single workloads, from the cache, including those of workloads that no longer exist. */
    public SortedMap<WorkloadKey, Pause> workloadPauses() {
        return workloadPauses(cached());
    }

    /** Calls {@code listener} when the tenant's pause begins, changes or ends. It runs on the watch's thread and must not block. */
    public void onTenantPause(Runnable listener) {
        tenantPauseListeners.add(listener);
    }

    /** Pauses a workload, or the tenant if {@code key} is empty. A pause that exists already stays as it is, and is returned. */
    public Optional<Pause> addPause(Optional<WorkloadKey> key, Instant since, String reason) {
        String entry = key.map(Overrides::pauseKey).orElse(TENANT_PAUSE);
        String text = new Pause(key.isEmpty(), since.toString(), reason).write();
        return pauseAt(update(data -> data.putIfAbsent(entry, text)), entry);
    }

    /** Ends the pause of a workload, or that of the tenant if {@code key} is empty. */
    public Removal removePause(Optional<WorkloadKey> key) {
        String entry = key.map(Overrides::pauseKey).orElse(TENANT_PAUSE);
        Map<String, String> data = new TreeMap<>(update(next -> next.remove(entry)));
        boolean removed = data.remove(entry) != null;
        return new Removal(removed, data.containsKey(TENANT_PAUSE), List.copyOf(workloadPauses(data).keySet()));
    }

    private static SortedMap<WorkloadKey, Pause> workloadPauses(Map<String, String> data) {
        SortedMap<WorkloadKey, Pause> pauses = new TreeMap<>();
        data.forEach((entry, text) -> pausedKeyOf(entry).ifPresent(key -> pauses.put(key, Pause.read(false, text))));
        return pauses;
    }

    private static Optional<Pause> pauseOf(Map<String, String> data, WorkloadKey key) {
        return pauseAt(data, TENANT_PAUSE).or(() -> pauseAt(data, pauseKey(key)));
    }

    private static Optional<Pause> pauseAt(Map<String, String> data, String entry) {
        return Optional.ofNullable(data.get(entry)).map(text -> Pause.read(entry.equals(TENANT_PAUSE), text));
    }

    private @Nullable ConfigMap stored() {
        return client.configMaps().inNamespace(namespace).withName(name).get();
    }

    Map<String, String> cached() {
        return entries(informer.get(namespace + "/" + name));
    }

    /** The declared state with its override in {@code data}. */
    // Comparing by value would cost as much as applying the override again.
    @SuppressWarnings("ReferenceEquality")
    DesiredState applyTo(WorkloadKey key, DesiredState declared, Map<String, String> data) {
        String text = data.get(dataKey(key));
        if (text == null || !(declared instanceof DesiredState.Present(Workload workload))) {
            applied.remove(key);
            return declared;
        }
        Applied before = applied.get(key);
        if (before != null && before.declared == workload && before.text.equals(text)) {
            return before.desired;
        }
        DesiredState desired = read(text).<DesiredState>map(entry -> new DesiredState.Present(apply(entry, workload)))
                .orElseGet(() -> new DesiredState.Invalid(workload.origin().describe(), Reason.InterventionUnreadable,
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
        return entryOf(update(data -> put(data, key, next.apply(entryOf(data, key)))), key);
    }

    static void put(Map<String, String> data, WorkloadKey key, Entry entry) {
        if (entry.equals(Entry.NONE)) {
            data.remove(dataKey(key));
        } else {
            data.put(dataKey(key), write(entry));
        }
    }

    static Entry entryOf(Map<String, String> data, WorkloadKey key) {
        return Optional.ofNullable(data.get(dataKey(key))).flatMap(Overrides::read).orElse(Entry.NONE);
    }

    /** Applies {@code edit} to the entries as the API server has them, and returns them as they were before. */
    Map<String, String> update(Consumer<Map<String, String>> edit) {
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            ConfigMap seen = stored();
            Map<String, String> data = new TreeMap<>(entries(seen));
            edit.accept(data);
            if (data.equals(entries(seen)) || store(seen, data)) {
                return entries(seen);
            }
        }
        throw new IllegalStateException(
                "ConfigMap " + namespace + "/" + name + " changed under " + MAX_ATTEMPTS + " tries to write it");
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
    static String dataKey(WorkloadKey key) {
        return key.kind().type() + "." + key.namespace() + "." + key.name();
    }

    private static String pauseKey(WorkloadKey key) {
        return PAUSE_PREFIX + dataKey(key);
    }

    private static Optional<WorkloadKey> pausedKeyOf(String entry) {
        return entry.startsWith(PAUSE_PREFIX) ? keyOf(entry.substring(PAUSE_PREFIX.length())) : Optional.empty();
    }

    static Optional<WorkloadKey> keyOf(String entry) {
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
        if (!intervention.suspendedBy().isEmpty()) {
            tree.put(SUSPENDED_BY, intervention.suspendedBy());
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
                    ? Optional.of(new Entry(tree.path(SUSPENDED).asBoolean(), tree.path(RESTARTED).asText(),
                            tree.path(SUSPENDED_BY).asText()))
                    : Optional.empty();
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }

    private final class ChangeHandler implements ResourceEventHandler<ConfigMap> {
        private final Consumer<WorkloadKey> changed;

        ChangeHandler(Consumer<WorkloadKey> changed) {
            this.changed = changed;
        }

        @Override
        public void onAdd(ConfigMap map) {
            compare(null, map);
        }

        @Override
        public void onUpdate(ConfigMap before, ConfigMap after) {
            compare(before, after);
        }

        @Override
        public void onDelete(ConfigMap map, boolean finalStateUnknown) {
            compare(map, null);
        }

        private void compare(@Nullable ConfigMap before, @Nullable ConfigMap after) {
            Set<String> names = new HashSet<>(entries(before).keySet());
            names.addAll(entries(after).keySet());
            for (String entry : names) {
                if (!Objects.equals(entries(before).get(entry), entries(after).get(entry))) {
                    keyOf(entry).or(() -> pausedKeyOf(entry)).ifPresent(changed);
                }
            }
            if (!Objects.equals(entries(before).get(TENANT_PAUSE), entries(after).get(TENANT_PAUSE))) {
                tenantPauseListeners.forEach(Runnable::run);
            }
        }
    }
}
