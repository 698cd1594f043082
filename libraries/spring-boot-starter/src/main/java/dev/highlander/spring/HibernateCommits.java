package dev.highlander.spring;

import org.hibernate.Transaction;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs the lease check of {@link CommitGuard} at the end of a Hibernate commit.
 *
 * <p>Checking after a flush would be too early, because Hibernate writes version increments and audit rows later. So
 * the check is registered as a synchronization. This class is loaded only if Hibernate and spring-orm are present.
 */
final class HibernateCommits {
    private HibernateCommits() {}

    /** Adds the check to this thread's transaction of the manager, and returns false if that is not Hibernate's. */
    static boolean add(Object manager, Runnable check) {
        if (manager instanceof ResourceTransactionManager resources
                && TransactionSynchronizationManager
                        .getResource(resources.getResourceFactory()) instanceof EntityManagerHolder holder
                && holder.getEntityManager().getTransaction() instanceof Transaction transaction) {
            transaction.registerSynchronization(new CheckBeforeCompletion(check));
            return true;
        }
        return false;
    }
}
