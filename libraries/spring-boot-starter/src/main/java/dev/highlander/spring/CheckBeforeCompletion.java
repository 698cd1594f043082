package dev.highlander.spring;

import jakarta.transaction.Synchronization;

/**
 * A JTA or Hibernate synchronization that runs a check just before the commit. If the check throws an exception, the
 * transaction rolls back.
 */
record CheckBeforeCompletion(Runnable check) implements Synchronization {
    @Override
    public void beforeCompletion() {
        check.run();
    }

    @Override
    public void afterCompletion(int status) {}
}
