package dev.highlander.spring;

import dev.highlander.ownership.JdbcLeaseStore;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipLostException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Rolls back each transaction that a {@link RunOnce} run tries to commit after losing its lease. It adds itself to
 * every transaction manager bean. If the lease is in the transaction's database, the check is part of the transaction,
 * so no pause can come between the two.
 */
final class CommitGuard implements BeanPostProcessor, SmartInitializingSingleton {
    private static final Logger log = LoggerFactory.getLogger(CommitGuard.class);
    private static final boolean JDBC = isPresent("org.springframework.jdbc.datasource.ConnectionHolder");
    private static final boolean JTA = isPresent("jakarta.transaction.Synchronization");
    private static final boolean HIBERNATE = JTA && isPresent("org.hibernate.Transaction")
            && isPresent("org.springframework.orm.jpa.EntityManagerHolder");

    private final ObjectProvider<LeaseStore> store;
    private final ObjectProvider<Jobs> jobs;
    private final ConfigurableListableBeanFactory beans;
    private final Map<String, Object> jtaManagers = new ConcurrentHashMap<>();

    CommitGuard(ObjectProvider<LeaseStore> store, ObjectProvider<Jobs> jobs, ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.store = store;
        this.jobs = jobs;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        listenTo(beanName, bean);
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        // A bean that another post-processor needs is made before this one is in place.
        for (String name : beans.getSingletonNames()) {
            listenTo(name, beans.getSingleton(name));
        }
        jtaManagers.forEach((name, manager) -> {
            if (!JtaCommits.takesChecks(manager) && !jobs.getObject().all().isEmpty()) {
                throw new IllegalStateException("@RunOnce: the JtaTransactionManager '" + name
                        + "' has only a UserTransaction, so a run could commit after it has lost its lease;"
                        + " give it the TransactionManager or the TransactionSynchronizationRegistry");
            }
        });
    }

