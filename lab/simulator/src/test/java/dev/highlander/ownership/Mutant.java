package dev.highlander.ownership;

import dev.highlander.ownership.simulator.Candidates;
import dev.highlander.ownership.simulator.StoreKind;
import dev.highlander.ownership.simulator.Violation.Rule;
import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Mutants of the production elector and store, each with one known kind of bug, and the invariants that it can violate.
 */
// The fields are stateless functions and an immutable set, which the checker cannot see.
@SuppressWarnings("ImmutableEnumChecker")
public enum Mutant implements Candidates {
    /** The deadline is counted from the response instead of the request, so a slow response extends it too far. */
    DEADLINE_FROM_THE_REPLY(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        long deadline(long sent, long heard) {
            return super.deadline(heard, heard);
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** Clock drift is ignored. */
    NO_DRIFT_BOUND(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        long deadline(long sent, long heard) {
            return sent + config.ttl().minus(config.margin()).toNanos();
        }
    }), Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** Ownership has no deadline: {@code isLeader()} is a plain flag. */
    NO_DEADLINE(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        long deadline(long sent, long heard) {
            return sent + Duration.ofDays(365).toNanos();
        }
    }), Rule.ONE_OWNER, Rule.STOPS, Rule.NO_FALSE_ALARM),

    /** The new owner acts before it has raised the target's fence. */
    FENCE_NOT_RAISED(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        boolean raisesFence() {
            return false;
        }
    }), Rule.STALE_IS_REFUSED, Rule.EPOCHS_GROW),

    /**
     * An owner ignores the target's rejection. This matters after a failover to a server that has the owner's grant but
     * not its successor's.
     */
    REFUSAL_IGNORED(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        boolean heedsRefusals() {
            return false;
        }
    }), Rule.SOMEBODY_OWNS),

    /** An elector that finds the store has lost its data raises the epoch at once. */
    FORGOTTEN_OWNER_NOT_WAITED_OUT(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        long forgottenLeaseTime() {
            return 0;
        }
    }), Rule.FORGOTTEN_OWNER_IS_WAITED_OUT),

    /** An elector that detects data loss waits for an operator forever. */
    LOST_DATA_NEVER_RECOVERED(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        long forgottenLeaseTime() {
            return Duration.ofDays(1).toNanos();
        }
    }), Rule.SOMEBODY_OWNS),

    /**
     * The fence stores the epoch without its holder, so it accepts two holders that got the same epoch after data loss.
     */
    FENCE_KNOWS_NO_HOLDER((config, around, listener) -> Elector.start(config,
            around.withFence((lease, _, epoch) -> around.fence().raise(lease, HolderId.of("anybody", "0"), epoch)),
            listener), Rule.EPOCHS_GROW),

    /**
     * A holder is identified only by its configured name, which another process or an earlier incarnation may share.
     */
    NAME_IS_TOKEN(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        HolderId claim(int number) {
            return HolderId.of(config.holder(), "1");
        }
    }), Rule.EPOCHS_GROW, Rule.SOMEBODY_OWNS, Rule.NO_FALSE_ALARM),

    /** All claims of one elector share a token, so an old claim is mistaken for a new one. */
    ONE_TOKEN_FOR_EVER(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        HolderId claim(int number) {
            return super.claim(1);
        }
    }), Rule.EPOCHS_GROW, Rule.SOMEBODY_OWNS, Rule.NO_FALSE_ALARM),

    /** The lease is renewed just before it expires, so any delay loses it. */
    RENEWED_AT_THE_LAST_MOMENT(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        long renewAt(long sent) {
            return deadline(sent, sent);
        }
    }), Rule.OWNER_STAYS, Rule.SOMEBODY_OWNS),

    /** A candidate relies on notifications, which may be lost, and never polls. */
    NO_POLL(Rules.of((config, random) -> new ElectorRules(config, random) {
        @Override
        long pollDelay(long remaining) {
            return Duration.ofDays(1).toNanos();
        }
    }), Rule.SOMEBODY_OWNS),

    /** The listener is not told of every loss. */
    LOSS_NOT_TOLD((config, around, listener) -> Elector.start(config, around, new OwnershipListener() {
        @Override
        public void gained(Ownership ownership) {
            listener.gained(ownership);
        }

        @Override
        public void lost(Ownership ownership, Loss loss) {
            if (loss.planned()) {
                listener.lost(ownership, loss);
            }
        }
    }), Rule.TOLD_IN_PAIRS),

    /** A release frees the lease without checking its current holder. */
    RELEASE_OF_A_SUCCESSORS_LEASE(() -> new LeaseTable() {
        @Override
        LeaseAnswer release(Row row, LeaseRequest.Release request, long now) {
            row.released = true;
            row.successor = null;
            return new LeaseAnswer.Released(true);
        }
    }, Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** A retried acquisition is granted without extending the lease. */
    SECOND_TRY_DOES_NOT_PROLONG(() -> new LeaseTable() {
        @Override
        LeaseAnswer acquire(Row row, LeaseRequest.Acquire request, long now) {
            return request.holder().equals(row.holder) && !row.released
                    ? new LeaseAnswer.Granted(row.epoch)
                    : super.acquire(row, request, now);
        }
    }, Rule.ONE_OWNER, Rule.NO_FALSE_ALARM),

    /** The epoch stays when the owner changes. */
    EPOCH_DOES_NOT_GROW(() -> new LeaseTable() {
        @Override
        LeaseAnswer acquire(Row row, LeaseRequest.Acquire request, long now) {
            Epoch before = row.epoch;
            LeaseAnswer answer = super.acquire(row, request, now);
            if (answer instanceof LeaseAnswer.Granted && before.isAfter(Epoch.NONE)) {
                row.epoch = before;
                return new LeaseAnswer.Granted(before);
            }
            return answer;
        }
    }, Rule.EPOCHS_GROW),

    /** Expiry uses a clock that is ahead by a tenth of the TTL. */
    EXPIRY_BY_ANOTHER_CLOCK(() -> new LeaseTable() {
        @Override
        LeaseAnswer acquire(Row row, LeaseRequest.Acquire request, long now) {
            return super.acquire(row, request, now + request.ttl().toNanos() / 10);
        }
    }, Rule.ONE_OWNER, Rule.NO_FALSE_ALARM);

    private final Candidates electors;
    private final Supplier<LeaseTable> tables;
    private final Set<Rule> breaks;

    Mutant(Candidates electors, Rule... breaks) {
        this(electors, LeaseTable::new, breaks);
    }

    Mutant(Supplier<LeaseTable> tables, Rule... breaks) {
        this(Candidates.REAL, tables, breaks);
    }

    Mutant(Candidates electors, Supplier<LeaseTable> tables, Rule... breaks) {
        this.electors = electors;
        this.tables = tables;
        this.breaks = Set.of(breaks);
    }

    /** The invariants that this bug can violate. */
    public Set<Rule> breaks() {
        return breaks;
    }

    /** Whether this bug is detectable on the given store. */
    public boolean matters(StoreKind store) {
        if (this == REFUSAL_IGNORED) {
            return store == StoreKind.REDIS || store == StoreKind.POSTGRES;
        }
        if (this == FORGOTTEN_OWNER_NOT_WAITED_OUT || this == LOST_DATA_NEVER_RECOVERED) {
            return store == StoreKind.MEMORY || store == StoreKind.REDIS || store == StoreKind.KUBERNETES;
        }
        if (this == DEADLINE_FROM_THE_REPLY && store == StoreKind.RAFT) {
            // On the Raft leader, responses are local and fast, so finding this would take too many seeds.
            return false;
        }
        return store == StoreKind.MEMORY || !electors.equals(Candidates.REAL);
    }

    @Override
    public Elector start(ElectorConfig config, ElectorContext around, OwnershipListener listener) {
        return electors.start(config, around, listener);
    }

    @Override
    public LeaseTable table() {
        return tables.get();
    }

    /** Creates electors with modified rules. */
    private interface Rules {
        static Candidates of(BiFunction<ElectorConfig, RandomGenerator, ElectorRules> rules) {
            return (config, around, listener) -> Elector.start(
                    rules.apply(config, new SplittableRandom(around.random().nextLong())), around,
                    listener);
        }
    }
}
