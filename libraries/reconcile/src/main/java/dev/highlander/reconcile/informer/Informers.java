package dev.highlander.reconcile.informer;

import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.Version;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An informer factory: creates one component's informers, waits for their caches to sync, and stops them.
 *
 * <p>An informer that cannot reach the API server, at startup or later, retries with backoff until it is closed.
 * Thread-safe.
 *
 * <pre>{@code
 * Informers informers = new Informers();
 * Informer<Pod> pods = informers.watch(client, Pod.class).withLabel("app", "shop").start();
 * if (informers.awaitSync(Duration.ofMinutes(1))) {
 *     System.out.println(pods.list().size());
 * }
 * }</pre>
 */
public final class Informers implements AutoCloseable {
    /** Guarded by this. */
    private final List<Informer<?>> informers = new ArrayList<>();
    /** Guarded by this. */
    private boolean closed;
    private final Supplier<BooleanSupplier> resyncTimers;
    private final UnaryOperator<ResourceQuery> scope;

    /** Creates a factory whose informers relist only when a watch cannot be resumed. */
    public Informers() {
        this(() -> () -> false, UnaryOperator.identity());
    }

    private Informers(Supplier<BooleanSupplier> resyncTimers, UnaryOperator<ResourceQuery> scope) {
        requireFabric8(Version.clientVersion());
        this.resyncTimers = resyncTimers;
        this.scope = scope;
    }

    /** Informers decode fabric8's model with Jackson 2, and from version 8 on that model is made for Jackson 3. */
    static void requireFabric8(String version) {
        if (!version.matches("[67]\\..*")) {
            throw new IllegalStateException("Highlander's informers, shard workers and operators need fabric8 7, but"
                    + " the class path has " + version + "; import io.fabric8:kubernetes-client-bom in version 7");
        }
    }

    /** Creates a factory whose informers watch one namespace, unless they name another. */
    public static Informers inNamespace(String namespace) {
        return new Informers(() -> () -> false, query -> query.in(namespace));
    }

    /**
     * Creates a factory whose informers also relist every five to ten minutes, between two watches. Handlers are
     * notified of each difference from the cache, so a lost event only delays them.
     */
    public static Informers withResync(TimeSource time) {
        return new Informers(() -> new ResyncTimer(time), UnaryOperator.identity());
    }

    /** Starts building an informer for a type. Nothing runs before {@link Source#start}. */
    public <T extends HasMetadata> Source<T> watch(KubernetesClient client, Class<T> type) {
        return new Source<>(this, client, type, ResourceQuery.of(type));
    }

    /**
     * Starts building an informer for a resource that cannot be derived from its Java type.
     *
     * @param apiVersion the group and version, such as {@code apps/v1}
     * @param plural the resource name, such as {@code deployments}
     */
    public <T extends HasMetadata> Source<T> watch(KubernetesClient client, Class<T> type, String apiVersion,
            String plural) {
        return new Source<>(this, client, type, ResourceQuery.of(apiVersion, plural));
    }

