package dev.highlander.spring;

import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.jta.JtaTransactionManager;

/**
 * Runs the lease check of {@link CommitGuard} during a JTA commit, because other synchronizations still flush writes at
 * that point. This class is loaded only if the JTA API is present.
 */
final class JtaCommits {
    private static final Logger log = LoggerFactory.getLogger(JtaCommits.class);

    private JtaCommits() {}

    static boolean manages(Object manager) {
        return manager instanceof JtaTransactionManager;
    }

    /** False for a manager that has only a {@code UserTransaction}. */
    static boolean takesChecks(Object manager) {
        JtaTransactionManager jta = (JtaTransactionManager) manager;
        return jta.getTransactionSynchronizationRegistry() != null || jta.getTransactionManager() != null;
    }

    /**
     * Adds the check to this thread's transaction; if possible as an interposed synchronization, which follows the ordinary ones. JTA leaves
     * the order within each kind open: Narayana calls the latest last, and Atomikos first. So add it both at the start and at the end.
     */
    static void add(Object manager, Runnable check) {
        JtaTransactionManager jta = (JtaTransactionManager) manager;
        TransactionSynchronizationRegistry registry = jta.getTransactionSynchronizationRegistry();
        if (registry != null) {
            if (!registry.getRollbackOnly()) {
                registry.registerInterposedSynchronization(new CheckBeforeCompletion(check));
            }
            return;
        }
        TransactionManager transactions = Objects.requireNonNull(jta.getTransactionManager());
        try {
            transactions.getTransaction().registerSynchronization(new CheckBeforeCompletion(check));
        } catch (RollbackException e) {
            log.debug("event=check-not-needed reason=\"the JTA transaction is marked for rollback\"", e);
        } catch (SystemException e) {
            // Not one of Spring's TransactionExceptions, after which it would not roll back.
            throw new IllegalStateException("cannot add the lease's check to the JTA transaction", e);
        }
    }
}
