package dev.highlander.testsupport.junit;

import dev.highlander.testsupport.Tier;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Enters the tier of each class and test as it starts, on any engine. */
public final class TierListener implements TestExecutionListener {
    private final Map<String, List<String>> tagsById = new ConcurrentHashMap<>();

    /** Tags are inherited here, because JUnit gives none to an invocation of a parameterized class. */
    @Override
    public void executionStarted(TestIdentifier test) {
        List<String> inherited = test.getParentId().map(tagsById::get).orElse(List.of());
        List<String> tags = Stream.concat(inherited.stream(), test.getTags().stream().map(TestTag::getName)).toList();
        tagsById.put(test.getUniqueId(), tags);
        Tier.of(tags).enter();
    }
}
