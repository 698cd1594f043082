package dev.highlander.spring;

import dev.highlander.ownership.JdbcLeaseStore;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipLostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Rolls back each transaction that a {@link RunOnce} run tries to commit after losing its lease. It adds itself to every transaction
 * manager bean. If the lease is in the transaction's database, the check is part of the transaction, so no pause can come between the two.
 */
final class CommitGuard implements BeanPostProcessor {
    private static final Logger log = LoggerFactory.getLogger(CommitGuard.class);
    private static final boolean JDBC = ClassUtils.isPresent("org.springframework.jdbc.datasource.ConnectionHolder",
            CommitGuard.class.getClassLoader());

    private final ObjectProvider<LeaseStore> store;

    CommitGuard(ObjectProvider<LeaseStore> store) {
        this.store = store;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            // A copy, since the application may have set an immutable collection.
            var listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            Listener listener = new Listener(this,
                    bean instanceof ResourceTransactionManager && !(JDBC && Jdbc.isPlain(bean)));
            if (!listeners.contains(listener)) {
                listeners.add(listener);
                manager.setTransactionExecutionListeners(listeners);
            }
        }
        return bean;
    }

    /**
     * Listens to one transaction manager.
     *
     * @param flushes whether the manager's own commit sends statements, as JPA's does. Those of others have been sent by synchronizations
     */
    private record Listener(CommitGuard guard, boolean flushes) implements TransactionExecutionListener {
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            Optional<ScheduledRun> run = ScheduledRun.find();
            if (run.isEmpty() || transaction.isNested()) {
                return;
            }
            // A statement may wait for a lock for longer than the lease lasts, so none may follow the check.
            if (flushes && !transaction.isReadOnly() && transaction instanceof TransactionStatus status) {
                status.flush();
            }
            guard.check(run.get(), transaction.isReadOnly());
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
    private void check(ScheduledRun run, boolean readOnly) {
        Ownership ownership = run.ownership();
        boolean locked = !ownership.remaining().isZero() && (readOnly || lockEpoch(ownership));
        // The lock may have waited.
        if (!locked || ownership.remaining().isZero()) {
            log.warn("job={} scheduled={} epoch={} event=rolled-back reason=lease-lost", run.name(),
                    run.scheduledTime(),
                    run.epoch());
            throw new OwnershipLostException(ownership.lease(), run.epoch(), Duration.ZERO, Duration.ZERO);
        }
    }

    /** True also if the transaction has no connection to the store's database. */
    private boolean lockEpoch(Ownership ownership) {
        if (!JDBC || !(store.getObject() instanceof JdbcLeaseStore leases)) {
            return true;
        }
        Optional<Connection> connection = Jdbc.connectionTo(leases);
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
        /** A routing data source is left out: this transaction may have been routed to another database. */
        static Optional<Connection> connectionTo(JdbcLeaseStore leases) {
            for (Map.Entry<Object, Object> resource : TransactionSynchronizationManager.getResourceMap().entrySet()) {
                if (resource.getKey() instanceof DataSource source
                        && resource.getValue() instanceof ConnectionHolder holder
                        && leases.uses(source) && !routes(source)) {
                    return Optional.of(holder.getConnection());
                }
            }
            return Optional.empty();
        }

        static boolean isPlain(Object manager) {
            return manager instanceof DataSourceTransactionManager;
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
