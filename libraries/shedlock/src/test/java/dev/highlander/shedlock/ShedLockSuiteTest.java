package dev.highlander.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.time.SystemTime;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

/** ShedLock's own suite for providers. */
@Tag("integration")
class ShedLockSuiteTest extends AbstractExtensibleLockProviderIntegrationTest {
    @AutoClose
    private final SystemTime time = new SystemTime("test-time");
    private final InProcessLeaseStore store = new InProcessLeaseStore(time);
    private final HighlanderLockProvider provider = new HighlanderLockProvider(store);

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return provider;
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(isFree(name)).isTrue();
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(isFree(name)).isFalse();
    }

    private boolean isFree(String name) {
        return store.read(LockNames.leaseOf(name)).toCompletableFuture().join().isFree();
    }
}
