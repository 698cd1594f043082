package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStoreException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A process's network connection to a {@link LeaseServer}. If a message is lost, the request never completes, and the
 * elector's own timeout applies.
 */
final class RemoteStore implements StoreModel.Connection {
    private final World world;
    private final Network network;
    private final Machine machine;
    private final int incarnation;
    private final Network.Link toStore;
    private final Network.Link fromStore;
    /** All connections to the store, including this one until its process exits. */
    private final List<RemoteStore> connections;
    private final Map<LeaseName, Epoch> seen = new HashMap<>();
    private Session session;

    RemoteStore(SimulationContext context, Machine machine, LeaseServer server, Network.Link toStore,
            Network.Link fromStore,
            List<RemoteStore> connections) {
        this.world = context.world();
        this.network = context.network();
        this.machine = machine;
        this.incarnation = machine.incarnation();
        this.toStore = toStore;
        this.fromStore = fromStore;
        this.connections = connections;
        this.session = new Session(server, machine, fromStore, List.of(), seen);
        server.open(session);
    }

    Session session() {
        return session;
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        CompletableFuture<List<LeaseAnswer>> answer = new CompletableFuture<>();
        LeaseServer server = session.server();
        if (!server.machine().isUp() && world.chance(0.5)) {
            machine.later(world.between(50_000, 2_000_000),
                    () -> answer.completeExceptionally(new LeaseStoreException("connection refused")));
            return answer;
        }
        Session sentOn = session;
        network.send(toStore, server.machine(), Machine.ANY, () -> server.execute(batch, sentOn,
                answers -> network.send(fromStore, machine, incarnation, () -> {
                    for (int i = 0; i < answers.size(); i++) {
                        seen.merge(batch.get(i).lease(), epochOf(answers.get(i)), Epoch::max);
                    }
                    answer.complete(answers);
                })));
        return answer;
    }

    private static Epoch epochOf(LeaseAnswer answer) {
        return switch (answer) {
            case LeaseAnswer.Granted granted -> granted.epoch();
            case LeaseAnswer.Held held -> held.lease().epoch();
            case LeaseAnswer.Spent spent -> spent.lease().epoch();
            case LeaseAnswer.Lost lost -> lost.lease().epoch();
            case LeaseAnswer.State state -> state.lease().epoch();
            case LeaseAnswer.Renewed _,LeaseAnswer.Released _ -> Epoch.NONE;
        };
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        List<Session.Watch> mine = leases.stream().map(lease -> new Session.Watch(lease, listener)).toList();
        session.watches().addAll(mine);
        return () -> session.watches().removeAll(mine);
    }

    /**
     * Opens a new session after a delay, and wakes all watchers, which may have missed notifications. Leases are
     * rebound to the new session before the old one is closed.
     */
    void reconnect(Supplier<? extends LeaseServer> where, long delay) {
        machine.later(delay, () -> {
            LeaseServer server = where.get();
            Session old = session;
            Session next = new Session(server, machine, fromStore, old.watches(), seen);
            session = next;
            server.open(next);
            network.send(toStore, server.machine(), Machine.ANY, () -> {
                server.moved(old, next);
                leave(old);
            });
            wakeAll();
        });
    }

    private static void leave(Session old) {
        LeaseServer before = old.server();
        boolean open = old.isOpen();
        before.closed(old);
        if (open) {
            // The client closed this session while still alive, which the server may mistake for an exit.
            old.cutOff();
        }
    }

    @Override
    public void wakeSpuriously() {
        machine.later(0, this::wakeAll);
    }

    @Override
    public void crashed() {
        connections.remove(this);
        // The host closes a crashed process's connections. If the host fails too, or the packet is lost, the server is
        // not notified.
        if (world.chance(0.7)) {
            Session last = session;
            network.send(toStore, last.server().machine(), Machine.ANY, () -> last.server().closed(last));
        }
    }

    @Override
    public void close() {
        session.server().closed(session);
        connections.remove(this);
    }

    private void wakeAll() {
        for (Session.Watch watch : new ArrayList<>(session.watches())) {
            watch.listener().accept(watch.lease());
        }
    }
}