    private void listenTo(String name, @Nullable Object bean) {
        if (bean instanceof ConfigurableTransactionManager manager && manager.getTransactionExecutionListeners()
                .stream().noneMatch(each -> each instanceof Listener other && other.guard().equals(this))) {
            // A copy, since the application may have set an immutable collection.
            var listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            Listener listener = new Listener(this, manager);
            listeners.add(listener);
            manager.setTransactionExecutionListeners(listeners);
            if (listener.isJta()) {
                jtaManagers.put(name, bean);
            }
        }
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, CommitGuard.class.getClassLoader());
    }

    /** Listens to one transaction manager. A statement may wait for a lock for longer than the lease lasts, so none may follow the check. */
    private record Listener(CommitGuard guard, Object manager) implements TransactionExecutionListener {
        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure == null && isJta()) {
                ScheduledRun.find()
                        .ifPresent(run -> JtaCommits.add(manager,
                                () -> guard.check(manager, run, transaction.isReadOnly())));
            }
        }

        @Override
        public void beforeCommit(TransactionExecution transaction) {
            Optional<ScheduledRun> run = ScheduledRun.find();
            if (run.isEmpty() || transaction.isNested()) {
                return;
            }
            if (run.get().ownership().remaining().isZero()) {
                throw lost(run.get());
            }
            Runnable check = () -> guard.check(manager, run.get(), transaction.isReadOnly());
            if (isJta()) {
                JtaCommits.add(manager, check);
            } else if (!(HIBERNATE && HibernateCommits.add(manager, check))) {
                if (flushesInCommit() && !transaction.isReadOnly() && transaction instanceof TransactionStatus status) {
                    status.flush();
                }
                check.run();
            }
        }

        @Override
        public void beforeRollback(TransactionExecution transaction) {
            if (isJta() && ScheduledRun.find().filter(run -> run.ownership().remaining().isZero()).isPresent()) {
                clearInterrupt();
            }
        }

        boolean isJta() {
            return JTA && JtaCommits.manages(manager);
        }

        /**
         * Whether the manager still sends statements during the commit, as JPA's does. Others have sent theirs in
         * Spring's synchronizations.
         */
        private boolean flushesInCommit() {
            return manager instanceof ResourceTransactionManager && !(JDBC && Jdbc.isPlain(manager));
        }

        /** Only a broken connection fails a rollback, but a pool's exception may not say so. An at-least-once run is then repeated. */
        @Override
        public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
            if (failure != null && ScheduledRun.find().isPresent()) {
                failure.addSuppressed(new SQLRecoverableException("the transaction was lost with its connection"));
            }
        }
    }

    /** Read-only is a hint that not every driver enforces, but such a transaction may be unable to lock the epoch. */
    private void check(Object manager, ScheduledRun run, boolean readOnly) {
        Ownership ownership = run.ownership();
        boolean locked = !ownership.remaining().isZero() && (readOnly || lockEpoch(manager, ownership));
        // The lock may have waited.
        if (!locked || ownership.remaining().isZero()) {
            throw lost(run);
        }
    }

    private static OwnershipLostException lost(ScheduledRun run) {
        log.warn("job={} scheduled={} epoch={} event=rolled-back reason=lease-lost", run.name(), run.scheduledTime(),
                run.epoch());
        clearInterrupt();
        return new OwnershipLostException(run.ownership().lease(), run.epoch(), Duration.ZERO, Duration.ZERO);
    }

    /** The loss has interrupted the run, and an exception now says the same. A rollback needs I/O: Atomikos cannot log one if interrupted. */
    private static void clearInterrupt() {
        Thread.interrupted();
    }

    /** True also if the manager's transaction has no connection to the store's database. */
    private boolean lockEpoch(Object manager, Ownership ownership) {
        if (!JDBC || !(store.getObject() instanceof JdbcLeaseStore leases)) {
            return true;
        }
        Optional<Connection> connection = Jdbc.connectionTo(leases, manager, beans.getBeanProvider(DataSource.class));
        try {
            if (connection.isEmpty() || leases.lockEpoch(connection.get(), ownership)) {
                return true;
            }
        } catch (SQLException e) {
            throw new LeaseStoreException(
                    "lease " + ownership.lease() + ": cannot check its epoch before the commit: " + e.getMessage(), e);
        }
        ownership.markFenced(ownership.epoch().next());
        return false;
    }

    /** Loaded only with spring-jdbc. */
    private static final class Jdbc {
        /**
         * The manager's own connection, never that of an enclosing transaction. Spring's managers share a getter of their data source, but
         * no interface. A routing data source is left out: this transaction may have been routed to another database.
         */
        static Optional<Connection> connectionTo(JdbcLeaseStore leases, Object manager,
                ObjectProvider<DataSource> primary) {
            Method getter = ClassUtils.getMethodIfAvailable(manager.getClass(), "getDataSource");
            if (getter == null) {
                return Optional.empty();
            }
            ReflectionUtils.makeAccessible(getter);
            if (ReflectionUtils.invokeMethod(getter, manager) instanceof DataSource source && !routes(source)
                    && TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder holder
                    && (leases.uses(source) || sharesPool(leases, pool(source), primary.getIfUnique()))) {
                return Optional.of(holder.getConnection());
            }
            return Optional.empty();
        }

        static boolean isPlain(Object manager) {
            return manager instanceof DataSourceTransactionManager;
        }

        private static boolean sharesPool(JdbcLeaseStore leases, DataSource pool, @Nullable DataSource primary) {
            return leases.uses(pool) || (primary != null && leases.uses(primary) && pool(primary).equals(pool));
        }

        /** Looks through the proxies that change neither the database nor the user. */
        private static DataSource pool(DataSource source) {
            if (source instanceof LazyConnectionDataSourceProxy || source instanceof TransactionAwareDataSourceProxy) {
                return pool(Objects.requireNonNull(((DelegatingDataSource) source).getTargetDataSource()));
            }
            return source;
        }

        private static boolean routes(DataSource source) {
            DataSource target = source;
            while (target instanceof DelegatingDataSource wrapper) {
                target = wrapper.getTargetDataSource();
            }
            return target instanceof AbstractRoutingDataSource;
        }
    }
}
