package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.reconcile.select.LabelQuery;
import dev.highlander.resources.placement.Affinity;
import dev.highlander.resources.schema.RecordWriter;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Selection;
import dev.highlander.sharding.ApiKinds;
import dev.highlander.sharding.internal.Claims;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.APIResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link KeySource} backed by informers for the config's selections, indexed by slot. If keys are UIDs and the API
 * server supports shard selectors, it sends only this worker's objects. Otherwise they are filtered here.
 */
final class InformerKeySource implements KeySource {
    private static final Logger log = LoggerFactory.getLogger(InformerKeySource.class);
    private static final String SLOT = "slot";
    private static final Duration EVICTION_DELAY = Duration.ofMillis(500);

    private final Informers informers = new Informers();
    private final List<Source> sources = new ArrayList<>();
    private final KubernetesClient client;
    private final KeyRule rule;
    private final Consumer<Key> changes;
    private final Consumer<Key> listed;
    private final TimeSource time;
    private volatile SlotSet owned = SlotSet.NONE;
    /** Recently released slots that are still cached. Used only by the thread that calls {@link #follow}. */
    private SlotSet leftovers = SlotSet.NONE;
    private long leftAt;

    /** A selection and its informer. */
    private record Source(Selected selected, APIResource resource, Informer<GenericKubernetesResource> objects) {}

    /** A selection with its parsed label and namespace selectors. */
    private record Selected(int number, String apiVersion, String kind, LabelQuery labels,
            Optional<Informer<Namespace>> namespaces,
            LabelQuery namespaceLabels) {
        boolean has(GenericKubernetesResource object) {
            Map<String, String> own = labels(object.getMetadata().getLabels());
            return !Claims.isClaim(object) && !own.containsKey(StateTransfer.STATE) && labels.matches(own)
                    && namespaces.map(known -> {
                        Namespace namespace = known
                                .get(Objects.requireNonNullElse(object.getMetadata().getNamespace(), ""));
                        return namespace != null
                                && namespaceLabels.matches(labels(namespace.getMetadata().getLabels()));
                    }).orElse(true);
        }

        /** Fills in apiVersion and kind, which list items lack. */
        GenericKubernetesResource whole(GenericKubernetesResource object) {
            if (object.getKind() != null && object.getApiVersion() != null) {
                return object;
            }
            GenericKubernetesResource whole = new GenericKubernetesResource();
            whole.setApiVersion(apiVersion);
            whole.setKind(kind);
            whole.setMetadata(object.getMetadata());
            whole.setAdditionalProperties(object.getAdditionalProperties());
            return whole;
        }

        private static Map<String, String> labels(@Nullable Map<String, String> labels) {
            return Objects.requireNonNullElse(labels, Map.of());
        }
    }

    /**
     * Starts the informers.
     *
     * @param namespace the config's namespace
     * @param changes receives the keys of watch events; must not block
     * @param listed receives the keys that come with a slot or from a list; must not block
     * @throws IllegalArgumentException if the API server does not serve a selected kind
     */
    InformerKeySource(KubernetesClient client, ShardConfigSpec config, String namespace, Consumer<Key> changes,
            Consumer<Key> listed,
            TimeSource time) {
        this.client = client;
        this.time = time;
        this.rule = KeyRule.parse(config.keyBy());
        this.changes = changes;
        this.listed = listed;
        try {
            for (int i = 0; i < config.sharded().size(); i++) {
                sources.add(follow(client, config.sharded().get(i), i, namespace));
            }
        } catch (RuntimeException e) {
            informers.close();
            throw e;
        }
    }

    private Source follow(KubernetesClient client, Selection selection, int number, String namespace) {
        APIResource resource = ApiKinds.find(client, selection)
                .orElseThrow(
                        () -> new IllegalArgumentException("the API server knows no " + selection.apiVersion() + " "
                                + selection.kind()));
        boolean everywhere = selection.namespaceSelector().isPresent() && resource.getNamespaced();
        Optional<Informer<Namespace>> namespaces = everywhere
                ? Optional.of(informers.watch(client, Namespace.class)
                        .feed(changed -> changed.getMetadata().getName(), this::namespaceChanged).start())
                : Optional.empty();
        Selected selected = new Selected(number, selection.apiVersion(), selection.kind(),
                query(selection.labelSelector()), namespaces,
                query(selection.namespaceSelector()));
        Informers.Source<GenericKubernetesResource> source = informers
                .watch(client, GenericKubernetesResource.class, selection.apiVersion(), resource.getName())
                .index(SLOT, object -> List.of(Integer.toString(slotOf(object))))
                .feed(object -> object, object -> onEvent(selected, object));
        if (resource.getNamespaced() && !everywhere) {
            source.inNamespace(namespace);
        }
        // Filter on the server where possible.
        selection.labelSelector().ifPresent(labels -> labels.matchLabels().forEach(source::withLabel));
        if (rule instanceof KeyRule.Uid) {
            source.part(new SlotPart(SlotSet.NONE));
        }
        return new Source(selected, resource, source.start());
    }

