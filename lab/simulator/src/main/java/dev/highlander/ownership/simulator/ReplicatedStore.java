package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Models a primary with a replica and their clients' connections, and injects restarts, failovers, split brains, clock
 * steps and session failures. {@link ServerRules} defines what each request does.
 *
 * @param <R> the record stored for each lease
 */
final class ReplicatedStore<R> implements StoreModel {
    private final SimulationContext context;
    private final World world;
    private final ServerRules<R> rules;
    private final List<RemoteStore> connections = new ArrayList<>();
    private DatabaseServer<R> primary;
    /** A former primary that still serves clients during a split brain. */
    private @Nullable DatabaseServer<R> deposed;
    private int servers = 1;

    ReplicatedStore(SimulationContext context, ServerRules<R> rules) {
        this.context = context;
        this.world = context.world();
        this.rules = rules;
        this.primary = new DatabaseServer<>(context, rules, "store-1", 0);
    }

    @Override
    public Connection connect(Machine client, Network.Link toStore, Network.Link fromStore) {
        RemoteStore connection = new RemoteStore(context, client, primary, toStore, fromStore, connections);
        connections.add(connection);
        return connection;
    }

    @Override
    public void advance(LeaseName lease, Epoch atLeast) {
        primary.advance(lease, atLeast);
    }

    @Override
    public void injectFault() {
        long ttl = context.scenario().ttl();
        Scenario.Servers servers = context.scenario().servers();
        switch ((int) world.between(0, 11)) {
            case 0 -> pause(world.logUniform(ttl / 50, ttl));
            case 1 -> restart(world.logUniform(ttl / 50, ttl), false);
            case 2 -> restart(world.logUniform(ttl / 50, ttl), context.scenario().losesData());
            case 3, 4 -> failOver(world.logUniform(ttl / 50, ttl), servers.failsOver());
            case 5 -> split(world.logUniform(ttl / 20, 2 * ttl), servers.failsOver());
            case 6, 7 -> jump(servers.jumps());
            case 8 -> stallReplica(world.logUniform(ttl / 20, 2 * ttl));
            case 9 -> endSession(false);
            case 10 -> endSession(servers.cutsSessions());
            default -> sweep();
        }
    }

    @Override
    public void recover() {
        primary.machine().resume();
        retireDeposed();
        if (!primary.machine().isUp()) {
            comeUp();
        }
        primary.healReplica();
    }

    @Override
    public long overhang() {
        return primary.overhang(context.scenario().ttl());
    }

    private void pause(long duration) {
        note("pauses for " + duration / 1_000_000 + " ms", Occurrence.STORE_PAUSES);
        primary.machine().pause(duration);
    }

    private void restart(long away, boolean losingData) {
        if (!primary.machine().isUp()) {
            return;
        }
        note("goes down" + (losingData ? " and loses its data" : ""),
                losingData ? Occurrence.STORE_LOSSES : Occurrence.STORE_RESTARTS);
        primary.crash();
        if (losingData) {
            primary.forget();
        }
        comeUpAfter(away);
    }

    /** Fails the primary permanently. After a delay, the replica takes over with the writes that it has received. */
    private void failOver(long away, boolean may) {
        if (!may || !primary.machine().isUp() || deposed != null) {
            return;
        }
        note("is gone", Occurrence.FAILOVERS);
        primary.crash();
        DatabaseServer<R> next = promote(false);
        next.machine().crash();
        comeUpAfter(away);
    }

    /** Causes a split brain: the replica is promoted while the old primary still serves some clients. */
    private void split(long until, boolean may) {
        if (!may || !primary.machine().isUp() || deposed != null) {
            return;
        }
        note("is cut off from its replica, which takes its place", Occurrence.SPLIT_BRAINS);
        DatabaseServer<R> old = primary;
        promote(true);
        deposed = old;
        for (RemoteStore connection : List.copyOf(connections)) {
            if (world.chance(0.5)) {
                reconnect(connection, until);
            }
        }
        world.scheduleGlobal(until, () -> {
            if (deposed == old) {
                retireDeposed();
            }
        });
    }

    private DatabaseServer<R> promote(boolean oldGoesOn) {
        DatabaseServer<R> old = primary;
        // The two servers' clocks agree unless this scenario includes clock steps.
        long ahead = context.scenario().servers().jumps() && world.chance(0.5) ? context.scenario().drawJump(world) : 0;
        primary = new DatabaseServer<>(old, "store-" + ++servers, 0);
        primary.machine().jump(old.machine().wall() - primary.machine().wall() + ahead);
        primary.takeOver(old, oldGoesOn);
        if (oldGoesOn) {
            old.depose();
        }
        return primary;
    }

    private void retireDeposed() {
        DatabaseServer<R> old = deposed;
        if (old == null) {
            return;
        }
        world.note(() -> old.machine().name() + "    steps down");
        old.crash();
        deposed = null;
        for (RemoteStore connection : List.copyOf(connections)) {
            if (connection.session().server() == old) {
                reconnect(connection, context.scenario().ttl() / 4);
            }
        }
    }

    private void jump(boolean may) {
        if (may) {
            long ahead = context.scenario().drawJump(world);
            note("wall clock set by " + ahead / 1_000_000 + " ms", Occurrence.CLOCK_JUMPS);
            primary.jump(ahead);
        }
    }

    private void stallReplica(long duration) {
        note("replica pauses for " + duration / 1_000_000 + " ms", Occurrence.REPLICA_STALLS);
        primary.stallReplica(duration);
    }

    /**
     * Ends a live process's session, either by an administrator's kill or by a network cut that the server cannot tell
     * from an exit.
     */
    private void endSession(boolean onTheWay) {
        if (connections.isEmpty() || !primary.machine().isUp()) {
            return;
        }
        RemoteStore connection = connections.get((int) world.between(0, connections.size() - 1));
        Session session = connection.session();
        if (session.server() != primary || !session.isOpen()) {
            return;
        }
        if (onTheWay) {
            note("session of " + session.client().name() + " is cut", Occurrence.SESSION_CUTS);
            primary.cutSession(session);
        } else {
            note("session of " + session.client().name() + " is killed", Occurrence.SESSION_KILLS);
            primary.killSession(session);
        }
        reconnect(connection, context.scenario().ttl() / 2);
    }

    private void sweep() {
        if (primary.machine().isUp() && rules.bindsSessions()) {
            note("resets all sessions", Occurrence.SESSION_SWEEPS);
            primary.sweepSessions();
            reconnectAll();
        }
    }

    private void comeUpAfter(long away) {
        DatabaseServer<R> down = primary;
        world.scheduleGlobal(away, () -> {
            if (down == primary && !down.machine().isUp()) {
                comeUp();
            }
        });
    }

    private void comeUp() {
        world.note(() -> primary.machine().name() + "    comes up");
        primary.comeUp();
        reconnectAll();
    }

    private void reconnectAll() {
        List.copyOf(connections).forEach(connection -> reconnect(connection, context.scenario().ttl() / 4));
    }

    private void reconnect(RemoteStore connection, long latest) {
        connection.reconnect(() -> primary, world.between(0, latest));
    }

    private void note(String what, Occurrence occurrence) {
        world.note(() -> primary.machine().name() + "    " + what);
        world.count(occurrence);
    }
}
