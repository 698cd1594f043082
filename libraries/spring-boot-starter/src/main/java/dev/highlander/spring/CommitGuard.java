package dev.highlander.spring;

import dev.highlander.ownership.JdbcLeaseStore;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipLostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Rolls back each transaction that a {@link RunOnce} run tries to commit after losing its lease. It adds itself to every transaction
 * manager bean. If the lease is in the transaction's database, the check is part of the transaction, so no pause can come between the two.
 */
final class CommitGuard implements BeanPostProcessor, TransactionExecutionListener {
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
            if (!listeners.contains(this)) {
                listeners.add(this);
                manager.setTransactionExecutionListeners(listeners);
            }
        }
        return bean;
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        Optional<ScheduledRun> current = ScheduledRun.find();
        if (current.isEmpty() || transaction.isReadOnly() || transaction.isNested()) {
            return;
        }
        ScheduledRun run = current.get();
        Ownership ownership = run.ownership();
        if (ownership.remaining().isZero() || !lockEpoch(ownership)) {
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

        private static boolean routes(DataSource source) {
            DataSource target = source;
            while (target instanceof DelegatingDataSource wrapper) {
                target = wrapper.getTargetDataSource();
            }
            return target instanceof AbstractRoutingDataSource;
        }
    }
}