    private static LabelQuery query(Optional<Affinity.Selector> selector) {
        return selector.map(some -> LabelQuery.of(new KubernetesSerialization()
                .convertValue(RecordWriter.write(some), LabelSelector.class))).orElse(LabelQuery.EVERYTHING);
    }

    /** An informer also reports the objects of a list, before it counts them as cached. */
    private void onEvent(Selected selected, GenericKubernetesResource object) {
        int slot = slotOf(object);
        if (owned.contains(slot)) {
            offer(selected, object, knows(SlotSet.of(IntStream.of(slot))) ? changes : listed);
        }
    }

    private void offer(Selected selected, GenericKubernetesResource object, Consumer<Key> sink) {
        if (owned.contains(slotOf(object)) && selected.has(object)) {
            sink.accept(new Key(selected.number(), NamespacedName.of(object)));
        }
    }

    /** Requeues a namespace's objects, because its labels may now match the selector. */
    private void namespaceChanged(String name) {
        for (Source source : sources) {
            if (source.selected().namespaces().isPresent()) {
                source.objects().list().stream()
                        .filter(object -> name.equals(object.getMetadata().getNamespace()))
                        .forEach(object -> offer(source.selected(), object, listed));
            }
        }
    }

    @Override
    public void follow(SlotSet now, SlotSet arriving) {
        SlotSet before = owned;
        // Set this first, so that no change is missed while the cached objects are queued below.
        owned = now;
        SlotSet gained = now.minus(before);
        SlotSet kept = now.plus(arriving).plus(leftovers(before.minus(now)));
        for (Source source : sources) {
            if (rule instanceof KeyRule.Uid) {
                // Prefetch arriving slots, so that work can start as soon as they are owned.
                source.objects().follow(new SlotPart(kept));
            }
            gained.forEach(slot -> source.objects().byIndex(SLOT, Integer.toString(slot))
                    .forEach(object -> offer(source.selected(), object, listed)));
        }
    }

    /** Delays the eviction of released slots, to leave the CPU to the handover. */
    private SlotSet leftovers(SlotSet left) {
        if (!left.isEmpty()) {
            leftovers = leftovers.plus(left);
            leftAt = time.nanos();
        } else if (time.since(leftAt).compareTo(EVICTION_DELAY) > 0) {
            leftovers = SlotSet.NONE;
        }
        return leftovers;
    }

    @Override
    public boolean knows(SlotSet arriving) {
        return isSynced() && (!(rule instanceof KeyRule.Uid)
                || sources.stream().allMatch(source -> source.objects().holds(new SlotPart(arriving))));
    }

    /** Whether the first lists have arrived. */
    boolean isSynced() {
        return informers.synced();
    }

    /** Why some of the objects, or their namespaces, cannot be listed. */
    Optional<String> listFailure() {
        return sources.stream().flatMap(source -> source.objects().listFailure()
                .or(() -> source.selected().namespaces().flatMap(Informer::listFailure))
                .map(error -> "cannot read its " + source.selected().kind() + " objects: " + error).stream())
                .findFirst();
    }

    /** The metadata of the objects in the owned slots. */
    Stream<ObjectMeta> ownedObjects() {
        SlotSet now = owned;
        return sources.stream().flatMap(source -> source.objects().list().stream())
                .filter(object -> now.contains(slotOf(object))).map(GenericKubernetesResource::getMetadata);
    }

    @Override
    public @Nullable GenericKubernetesResource get(Key key) {
        if (key.selection() >= sources.size()) {
            return null; // inherited from a worker with an earlier spec
        }
        Source source = sources.get(key.selection());
        GenericKubernetesResource object = source.objects().get(key.name().toString());
        return object != null && source.selected().has(object) ? source.selected().whole(object) : null;
    }

    @Override
    public @Nullable GenericKubernetesResource getLatest(Key key) {
        Source source = sources.get(key.selection());
        var objects = client.genericKubernetesResources(
                ResourceDefinitionContext.fromApiResource(source.selected().apiVersion(), source.resource()));
        try {
            return source.resource().getNamespaced()
                    ? objects.inNamespace(key.name().namespace()).withName(key.name().name()).get()
                    : objects.withName(key.name().name()).get();
        } catch (KubernetesClientException e) {
            log.debug("key={} cannot be read, so its cached state is used", key.name(), e);
            return get(key);
        }
    }

    @Override
    public int slotOf(GenericKubernetesResource object) {
        return SlotSet.slotOf(rule.position(object));
    }

    private Stream<String> mine() {
        SlotSet now = owned;
        return sources.stream().flatMap(source -> source.objects().list().stream()
                .filter(object -> now.contains(slotOf(object)) && source.selected().has(object))
                .map(object -> source.selected().kind() + "/" + NamespacedName.of(object)));
    }

    @Override
    public int count() {
        return (int) mine().count();
    }

    @Override
    public List<String> sample(int most) {
        return mine().limit(most).toList();
    }

    @Override
    public void close() {
        informers.close();
    }
}
