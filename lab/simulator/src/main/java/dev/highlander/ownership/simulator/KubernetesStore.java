package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.session.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Models an API server: reads, writes with a resourceVersion precondition, and watches. It knows nothing about lease
 * expiry.
 */
final class KubernetesStore implements StoreModel {
    /** The expected version of an unconditional write. */
    static final long ANY_VERSION = -1;

    private final SimulationContext context;
    private final World world;
    private final Machine machine;
    private final Map<LeaseName, LeaseObject> objects = new HashMap<>();
    private final Map<LeaseName, StoreGeneration> generations = new HashMap<>();
    /**
     * For each session lease, the tokens that have renewed it since its last data loss. Only those renewals keep the
     * session's leases valid.
     */
    private final Map<LeaseName, Set<String>> renewals = new HashMap<>();
    /** All writes, so that any earlier state can be restored. */
    private final List<LeaseObject> log = new ArrayList<>();
    private final Set<KubernetesClient> clients = new LinkedHashSet<>();
    private final Set<KubernetesClient> watching = new LinkedHashSet<>();
    private long revision;

    /**
     * The result of a write.
     *
     * @param object the current object
     */
    record Outcome(boolean written, LeaseObject object) {}

    KubernetesStore(SimulationContext context) {
        this.context = context;
        this.world = context.world();
        this.machine = new Machine(world, "api", context.scenario().drawDrift(world), 0);
        context.leases().forEach(lease -> generations.put(lease, new StoreGeneration()));
    }

    Machine machine() {
        return machine;
    }

    @Override
    public Connection connect(Machine client, Network.Link toStore, Network.Link fromStore) {
        KubernetesClient connection = new KubernetesClient(context, client, this, toStore, fromStore);
        clients.add(connection);
        watching.add(connection);
        return connection;
    }

    LeaseObject get(LeaseName lease) {
        return objects.getOrDefault(lease, LeaseObject.absent(lease));
    }

    /**
     * Writes an object if it has the expected resourceVersion, where 0 means that it must not exist.
     *
     * @param base the record that the writer modified
     */
    Outcome write(LeaseObject object, long expected, LeaseObject base) {
        LeaseObject before = get(object.lease());
        if (expected != ANY_VERSION && before.resourceVersion() != expected) {
            world.note(() -> "api      " + object + " -> conflict with " + before);
            world.count(Occurrence.CONFLICTS);
            return new Outcome(false, before);
        }
        if (expected != ANY_VERSION && !before.equals(base)) {
            // A restored store has reused a resourceVersion, so compare-and-swap guarantees nothing.
            world.note(() -> "api      version " + expected + " means two records: " + base);
            endGeneration(object.lease(), Epoch.NONE);
        }
        LeaseObject after = object.as(++revision);
        world.note(() -> "api      " + after);
        objects.put(after.lease(), after);
        log.add(after);
        notifyChecker(before, after);
        watching.forEach(client -> client.send(after));
        return new Outcome(true, after);
    }

    void watch(KubernetesClient client) {
        if (clients.contains(client)) {
            watching.add(client);
        }
    }

    void forget(KubernetesClient client) {
        clients.remove(client);
        watching.remove(client);
    }

    @Override
    public void advance(LeaseName lease, Epoch atLeast) {
        LeaseObject now = get(lease);
        if (machine.isUp() && atLeast.isAfter(now.transitions())) {
            Outcome _ = write(now.givenBack(atLeast, null, Duration.ZERO), now.resourceVersion(), now);
        }
    }

