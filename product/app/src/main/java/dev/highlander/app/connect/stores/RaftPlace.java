package dev.highlander.app.connect.stores;

import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.metrics.RaftMetrics;
import dev.highlander.console.model.RaftView;
import dev.highlander.console.model.RefusedException;
import dev.highlander.ownership.raft.RaftException;
import dev.highlander.ownership.raft.RaftNode;
import dev.highlander.ownership.raft.RaftReplica;
import dev.highlander.ownership.raft.RaftStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the controllers' leader on the Raft leader. */
record RaftPlace(RaftNode node, RaftReplica replica) implements OwnershipStore.Place {
    private static final Logger LOG = LoggerFactory.getLogger(RaftPlace.class);

    @Override
    public void onElsewhere(Runnable handOver) {
        replica.onAnotherLeads(handOver);
    }

    /** Fails if a named successor cannot take over. Without a name, a failed transfer is only logged. */
    @Override
    public CompletionStage<Void> giveWay(Optional<String> successor) {
        RaftStatus status = replica.status();
        if (status.role() != RaftStatus.Role.LEADER) {
            return CompletableFuture.completedFuture(null);
        }
        List<String> others = status.members().stream().filter(RaftStatus.Peer::votes).map(RaftStatus.Peer::id)
                .filter(id -> !id.equals(status.node())).toList();
        if (successor.isPresent() && !others.contains(successor.get())) {
            return CompletableFuture.failedFuture(new RefusedException(
                    "'" + successor.get() + "' cannot lead; expected "
                            + (others.isEmpty()
                                    ? "nobody: " + status.node() + " is alone"
                                    : "one of " + String.join(", ", others))));
        }
        return replica.transfer(successor.orElse(null)).exceptionally(failure -> {
            Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                    ? failure.getCause()
                    : failure;
            if (!(cause instanceof RaftException)) {
                throw new CompletionException(cause);
            }
            // No other member is available, or another one already leads.
            LOG.info("event=raft-not-handed-over reason=\"{}\"", cause.getMessage());
            if (successor.isPresent() && !successor.get().equals(replica.leader())) {
                throw new CompletionException(new RefusedException(
                        "'" + successor.get() + "' has not taken over: " + cause.getMessage()));
            }
            return null;
        });
    }

    @Override
    public void meter(HighlanderMetrics metrics) {
        RaftMetrics raft = metrics.raft(replica::electionsBegun, replica::electionsWon);
        raft.watchLog(replica::hasDiskProblem);
        replica.onCommitted(raft::committed);
    }

    @Override
    public Optional<String> whyNotReady() {
        return node.whyNotReady(replica.group());
    }

    @Override
    public Optional<RaftView> raft() {
        RaftStatus status = replica.status();
        return Optional.of(new RaftView(status.node(), status.role().name().toLowerCase(Locale.ROOT), status.term(),
                status.leader() == null ? "" : status.leader(), status.committed(), status.applied(),
                replica.leaderChanges(), node.waitingFor(replica.group()), status.members().stream()
                        .map(member -> new RaftView.Member(member.id(), member.address(), member.votes(),
                                member.match() < 0 ? -1 : Math.max(0, status.committed() - member.match()),
                                member.silentMillis()))
                        .toList()));
    }

    @Override
    public void close() {
        node.close();
    }
}