    /**
     * Waits until all informers started so far are {@link #synced}.
     *
     * @return false on timeout, or if this factory was closed meanwhile
     */
    public boolean awaitSync(Duration bound) throws InterruptedException {
        try {
            whenSynced().get(bound.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException | ExecutionException | CancellationException ignored) {
            return false;
        }
    }

    /** Completes when the informers started so far are {@link #synced}; exceptionally if this is closed before. */
    public synchronized CompletableFuture<Void> whenSynced() {
        return CompletableFuture.allOf(informers.stream().map(Informer::synced).toArray(CompletableFuture[]::new));
    }

    /** Returns whether every informer started so far has cached its initial list and delivered it to every handler. */
    public synchronized boolean synced() {
        return informers.stream().map(Informer::synced)
                .allMatch(future -> future.isDone() && !future.isCompletedExceptionally());
    }

    /** Stops and removes one informer, for example because its CRD was deleted. */
    public void stop(Informer<?> informer) {
        synchronized (this) {
            informers.remove(informer);
        }
        informer.stop();
    }

    /** Stops all informers in reverse order. Idempotent. */
    @Override
    public void close() {
        List<Informer<?>> running;
        synchronized (this) {
            closed = true;
            running = List.copyOf(informers).reversed();
            informers.clear();
        }
        for (Informer<?> informer : running) {
            // Release threads that are waiting for the sync.
            informer.synced().cancel(false);
            informer.stop();
        }
    }

    private synchronized void start(Informer<?> informer) {
        if (closed) {
            throw new IllegalStateException("informers are closed; no other can be started");
        }
        informers.add(informer);
        informer.start();
    }

    /**
     * A builder for one informer.
     *
     * @param <T> the object type
     */
    public static final class Source<T extends HasMetadata> {
        private final Informers owner;
        private final KubernetesClient client;
        private final Class<T> type;
        private ResourceQuery address;
        private final Map<String, Function<T, List<String>>> indexes = new HashMap<>();
        private final List<ResourceEventHandler<? super T>> handlers = new ArrayList<>();
        private Omissions omissions = Omissions.NONE;
        private @Nullable Part part;
        private final List<Limits.Limit<T>> limits = new ArrayList<>();
        private Consumer<? super T> dropped = object -> {};
        private CountDownLatch limitsReady = new CountDownLatch(0);

        private Source(Informers owner, KubernetesClient client, Class<T> type, ResourceQuery address) {
            this.owner = owner;
            this.client = client;
            this.type = type;
            this.address = owner.scope.apply(address);
        }

        /** Restricts the informer to one namespace. */
        public Source<T> inNamespace(String namespace) {
            address = address.in(namespace);
            return this;
        }

        /** Selects objects whose label has this value. */
        public Source<T> withLabel(String key, String value) {
            address = address.withLabel(key, value);
            return this;
        }

        /** Selects objects that have this label, with any value. */
        public Source<T> withLabel(String key) {
            address = address.withLabel(key);
            return this;
        }

        /** Adds a field selector. The API server must support selecting by that field. */
        public Source<T> withField(String path, String value) {
            address = address.withField(path, value);
            return this;
        }

        /** Requests only metadata. An API server that does not support this sends whole objects. */
        public Source<T> metadataOnly() {
            address = address.withMetadataOnly();
            return this;
        }

        /**
         * Restricts the informer to a shard, if the API server supports shard selectors. {@link Informer#follow}
         * changes the shard.
         */
        public Source<T> part(Part first) {
            this.part = first;
            return this;
        }

        /**
         * Caches at most {@code most} of the objects that match a predicate, keeping the most recently added or
         * updated. This bounds memory for objects that no selector can exclude. An object counts against the first
         * limit that it matches. Handlers are not notified of an eviction, and see the object as added if it changes
         * again.
         */
        public Source<T> limit(Predicate<? super T> applies, int most) {
            if (most < 0) {
                throw new IllegalArgumentException("the limit is " + most + "; expected 0 or more");
            }
            limits.add(new Limits.Limit<>(applies, most));
            return this;
        }

        /**
         * Calls {@code action} with each object that a {@link #limit} drops after the handlers have seen it, on their
         * thread; it must not block.
         */
        public Source<T> onDrop(Consumer<? super T> action) {
            dropped = action;
            return this;
        }

        /**
         * Delays the initial list of an informer with a {@link #limit} until the data that its predicates read, such as
         * other informers, is ready.
         */
        public Source<T> limitAfter(CompletionStage<?> ready) {
            CountDownLatch latch = new CountDownLatch(1);
            var ignored = ready.thenRun(latch::countDown);
            limitsReady = latch;
            return this;
        }

        /** Adds an index for {@link Informer#byIndex}. {@code values} returns the values to index an object under. */
        public Source<T> index(String name, Function<T, List<String>> values) {
            indexes.put(name, values);
            return this;
        }

        /** Sets the fields to omit from cached objects. By default only {@code managedFields} is omitted. */
        public Source<T> without(Omissions wanted) {
            this.omissions = wanted;
            return this;
        }

        /** Gives {@code sink} the key of every object that changes. */
        public <K> Source<T> feed(Function<? super T, ? extends K> key, Consumer<K> sink) {
            return feedAll(object -> List.of(key.apply(object)), sink);
        }

        /**
         * Passes all keys affected by a change to {@code sink}. Both the old and the new object are mapped, so an
         * object that changes owner enqueues both owners.
         */
        public <K> Source<T> feedAll(Function<? super T, ? extends Collection<? extends K>> keys, Consumer<K> sink) {
            handlers.add(new Informer.Feed<>(keys, sink));
            return this;
        }

        /** Adds an event handler. It runs on the thread that delivers the events, and must not block. */
        public Source<T> handler(ResourceEventHandler<? super T> handler) {
            handlers.add(handler);
            return this;
        }

        /**
         * Starts the informer. Its cache syncs in the background.
         *
         * @throws IllegalStateException if the {@link Informers} are closed, or both a part and a limit are set
         */
        public Informer<T> start() {
            if (part != null && !limits.isEmpty()) {
                throw new IllegalStateException("the informer of " + address + " cannot have both a part and a limit");
            }
            InformerCache<T> cache = new InformerCache<>(indexes);
            handlers.forEach(cache::add);
            String name = address.toString();
            HttpListWatch<T> all = new HttpListWatch<>(client, address, type, omissions);
            PartialListWatch<T> some = part == null ? null : new PartialListWatch<>(all, cache, part);
            ListWatch<T> whole = limits.isEmpty()
                    ? all
                    : new LimitedListWatch<>(all, cache, new Limits<>(limits), limitsReady, dropped);
            Informer<T> informer = new Informer<>(name, cache,
                    new Reflector<>(name, some == null ? whole : some, cache, Thread::sleep, owner.resyncTimers.get()),
                    some);
            owner.start(informer);
            return informer;
        }
    }
}
