package dev.highlander.testsupport.junit;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * With {@code CI=true}, fails a run that skipped a test which {@code allowed-skips.txt} does not list.
 *
 * <p>A listener sees every skip: disabled tests, and failed assumptions in tests, constructors, fixtures and dynamic tests. It cannot fail
 * the test itself, so it throws when the JVM's last test has ended.
 */
public final class SkipCheck implements LauncherSessionListener, TestExecutionListener {
    private final boolean enforced;
    private final AllowedSkips allowed;
    private final List<String> unlisted = new CopyOnWriteArrayList<>();

    /** For JUnit's service loader. */
    public SkipCheck() {
        this("true".equals(System.getenv("CI")), AllowedSkips.read());
    }

    SkipCheck(boolean enforced, AllowedSkips allowed) {
        this.enforced = enforced;
        this.allowed = allowed;
    }

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        session.getLauncher().registerTestExecutionListeners(this);
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        skipped(test, reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            skipped(test, result.getThrowable().map(Throwable::getMessage).orElse("no reason given"));
        }
    }

    @Override
    public void launcherSessionClosed(LauncherSession session) {
        if (enforced && !unlisted.isEmpty()) {
            throw new IllegalStateException("tests were skipped in CI. Install what they need, or list them in "
                    + "build/test-support/src/main/resources/allowed-skips.txt:\n" + String.join("\n", unlisted));
        }
    }

    private void skipped(TestIdentifier test, String reason) {
        String className = simpleClassName(test).orElse(test.getDisplayName());
        String line = className + " | " + reason + " (" + test.getDisplayName() + ")";
        System.err.println("SKIPPED " + line);
        if (!allowed.allows(className, reason)) {
            unlisted.add(line);
        }
    }

    /** The class that was run, also for an inherited, nested or dynamic test. */
    private static Optional<String> simpleClassName(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().stream().filter(segment -> segment.getType().startsWith("class"))
                .map(UniqueId.Segment::getValue).map(name -> name.substring(name.lastIndexOf('.') + 1)).findFirst();
    }
}
