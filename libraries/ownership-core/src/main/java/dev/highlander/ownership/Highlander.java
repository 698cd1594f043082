package dev.highlander.ownership;

import dev.highlander.ownership.internal.FailoverWait;
import dev.highlander.ownership.internal.PrefixedLeaseStore;
import dev.highlander.ownership.internal.StoreProbe;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * The entry point: leader election, locks and run-once on one store. Open one for each process, and close it at
 * shutdown. Thread-safe.
 *
 * <pre>{@code
 * try (Highlander highlander = Highlander.connect("redis://localhost:6379")) {
 *     Ownership leader = highlander.awaitLeadership("my-service");
 *     System.out.println("leading with epoch " + leader.epoch());
 * }
 * }</pre>
 *
 * <p>Elections and locks are leases, which are renewed in the background and share one namespace. A name has 1 to 244
 * letters, digits and {@code . _ : / -}. Each grant has an {@linkplain Ownership#epoch epoch}, a fencing token that is
 * higher than all before it.
 */
public final class Highlander implements AutoCloseable {
    private final SystemTime time;
    private final LeaseStore store;
    private final LeaseManager leases;

    private Highlander(SystemTime time, LeaseStore store, LeaseManager leases) {
        this.time = time;
        this.store = store;
        this.leases = leases;
    }

    /**
     * Opens the store at a URL with the default settings. To check that the store works, it tries to take and release
     * the lease {@code highlander-probe}, for up to 15 s.
     *
     * @param url {@code redis://}, {@code postgres://}, {@code jdbc:postgresql:}, {@code jdbc:mysql:} or
     *     {@code jdbc:mariadb:}, each with its module on the class path; or {@code memory:}, which excludes no other
     *     instance and is for tests
     * @throws IllegalArgumentException if the URL is invalid, or its module is missing
     * @throws LeaseStoreException with the cause, if the store cannot be used
     */
    public static Highlander connect(String url) {
        return builder().connect(url);
    }

    /** Like {@link #connect(String)}, with a {@linkplain Builder#keyPrefix key prefix}. */
    public static Highlander connect(String url, String keyPrefix) {
        return builder().keyPrefix(keyPrefix).connect(url);
    }

    /**
     * Keeps the leases in the application's PostgreSQL, MySQL or MariaDB database, with the default settings.
     *
     * @param dataSource the application's data source, which the caller closes
     * @throws IllegalArgumentException if it is another database, or its module is missing
     */
    public static Highlander connect(DataSource dataSource) {
        return builder().connect(dataSource);
    }

    /** Returns a builder, to change settings such as the TTL or the holder's name. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Joins an election, and blocks until this process leads. Check {@link Ownership#isHeld} before each piece of work.
     *
     * <p>After an interrupt the process stays a candidate, and may lead later, because all calls with one name share an
     * elector. It leaves the election when this object is closed.
     */
    public Ownership awaitLeadership(String name) throws InterruptedException {
        return leases.take(name);
    }

    /**
     * Joins an election, and runs a task on its own thread whenever this process leads. The task is interrupted when
     * the leadership is lost. If it returns while this process leads, the process leaves the election; if it ends in
     * any other way, it stays a candidate.
     */
    public Elector runAsLeader(String name, OwnedTask task) {
        return leases.runWhileOwner(name, task);
    }

    /** Joins an election, and tells a listener whenever this process gains or loses the leadership. */
    public Elector campaign(String name, OwnershipListener listener) {
        return leases.campaign(name, listener);
    }

    /** Returns whether this process leads an election that it has joined, at this instant. */
    public boolean isLeader(String name) {
        return leases.ownership(name).isPresent();
    }

    /**
     * Takes a lock if it is free. The lock is not reentrant.
     *
     * <p>A store normally keeps a record of each name forever. If you take a lock for each entity, end its name with
     * {@code .ephemeral}, as in {@code order-42.ephemeral}. Redis, PostgreSQL and MySQL delete such a record ten
     * minutes after its last use, and later epochs are still higher.
     *
     * @return the lock, to be closed; empty if it is held
     * @throws LeaseStoreException if the store does not respond within the TTL
     */
    public Optional<LeaseLock> tryLock(String name) throws InterruptedException {
        return leases.tryTake(name);
    }

    /**
     * Runs a task on this thread under a lock, if that is free. The thread is interrupted if the lock is lost.
     *
     * @return whether the task ran
     */
    public <E extends Exception> boolean tryRun(String name, ExclusiveTask<E> task) throws E, InterruptedException {
        return leases.tryRun(name, task);
    }

    /** Runs a task at most once for a scheduled time, across all processes: see {@link LeaseManager#runOnce}. */
    public <E extends Exception> RunOutcome runOnce(String name, Instant scheduled, ExclusiveTask<E> task)
            throws E, InterruptedException {
        return leases.runOnce(name, scheduled, task);
    }

    /** Returns the underlying manager, which adds timeouts, hand-overs, at-least-once runs and status queries. */
    public LeaseManager leases() {
        return leases;
    }

    /** Returns the store, for example to create a ShedLock provider. Closing this instance closes the store. */
    public LeaseStore store() {
        return store;
    }

    /** Releases everything that this process holds, and closes the store. Idempotent. */
    @Override
    public void close() {
        // An interrupt would cut the releases short, and the timer is needed until they are done.
        boolean interrupted = Thread.interrupted();
        try (time) {
            leases.close();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The settings of a {@link Highlander}. */
    public static final class Builder {
        private String holder = ManagementFactory.getRuntimeMXBean().getName();
        private Duration ttl = ElectorConfig.DEFAULT_TTL;
        private Fence fence = Fence.none();
        private String keyPrefix = "";
        private boolean restartWait = FailoverWait.restartWaitByDefault();
        private Duration connectTimeout = Duration.ofSeconds(15);

        private Builder() {}

        /** Sets this process's name in logs and in the store; {@code pid@host} by default. */
        public Builder holder(String name) {
            holder = name;
            return this;
        }

        /** Sets how long a lease outlives a crashed process: at least 500 ms, 15 s by default. */
        public Builder ttl(Duration value) {
            ttl = value;
            return this;
        }

        /** Sets the fence that each new holder raises before it acts; none by default. */
        public Builder fence(Fence value) {
            fence = value;
            return this;
        }

        /**
         * Sets a prefix for the names of all leases in the store, such as {@code shop:}. There is none by default, and
         * only the {@code connect} methods apply it. Processes with different prefixes do not exclude each other.
         */
        public Builder keyPrefix(String value) {
            if (!value.matches("([A-Za-z0-9][A-Za-z0-9._:/-]{0,99})?")) {
                throw new IllegalArgumentException("keyPrefix: '" + value
                        + "', expected up to 100 letters, digits or '. _ : / -', beginning with a letter or digit");
            }
            keyPrefix = value;
            return this;
        }

        /**
         * Sets how long {@code connect} waits for the store before it fails; 15 s by default. With zero, it connects in
         * the background.
         */
        public Builder connectTimeout(Duration value) {
            if (value.isNegative()) {
                throw new IllegalArgumentException("connectTimeout: " + value + ", expected zero or more");
            }
            connectTimeout = value;
            return this;
        }

        /**
         * Sets whether the store that {@code connect} opens waits after its server has started without data.
         *
         * <p>Such a server may have forgotten a holder that is still working. So the store grants a lease only once the
         * server has been up for that lease's TTL, or for five minutes if that is shorter. Turn the wait off in tests
         * that start their own server. It is on by default, unless the system property {@code highlander.restart-wait}
         * is {@code false}.
         */
        public Builder restartWait(boolean value) {
            restartWait = value;
            return this;
        }

        /** Like {@link Highlander#connect(String)}, with these settings. */
        public Highlander connect(String url) {
            return probed(open(time -> StoreLocator.open(url, keyPrefix, restartWait, time)));
        }

        /** Like {@link Highlander#connect(DataSource)}, with these settings. */
        public Highlander connect(DataSource dataSource) {
            return probed(
                    open(time -> PrefixedLeaseStore.of(StoreLocator.open(dataSource, restartWait, time), keyPrefix)));
        }

        /**
         * Uses a store with settings of your own, or one that has no URL.
         *
         * @param opening opens the store, which is closed with the result
         */
        public Highlander open(Function<TimeSource, LeaseStore> opening) {
            // Checks the settings before anything needs closing.
            ElectorConfig.builder("check", holder).ttl(ttl).build();
            SystemTime time = new SystemTime("highlander-timer");
            try {
                LeaseStore store = opening.apply(time);
                return new Highlander(time, store,
                        LeaseManager.over(store, time).as(holder).fencedBy(fence).with(config -> config.ttl(ttl))
                                .open());
            } catch (RuntimeException e) {
                time.close();
                throw e;
            }
        }

        private Highlander probed(Highlander opened) {
            try {
                if (connectTimeout.isPositive()) {
                    StoreProbe.await(opened.store, opened.time, connectTimeout, keyPrefix);
                }
                return opened;
            } catch (RuntimeException e) {
                opened.close();
                throw e;
            }
        }
    }
}
