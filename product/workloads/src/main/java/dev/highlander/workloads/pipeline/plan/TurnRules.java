package dev.highlander.workloads.pipeline.plan;

import dev.highlander.workloads.pipeline.plan.CopyState.Stage;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which of a process's old copies may be replaced. It reads only the copies' states, so a new leader carries on. Pure.
 *
 * <ol>
 * <li>Only a copy that works has to wait. One that is down is replaced at once.
 * <li>While a new copy fails, all wait.
 * <li>One copy may be down until a new one has proven itself, and then a quarter. {@code maxUnavailable} replaces both limits.
 * <li>The lowest numbers go first. So a copy whose stop the cache does not show yet still takes up its place.
 * <li>All go together if their number has changed with their spec, because each may own a partition.
 * <li>A copy that alone was ordered to restart waits for no other.
 * </ol>
 *
 * @param copies in the order of their numbers
 * @param digest of their spec, without orders
 */
public record TurnRules(List<CopyState> copies, Optional<String> maxUnavailable, String digest, Instant now) {
    /** The order for all copies is stored for one after the other, so at first it looks like an order for one. */
    private static final Duration ORDER_SPREAD = Duration.ofSeconds(2);

    /** The value of {@link Marks#COPIES} for this many copies. */
    public static String mark(int count, String digest) {
        return count + "/" + digest;
    }

    /** By name, the turns of the copies that have to wait. */
    public Map<String, Turn> waiting() {
        List<CopyState> old = copies.stream().filter(copy -> copy.stage() == Stage.OLD).toList();
        int limit = limit(old);
        if (limit >= copies.size()) {
            return Map.of();
        }
        List<CopyState> down = copies.stream().filter(copy -> copy.isDown(now)).toList();
        CopyState failing = down.stream().filter(copy -> copy.stage() == Stage.FAILING).findFirst().orElse(null);
        int free = failing == null ? Math.clamp(limit - down.size(), 0, old.size()) : 0;
        Map<String, Turn> waiting = new HashMap<>();
        for (CopyState copy : old.subList(free, old.size())) {
            if (!hasOtherPartitions(copy) && !isOrderedAlone(copy)) {
                CopyState awaited = failing != null ? failing : down.isEmpty() ? old.getFirst() : down.getFirst();
                waiting.put(copy.name(), waitFor(awaited));
            }
        }
        return Map.copyOf(waiting);
    }

    /** When the passing of time alone may next end a wait. */
    public Optional<Instant> nextChange() {
        return copies.stream()
                .map(copy -> copy.stage() == Stage.OLD ? copy.restartedAt().plus(ORDER_SPREAD) : copy.provenAt())
                .filter(now::isBefore).min(Comparator.naturalOrder());
    }

    private int limit(List<CopyState> old) {
        if (maxUnavailable.isPresent()) {
            String text = maxUnavailable.get();
            int number = Integer.parseInt(text.replace("%", ""));
            return Math.max(1, text.endsWith("%") ? copies.size() * number / 100 : number);
        }
        // A copy that the order to restart has not reached yet looks new, but proves nothing.
        Instant ordered = old.stream().map(CopyState::restartedAt).min(Comparator.naturalOrder()).orElse(now)
                .truncatedTo(ChronoUnit.SECONDS);
        boolean proven = copies.stream().anyMatch(copy -> copy.isProven(now) && !copy.createdAt().isBefore(ordered));
        return proven ? Math.max(1, copies.size() / 4) : 1;
    }

    private boolean hasOtherPartitions(CopyState copy) {
        String[] seen = copy.detail().split("/", 2);
        return seen.length == 2 && !seen[0].equals(Integer.toString(copies.size())) && !seen[1].equals(digest);
    }

    private boolean isOrderedAlone(CopyState copy) {
        Instant created = copy.createdAt();
        return !copy.restartedAt().isBefore(created) && !now.isBefore(copy.restartedAt().plus(ORDER_SPREAD))
                && copies.stream().allMatch(any -> any.equals(copy) || any.restartedAt().isBefore(created));
    }

    private Turn waitFor(CopyState awaited) {
        long replaced = copies.stream().filter(copy -> copy.isProven(now)).count();
        boolean failed = awaited.stage() == Stage.FAILING;
        return new Turn(mark(copies.size(), digest), Turn.KEEPS_OLD + awaited.name() + " works ("
                + replaced + " of " + copies.size() + " copies are replaced)"
                + (failed ? "; " + awaited.name() + " has failed: " + awaited.detail() : ""), failed);
    }
}
