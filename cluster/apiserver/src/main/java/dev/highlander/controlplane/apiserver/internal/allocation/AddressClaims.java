package dev.highlander.controlplane.apiserver.internal.allocation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.cluster.StoreReader;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.CompactedException;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.Watch;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a Service so that no other gets the same cluster IP or node port, with a store that swaps one key at a time.
 *
 * <ol>
 * <li>Create a claim for each value that the Service does not have yet. Its key is the value, so only one writer succeeds.
 * <li>Check that no stored Service has one of them. The view now includes whatever an earlier holder of the claim wrote.
 * <li>Write the Service.
 * <li>Delete the claims, unless the write's outcome is unknown. {@code AbandonedClaims} deletes those, and those of a crashed server.
 * </ol>
 *
 * <p>So the Services themselves are the record of what is allocated, and a deletion has nothing to release.
 */
public final class AddressClaims {
    /** No resource has this name, so the API does not serve it. */
    public static final String COLLECTION = "highlander:address-claims";
    /** A writer uses its claims only in the first third of this; the rest is for its write to complete. */
    public static final Duration TTL = Duration.ofSeconds(30);
    private static final Logger LOG = LoggerFactory.getLogger(AddressClaims.class);

    private final Store store;
    private final ClusterReader cluster;
    private final InstantSource clock;
    private final Function<CompletableFuture<Outcome>, Outcome> await;

    /**
     * Keeps claims in the given store.
     *
     * @param await waits for a commit, and translates its failure into an API error
     */
    public AddressClaims(Store store, InstantSource clock, Function<CompletableFuture<Outcome>, Outcome> await) {
        this.store = store;
        this.cluster = new StoreReader(store);
        this.clock = clock;
        this.await = await;
    }

    /**
     * Creates or updates a Service.
     *
     * @return a conflict without an entry if another writer claimed one of its values first; the request must then pass
     *     admission again
     */
    public Outcome commit(Change change, @Nullable Entry current) {
        Entry next = new Entry(change.key(), Revision.ZERO, Revision.ZERO, Objects.requireNonNull(change.next()));
        Allocations wanted = Allocations.of(Json.readObject(next.bytes()));
        Set<String> added = new TreeSet<>(wanted.values());
        if (current != null) {
            added.removeAll(Allocations.of(Json.readObject(current.bytes())).values());
        }
        if (added.isEmpty()) {
            return await.apply(store.commit(change));
        }
        Instant deadline = clock.instant().plus(TTL.dividedBy(3));
        List<Entry> own = new ArrayList<>();
        List<Entry> rivals = new ArrayList<>();
        for (var claim : added.stream().map(value -> store.commit(claim(value, wanted.service()))).toList()) {
            switch (await.apply(claim)) {
                case Outcome.Committed(var event) -> own.add(Objects.requireNonNull(event.current()));
                case Outcome.Conflict(var rival) -> Optional.ofNullable(rival).ifPresent(rivals::add);
            }
        }
        boolean granted = own.size() == added.size() && areFree(added, wanted.service())
                && clock.instant().isBefore(deadline);
        Outcome outcome = granted ? await.apply(store.commit(change)) : new Outcome.Conflict(null);
        release(own);
        // Admission avoids other Services' claims. A retry for the same Service must wait for the first attempt's
        // outcome.
        rivals.stream().filter(rival -> service(Json.readObject(rival.bytes())).equals(wanted.service())).findFirst()
                .ifPresent(this::awaitRelease);
        return outcome;
    }

    static String service(ObjectNode claim) {
        return claim.path("service").asText();
    }

    private static Change claim(String value, String service) {
        ObjectNode claim = Json.object();
        claim.putObject("metadata").put("name", value);
        SplitObject split = SplitObject.encode(claim.put("service", service));
        return Change.create(new Key(COLLECTION, "", value),
                new Document(split.head(), split.tail(), new Index("", Map.of(), List.of(), Map.of())));
    }

    private boolean areFree(Set<String> values, String service) {
        return Allocations.stored(cluster).stream()
                .allMatch(other -> other.service().equals(service) || Collections.disjoint(values, other.values()));
    }

    private void release(List<Entry> claims) {
        try {
            for (var deletion : claims.stream().map(claim -> store.commit(Change.delete(claim.key(), claim.modified())))
                    .toList()) {
                Outcome _ = await.apply(deletion);
            }
        } catch (StatusException e) {
            LOG.warn("event=address-claims-left-to-expire reason=\"{}\"", e.getMessage());
        }
    }

    private void awaitRelease(Entry claim) {
        View view = store.view();
        if (view.get(claim.key()) == null) {
            return;
        }
        try (Watch watch = store.watch(Range.collection(COLLECTION), view.revision(),
                event -> event.key().equals(claim.key()))) {
            watch.poll(TTL, 1);
        } catch (CompactedException _) {
            // The next attempt reads the claim again.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw ApiStatus.timeout("an earlier request for this Service still claims " + claim.key().name(), 1);
        }
    }
}
