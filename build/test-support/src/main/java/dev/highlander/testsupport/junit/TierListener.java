package dev.highlander.testsupport.junit;

import dev.highlander.testsupport.Tier;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Enters the tier of each class and test as it starts, on any engine. */
public final class TierListener implements TestExecutionListener {
    @Override
    public void executionStarted(TestIdentifier test) {
        Tier.of(test.getTags().stream().map(TestTag::getName).toList()).enter();
    }
}
