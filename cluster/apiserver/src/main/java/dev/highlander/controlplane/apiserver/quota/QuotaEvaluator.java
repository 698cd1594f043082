package dev.highlander.controlplane.apiserver.quota;

import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Checks writes against ResourceQuotas and updates their usage in batches. Thread-safe.
 *
 * <p>Every creation in a namespace updates the same quota status. So one worker per namespace collects the charges that
 * arrive during its previous write, checks them in order, and writes their sum. The write is a compare-and-swap,
 * because other API servers do the same.
 */
final class QuotaEvaluator {
    private static final int TRIES = 100;

    private final QuotaBook book;
    /** The queued charges by namespace, guarded by this. A key is present exactly while its worker runs. */
    private final Map<String, List<PendingCharge>> queues = new HashMap<>();

    /** A queued charge and its result. */
    private record PendingCharge(Charge charge, CompletableFuture<@Nullable Void> done) {}

    QuotaEvaluator(QuotaBook book) {
        this.book = book;
    }

    /**
     * Adds a charge to all quotas that apply.
     *
     * @param dryRun whether to check without updating
     * @throws Charge.RefusedException if a quota rejects it
     */
    void add(String namespace, Charge charge, boolean dryRun) throws Charge.RefusedException {
        // Reject early: most rejections need no write, and must not delay other requests in the queue.
        for (QuotaBook.Page page : book.of(namespace)) {
            charge.addTo(page.quota(), used(page));
        }
        if (dryRun) {
            return;
        }
        PendingCharge own = new PendingCharge(charge, new CompletableFuture<>());
        if (join(namespace, own)) {
            // Use a separate thread, so that this request neither serves later ones nor stops the worker when it ends.
            Thread.ofVirtual().name("quotas of " + namespace).start(() -> serve(namespace));
        }
        await(own);
    }

    private static void await(PendingCharge own) throws Charge.RefusedException {
        try {
            own.done.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case Charge.RefusedException refused -> throw refused;
                case RuntimeException failure -> throw failure;
                case null, default -> throw new IllegalStateException("updating a quota's usage failed", e);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw ApiStatus.timeout("the namespace's quotas could not be evaluated in time", 1);
        }
    }

    /** Queues a charge, and returns true if the namespace needs a worker. */
    private synchronized boolean join(String namespace, PendingCharge own) {
        List<PendingCharge> queue = queues.get(namespace);
        boolean first = queue == null;
        if (queue == null) {
            queue = new ArrayList<>();
            queues.put(namespace, queue);
        }
        queue.add(own);
        return first;
    }

    private void serve(String namespace) {
        for (List<PendingCharge> all = next(namespace); !all.isEmpty(); all = next(namespace)) {
            List<PendingCharge> left = new ArrayList<>(all);
            try {
                for (QuotaBook.Page page : book.of(namespace)) {
                    write(namespace, page, left);
                }
                left.forEach(one -> one.done.complete(null));
            } catch (RuntimeException | Error e) {
                // Report any failure to the waiting requests, and continue with the next batch.
                left.forEach(one -> one.done.completeExceptionally(e));
            }
        }
    }

    /** Takes the next batch. An empty result ends the namespace's worker. */
    private synchronized List<PendingCharge> next(String namespace) {
        List<PendingCharge> queue = queues.get(namespace);
        if (queue == null || queue.isEmpty()) {
            queues.remove(namespace);
            return List.of();
        }
        queues.put(namespace, new ArrayList<>());
        return queue;
    }

    /** Updates one quota's usage. Rejected charges are failed and removed from {@code left}. */
    private void write(String namespace, QuotaBook.Page read, List<PendingCharge> left) {
        String name = name(read);
        QuotaBook.Page page = read;
        for (int attempt = 0; page != null && attempt < TRIES; attempt++) {
            ResourceList used = used(page);
            boolean concerned = false;
            for (PendingCharge one : List.copyOf(left)) {
                try {
                    ResourceList after = one.charge.addTo(page.quota(), used);
                    concerned |= after != null;
                    used = after == null ? used : after;
                } catch (Charge.RefusedException e) {
                    left.remove(one);
                    one.done.completeExceptionally(e);
                }
            }
            if (!concerned || page.write(used.write())) {
                return;
            }
            page = book.of(namespace).stream().filter(one -> name(one).equals(name)).findFirst().orElse(null);
        }
        if (page != null) {
            throw ApiStatus.conflict("", "resourcequotas", name,
                    "its usage could not be updated because of repeated conflicts; try again");
        }
    }

    private static String name(QuotaBook.Page page) {
        return page.quota().path("metadata").path("name").asText();
    }

    private static ResourceList used(QuotaBook.Page page) {
        return ResourceList.read(page.quota().path("status").path("used"));
    }
}
