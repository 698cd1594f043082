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
 * Adds charges to the quotas of their namespaces, many with one write.
 *
 * <p>A quota's status is one object that every creation in its namespace changes. So one thread for each namespace takes along all who come
 * while it waits for the disk: each is checked against what those before it have left, and the sum is written by a compare-and-swap, because
 * other API servers may do the same. Thread-safe.
 */
final class Charging {
    private static final int TRIES = 100;

    private final QuotaBook book;
    /** Guarded by this: who waits, by namespace; a namespace that is here has somebody who works. */
    private final Map<String, List<Waiting>> lines = new HashMap<>();

    /** A charge, and whether it was accepted. */
    private record Waiting(Charge charge, CompletableFuture<@Nullable Void> done) {}

    Charging(QuotaBook book) {
        this.book = book;
    }

    /**
     * Adds a charge to all quotas that it concerns.
     *
     * @param dryRun whether it is only checked
     * @throws Charge.RefusedException one of them does not allow it
     */
    void add(String namespace, Charge charge, boolean dryRun) throws Charge.RefusedException {
        // Most refusals need no write, and a quota that is exhausted must not slow those down that it does not concern.
        for (QuotaBook.Page page : book.of(namespace)) {
            charge.addTo(page.quota(), used(page));
        }
        if (dryRun) {
            return;
        }
        Waiting own = new Waiting(charge, new CompletableFuture<>());
        if (join(namespace, own)) {
            // A thread of its own: who asked shall not have to work for all who come later, nor can a request's end stop it.
            Thread.ofVirtual().name("quotas of " + namespace).start(() -> serve(namespace));
        }
        await(own);
    }

    private static void await(Waiting own) throws Charge.RefusedException {
        try {
            own.done.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case Charge.RefusedException refused -> throw refused;
                case RuntimeException failure -> throw failure;
                case null, default -> throw new IllegalStateException("counting for a quota failed", e);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw ApiStatus.timeout("the namespace's quotas could not be counted in time", 1);
        }
    }

    /** Whether nobody else works for this namespace. */
    private synchronized boolean join(String namespace, Waiting own) {
        List<Waiting> line = lines.get(namespace);
        boolean first = line == null;
        if (line == null) {
            line = new ArrayList<>();
            lines.put(namespace, line);
        }
        line.add(own);
        return first;
    }

    private void serve(String namespace) {
        for (List<Waiting> all = next(namespace); !all.isEmpty(); all = next(namespace)) {
            List<Waiting> left = new ArrayList<>(all);
            try {
                for (QuotaBook.Page page : book.of(namespace)) {
                    write(namespace, page, left);
                }
                left.forEach(one -> one.done.complete(null));
            } catch (RuntimeException | Error e) {
                // Whatever it is, those who wait must hear of it, and the next are to be served.
                left.forEach(one -> one.done.completeExceptionally(e));
            }
        }
    }

    /** Those who wait now; when there is nobody, the work for this namespace is over. */
    private synchronized List<Waiting> next(String namespace) {
        List<Waiting> line = lines.get(namespace);
        if (line == null || line.isEmpty()) {
            lines.remove(namespace);
            return List.of();
        }
        lines.put(namespace, new ArrayList<>());
        return line;
    }

    /** Writes what one quota has to count; who is refused is told and taken off the list. */
    private void write(String namespace, QuotaBook.Page read, List<Waiting> left) {
        String name = name(read);
        QuotaBook.Page page = read;
        for (int attempt = 0; page != null && attempt < TRIES; attempt++) {
            Amounts used = used(page);
            boolean concerned = false;
            for (Waiting one : List.copyOf(left)) {
                try {
                    Amounts after = one.charge.addTo(page.quota(), used);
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
            throw ApiStatus.conflict("", "resourcequotas", name, "it changes faster than it can be counted for");
        }
    }

    private static String name(QuotaBook.Page page) {
        return page.quota().path("metadata").path("name").asText();
    }

    private static Amounts used(QuotaBook.Page page) {
        return Amounts.read(page.quota().path("status").path("used"));
    }
}
