package dev.highlander.server.store;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.postgres.internal.LossRecovery;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a database that has gone back in time from repeating work. The servers that notice the loss agree through one
 * {@link LossRecord}, and serve nothing new until it is done:
 *
 * <ol>
 * <li>Each reports the last revision that it had seen, and waits for the other nodes' reports.
 * <li>The server with the highest revision becomes the writer, by a compare-and-swap. If it fails, another takes over.
 * <li>The writer writes the {@link WorkloadProgress} back from its memory.
 * <li>A node without a report may have done more than the writer knows. Then all {@link UnfinishedWork} is in doubt.
 * </ol>
 */
public final class LostChanges implements LossRecovery {
    /** For the reports, and again for the writer. */
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final Logger LOG = LoggerFactory.getLogger(LostChanges.class);

    private final String process = UUID.randomUUID().toString();
    private final Supplier<String> node;
    private final InstantSource clock;

    /** {@code node} gives the name of this process's node, which is empty if it has none. */
    public LostChanges(Supplier<String> node, InstantSource clock) {
        this.node = node;
        this.clock = clock;
    }

    @Override
    public Optional<List<Change>> next(View current, Loss loss) {
        Entry stored = current.get(LossRecord.KEY);
        LossRecord record = recordOf(loss, stored);
        if (record.done()) {
            for (String command : record.backfills()) {
                LOG.warn("scheduled times may have run among the lost changes; if they have not: {}", command);
            }
            return Optional.empty();
        }
        WorkloadProgress progress = WorkloadProgress.of(current, loss.known());
        if (record.writer().equals(process)) {
            List<Change> changes = progress.repair(record.complete(), progress.unfinishedAt(record.until()));
            return Optional.of(changes.isEmpty() ? List.of(record.finished().replacing(stored)) : changes);
        }
        LossRecord next = agree(record, progress, loss);
        return Optional.of(next.equals(record) ? List.of() : List.of(next.replacing(stored)));
    }

    /** The stored record is of an earlier loss if this server has seen it, and wrong if this server knows more. */
    private static LossRecord recordOf(Loss loss, @Nullable Entry stored) {
        if (stored == null || !stored.modified().isAfter(loss.seen())) {
            return LossRecord.NEW;
        }
        LossRecord record = LossRecord.of(stored);
        return record.complete() && loss.seen().value() > record.highestReport() ? LossRecord.NEW : record;
    }

    /** Returns the same record to wait. */
    private LossRecord agree(LossRecord record, WorkloadProgress progress, Loss loss) {
        if (!record.writer().isEmpty()) {
            boolean abandoned = clock.instant().isAfter(record.until().plus(TIMEOUT));
            return abandoned ? becomeWriter(record, progress, false) : record;
        }
        Set<String> nodes = progress.nodes();
        if (loss.known() == null || !nodes.contains(node.get())) {
            return becomeWriter(record, progress, false);
        }
        if (!record.reports().containsKey(node.get())) {
            return record.withReport(node.get(), loss.seen());
        }
        boolean knowsMost = loss.seen().value() >= record.highestReport();
        if (knowsMost && record.reports().keySet().containsAll(nodes)) {
            return becomeWriter(record, progress, progress.isRemembered());
        }
        Duration timeout = knowsMost ? TIMEOUT : TIMEOUT.multipliedBy(2);
        return loss.age().compareTo(timeout) < 0 ? record : becomeWriter(record, progress, false);
    }

    private LossRecord becomeWriter(LossRecord record, WorkloadProgress progress, boolean complete) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        // A trial, because a repaired object no longer shows which times were given up.
        UnfinishedWork work = progress.unfinishedAt(now);
        List<Change> _ = progress.repair(complete, work);
        return new LossRecord(record.reports(), process, now.getEpochSecond(), complete,
                Stream.concat(record.backfills().stream(), work.backfills().stream()).distinct().toList(), false);
    }
}
