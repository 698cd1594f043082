package dev.highlander.testsupport.junit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Lets {@code scripts/mutations} run only some methods of a test class. PIT's own option for this comes too late: each of its JVMs first runs the
 * whole class, to find the tests.
 *
 * <p>The property {@code highlander.test.methods} has entries such as {@code CronRunsTest#first+second}, with slashes between them, because PIT
 * splits its JVMs' arguments at commas. A class without such an entry keeps all its tests.
 */
public final class NamedMethodsFilter implements PostDiscoveryFilter {
    private final Map<String, List<String>> methodsByClass = new HashMap<>();

    /** For JUnit's service loader. */
    public NamedMethodsFilter() {
        for (String entry : System.getProperty("highlander.test.methods", "").split("/", -1)) {
            List<String> names = List.of(entry.split("[#+]", -1));
            if (names.size() > 1) {
                methodsByClass.put(names.getFirst(), names.subList(1, names.size()));
            }
        }
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
            return FilterResult.included("not a method");
        }
        String className = method.getClassName();
        List<String> named = methodsByClass.get(className.substring(className.lastIndexOf('.') + 1));
        return FilterResult.includedIf(named == null || named.contains(method.getMethodName()));
    }
}
