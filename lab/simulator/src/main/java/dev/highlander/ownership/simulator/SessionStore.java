package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.session.SessionLeaseStore;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The Kubernetes model with all leases held in sessions. The production {@link SessionLeaseStore} sits between each
 * elector and the API server.
 */
final class SessionStore implements StoreModel {
    private static final Duration WINDOW = Duration.ofMillis(50);

    private final SimulationContext context;
    private final KubernetesStore api;
    private final LeaseStore operator;

    SessionStore(SimulationContext context) {
        this.context = context;
        this.api = new KubernetesStore(context);
        context.leases().forEach(context.checker()::excused);
        Machine desk = new Machine(context.world(), "operator", 0, 0);
        this.operator = inSessions(api.connect(desk, new Network.Link(), new Network.Link()), desk);
    }

    @Override
    public Connection connect(Machine client, Network.Link toStore, Network.Link fromStore) {
        Connection connection = api.connect(client, toStore, fromStore);
        return new InSessions(connection, inSessions(connection, client));
    }

    /** Advances the epoch through a session-aware client, as the CLI does. */
    @Override
    public void advance(LeaseName lease, Epoch atLeast) {
        var _ = operator.advance(lease, atLeast);
    }

    @Override
    public void injectFault() {
        api.injectFault();
    }

    @Override
    public void recover() {
        api.recover();
    }

    @Override
    public long overhang() {
        return api.overhang();
    }

    private LeaseStore inSessions(Connection connection, Machine machine) {
        return new SessionLeaseStore(context.candidates().beneathSessions(connection), machine, machine.name(),
                context.world().random(), WINDOW);
    }

    /** A process's connection, and the session store on top of it that its electors use. */
    private record InSessions(Connection connection, LeaseStore store) implements Connection {
        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            return store.submit(batch);
        }

        @Override
        public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
            return store.changes(leases, listener);
        }

        @Override
        public void close() {
            store.close();
        }

        @Override
        public void crashed() {
            connection.crashed();
        }

        @Override
        public void elects(LeaseName lease, Elector elector) {
            connection.elects(lease, elector);
        }

        @Override
        public void wakeSpuriously() {
            connection.wakeSpuriously();
        }
    }
}
