package dev.highlander.sharding.simulator;

import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.manager.ManagerListener;
import dev.highlander.sharding.manager.Shard;
import dev.highlander.sharding.manager.Term;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/** A simulated shard manager, which may keep acting for a while after it has lost leadership. */
final class SimulatedManager {
    private static final Duration AGAIN = Duration.ofMillis(200);
    private static final Duration REQUEUE_DELAY = Duration.ofSeconds(1);

    private final EventQueue events;
    private final SimulatedApiServer server;
    private final ShardConfigSpec config;
    final SimulatedMachine machine;
    private final InstantSource clock = () -> Instant.EPOCH;
    private final TreeMap<String, ShardInstance> copy = new TreeMap<>();
    private long revision;
    private Term term;
    private boolean retired;
    private List<Shard> shards = List.of();

    SimulatedManager(EventQueue events, SimulatedApiServer server, Random chance, ShardConfigSpec config) {
        this.events = events;
        this.server = server;
        this.config = config;
        this.machine = new SimulatedMachine(events, server, chance, this::hear);
        server.list().forEach(shard -> copy.put(shard.getMetadata().getName(), shard));
        this.revision = server.revision();
        this.term = new Term(machine, 1, server.nextTerm(), config.healthCheckInterval(), ManagerListener.NONE,
                machine::nanos, clock);
        term.begin(server.list());
        events.after(Duration.ZERO, () -> machine.run(this::turn));
    }

    private void hear(SimulatedApiServer.Change change) {
        if (change.gone()) {
            copy.remove(change.shard().getMetadata().getName());
        } else {
            copy.put(change.shard().getMetadata().getName(), change.shard());
        }
        revision = change.revision();
    }

    /** Relists after a partition. */
    void catchUp() {
        copy.clear();
        server.list().forEach(shard -> copy.put(shard.getMetadata().getName(), shard));
        revision = server.revision();
    }

    /** Notifies the manager that it has lost leadership. */
    void retire() {
        retired = true;
    }

    /** Returns the shards as of the last reconciliation. */
    List<Shard> shards() {
        return shards;
    }

    private void turn() {
        if (retired) {
            machine.die();
            return;
        }
        Duration next = AGAIN;
        try {
            if (term.isOver()) {
                machine.die();
                return;
            }
            term.see(List.copyOf(copy.values()), revision, config.healthCheckInterval());
            Term.Done done = term.turn(new Term.Wanted(config, ignored -> false, 1, Duration.ofSeconds(1), false));
            shards = done.shards();
            if (done.wrote()) {
                next = Duration.ofMillis(1);
            } else {
                next = term.next(REQUEUE_DELAY).compareTo(AGAIN) < 0 ? term.next(REQUEUE_DELAY) : AGAIN;
                removeEmptyShards(done.shards());
            }
        } catch (KubernetesClientException ignored) {
            // Retried below.
        } catch (InterruptedException e) {
            throw new IllegalStateException("nobody interrupts a simulation", e);
        }
        events.after(next, () -> machine.run(this::turn));
    }

    private void removeEmptyShards(List<Shard> all) {
        for (Shard shard : all) {
            if (shard.isVacant() && shard.isEmpty() && shard.status().candidate() == null) {
                term.remove(shard.name());
            }
        }
    }
}