    @Override
    public void injectFault() {
        long ttl = context.scenario().ttl();
        switch ((int) world.between(0, 5)) {
            case 0 -> pause(world.logUniform(ttl / 50, ttl));
            case 1, 2 -> restart(world.logUniform(ttl / 50, ttl));
            case 3 -> restore(context.scenario().losesData(), world.logUniform(ttl / 50, ttl));
            default -> breakWatch();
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

    private void notifyChecker(LeaseObject before, LeaseObject after) {
        HolderId holder = after.holder();
        if (before.isHeld() && after.released() && after.transitions().isAfter(before.transitions())) {
            // Advancing the epoch revokes the lease before it expires.
            markExpiringEarly(after.lease());
        }
        if (holder == null || after.released()) {
            return;
        }
        StoreGeneration generation = generations.get(after.lease());
        if (generation == null) {
            // This is a session lease. Renewing it renews all leases held in the session.
            renewals.computeIfAbsent(after.lease(), _ -> new HashSet<>()).add(holder.token());
            heldIn(after.lease(), Set.of(holder.token())).forEach(object -> prolonged(object, generationOf(object)));
        } else if (before.belongsTo(holder, after.transitions())) {
            prolonged(after, generation);
        } else {
            context.checker().granted(after.lease(), Session.bare(holder), after.transitions(), generation);
            prolonged(after, generation);
        }
    }

    private void prolonged(LeaseObject object, StoreGeneration generation) {
        HolderId holder = Objects.requireNonNull(object.holder());
        Session session = Session.of(holder);
        StoreGeneration proven = generation;
        if (session != null && !renewals.getOrDefault(session.lease(), Set.of()).contains(session.token())) {
            context.checker().unheard(object.lease());
            proven = generation.expiringEarly();
        }
        context.checker().prolonged(object.lease(), Session.bare(holder), object.transitions(), proven);
    }

    private StoreGeneration generationOf(LeaseObject object) {
        return Objects.requireNonNull(generations.get(object.lease()));
    }

    private List<LeaseObject> heldIn(LeaseName session, Set<String> tokens) {
        return objects.values().stream().filter(object -> {
            Session named = object.isHeld() ? Session.of(Objects.requireNonNull(object.holder())) : null;
            return named != null && tokens.contains(named.token()) && named.lease().equals(session);
        }).toList();
    }

    /** Records that a lease may expire early. For a session lease, that applies to all leases held in it. */
    private void markExpiringEarly(LeaseName lease) {
        if (generations.containsKey(lease)) {
            generations.computeIfPresent(lease, context.checker()::expiringEarly);
            return;
        }
        Set<String> tokens = renewals.remove(lease);
        if (tokens != null) {
            heldIn(lease, tokens).forEach(object -> prolonged(object, generationOf(object)));
        }
    }

    private void pause(long duration) {
        world.note(() -> "api      pauses for " + duration / 1_000_000 + " ms");
        world.count(Occurrence.STORE_PAUSES);
        machine.pause(duration);
    }

    private void restart(long away) {
        if (machine.isUp()) {
            world.note(() -> "api      goes down");
            world.count(Occurrence.STORE_RESTARTS);
            goDown(away);
        }
    }

    /**
     * Restores the server from an earlier state. The resourceVersion counter either rolls back with it or continues.
     */
    private void restore(boolean may, long away) {
        if (!may || !machine.isUp()) {
            return;
        }
        world.count(Occurrence.STORE_LOSSES);
        int left = log.size() - (int) world.between(0, Math.min(log.size(), 20));
        boolean versionsGoOn = world.chance(0.5);
        world.note(() -> "api      goes down, to come back without its last " + (log.size() - left) + " writes");
        log.subList(left, log.size()).clear();
        Map<LeaseName, LeaseObject> restored = new HashMap<>();
        log.forEach(object -> restored.put(object.lease(), object));
        for (LeaseName lease : List.copyOf(objects.keySet())) {
            LeaseObject back = restored.getOrDefault(lease, LeaseObject.absent(lease));
            if (!back.equals(get(lease))) {
                endGeneration(lease, back.transitions());
            }
        }
        objects.clear();
        objects.putAll(restored);
        if (!versionsGoOn) {
            revision = log.isEmpty() ? 0 : log.getLast().resourceVersion();
        }
        goDown(away);
    }

    private void endGeneration(LeaseName lease, Epoch kept) {
        if (generations.containsKey(lease)) {
            generations.computeIfPresent(lease,
                    (_, generation) -> context.checker().rolledBack(lease, generation, kept));
        } else {
            markExpiringEarly(lease);
        }
    }

    private void breakWatch() {
        if (!watching.isEmpty()) {
            KubernetesClient client = List.copyOf(watching).get((int) world.between(0, watching.size() - 1));
            world.note(() -> "api      watch of " + client.machine().name() + " disconnects");
            world.count(Occurrence.WATCH_BREAKS);
            watching.remove(client);
            client.reconnect(world.between(0, context.scenario().ttl() / 2));
        }
    }

    private void goDown(long away) {
        machine.crash();
        watching.clear();
        world.scheduleGlobal(away, () -> {
            if (!machine.isUp()) {
                comeUp();
            }
        });
    }

    private void comeUp() {
        world.note(() -> "api      comes up");
        machine.start();
        clients.forEach(client -> client.reconnect(world.between(0, context.scenario().ttl() / 4)));
    }
}
