package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Runs the real in-process store on a simulated server behind the network. */
final class MemoryStore implements StoreModel, LeaseServer {
    private final SimulationContext context;
    private final World world;
    private final Machine machine;
    private final Map<LeaseName, StoreGeneration> generations = new HashMap<>();
    private final List<Session> sessions = new ArrayList<>();
    private final List<RemoteStore> connections = new ArrayList<>();
    private LeaseStore store;

    MemoryStore(SimulationContext context) {
        this.context = context;
        this.world = context.world();
        this.machine = new Machine(world, "store", context.scenario().drawDrift(world), 0);
        context.leases().forEach(lease -> generations.put(lease, new StoreGeneration()));
        this.store = begin();
    }

    @Override
    public Connection connect(Machine client, Network.Link toStore, Network.Link fromStore) {
        RemoteStore connection = new RemoteStore(context, client, this, toStore, fromStore, connections);
        connections.add(connection);
        return connection;
    }

    @Override
    public Machine machine() {
        return machine;
    }

    @Override
    public void execute(List<LeaseRequest> batch, Session session, Consumer<List<LeaseAnswer>> answer) {
        answer.accept(execute(batch));
    }

    @Override
    public void open(Session session) {
        sessions.add(session);
    }

    @Override
    public void closed(Session session) {
        session.close();
        sessions.remove(session);
    }

    @Override
    public void advance(LeaseName lease, Epoch atLeast) {
        if (machine.isUp()) {
            execute(List.of(new LeaseRequest.Advance(lease, atLeast)));
        }
    }

    @Override
    public void injectFault() {
        long ttl = context.scenario().ttl();
        switch ((int) world.between(0, 2)) {
            case 0 -> pause(world.logUniform(ttl / 50, ttl));
            case 1 -> restart(world.logUniform(ttl / 50, ttl), false);
            default -> restart(world.logUniform(ttl / 50, ttl), context.scenario().losesData());
        }
    }

    @Override
    public void recover() {
        machine.resume();
        if (!machine.isUp()) {
            comeUp();
        }
    }

    @Override
    public long overhang() {
        return 0;
    }

    private List<LeaseAnswer> execute(List<LeaseRequest> batch) {
        batch.forEach(this::endGenerationIfRevoked);
        List<LeaseAnswer> answers = store.submit(batch).toCompletableFuture().join();
        for (int i = 0; i < batch.size(); i++) {
            LeaseRequest request = batch.get(i);
            LeaseAnswer answer = answers.get(i);
            world.note(() -> "store    " + request + " -> " + answer);
            context.checker().answered(request, answer, Objects.requireNonNull(generations.get(request.lease())));
        }
        return answers;
    }

    /**
     * Starts a new store generation if the request advances the epoch past a current holder's, which revokes the lease
     * before it expires.
     */
    private void endGenerationIfRevoked(LeaseRequest request) {
        if (request instanceof LeaseRequest.Advance(LeaseName lease, Epoch atLeast)) {
            LeaseAnswer.State held = (LeaseAnswer.State) store.submit(List.of(new LeaseRequest.Read(lease)))
                    .toCompletableFuture().join().getFirst();
            if (held.lease().holder() != null && atLeast.isAfter(held.lease().epoch())) {
                generations.compute(lease, (name, generation) -> context.checker().expiringEarly(name,
                        Objects.requireNonNull(generation)));
            }
        }
    }

    private void pause(long duration) {
        world.note(() -> "store    pauses for " + duration / 1_000_000 + " ms");
        world.count(Occurrence.STORE_PAUSES);
        machine.pause(duration);
    }

    private void restart(long away, boolean losingData) {
        if (!machine.isUp()) {
            return;
        }
        world.note(() -> "store    goes down" + (losingData ? " and loses its data" : ""));
        world.count(losingData ? Occurrence.STORE_LOSSES : Occurrence.STORE_RESTARTS);
        machine.crash();
        sessions.forEach(Session::close);
        sessions.clear();
        if (losingData) {
            store.close();
            store = begin();
            generations.replaceAll((lease, generation) -> context.checker().rolledBack(lease, generation, Epoch.NONE));
        }
        world.scheduleGlobal(away, () -> {
            if (!machine.isUp()) {
                comeUp();
            }
        });
    }

    private void comeUp() {
        world.note(() -> "store    comes up");
        machine.start();
        List.copyOf(connections).forEach(
                connection -> connection.reconnect(() -> this, world.between(0, context.scenario().ttl() / 4)));
    }

    private LeaseStore begin() {
        LeaseStore begun = new InProcessLeaseStore(machine, context.candidates().table());
        begun.changes(context.leases(),
                lease -> List.copyOf(sessions).forEach(session -> session.wake(lease, context.network())));
        return begun;
    }
}
