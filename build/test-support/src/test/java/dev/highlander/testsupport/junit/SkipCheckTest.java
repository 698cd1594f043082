package dev.highlander.testsupport.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs the sample classes below in a launcher of its own. Surefire does not run static nested classes. */
class SkipCheckTest {
    @ParameterizedTest
    @ValueSource(classes = {InTest.class, InFixture.class, InDynamicTest.class, ByAnnotation.class})
    void everyKindOfSkipFailsCiUnlessItsClassAndReasonAreListed(Class<?> sample) {
        String name = "SkipCheckTest$" + sample.getSimpleName();

        assertThatThrownBy(() -> run(sample, true, "")).hasMessageContaining(name + " | needs a tool");
        assertThatThrownBy(() -> run(sample, true, name + " | needs root\nOtherTest | needs a tool"))
                .hasMessageContaining("allowed-skips.txt");
        assertThatCode(() -> run(sample, true, "# comment\n" + name + " | a tool")).doesNotThrowAnyException();
        assertThatCode(() -> run(sample, false, "")).doesNotThrowAnyException();
    }

    @Test
    void anEntryNeedsAReason() {
        assertThatThrownBy(() -> AllowedSkips.parse("SomeTest |")).hasMessageContaining("expected CLASS | REASON");
        assertThat(AllowedSkips.read().entries()).isNotEmpty();
    }

    private static void run(Class<?> sample, boolean ci, String allowed) {
        LauncherConfig config = LauncherConfig.builder().enableLauncherSessionListenerAutoRegistration(false)
                .addLauncherSessionListeners(new SkipCheck(ci, AllowedSkips.parse(allowed))).build();
        try (LauncherSession session = LauncherFactory.openSession(config)) {
            // With parallel execution inside a parallel run, the samples report no skip.
            session.getLauncher().execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(sample))
                    .configurationParameter("junit.jupiter.execution.parallel.enabled", "false").build());
        }
    }

    static class InTest {
        @Test
        void skips() {
            abort("needs a tool");
        }
    }

    static class InFixture {
        @BeforeAll
        static void skip() {
            abort("needs a tool");
        }

        @Test
        void neverRuns() {
            throw new AssertionError();
        }
    }

    static class InDynamicTest {
        @TestFactory
        List<DynamicTest> skips() {
            return List.of(dynamicTest("one", () -> abort("needs a tool")));
        }
    }

    @Disabled("needs a tool")
    static class ByAnnotation {
        @Test
        void neverRuns() {
            throw new AssertionError();
        }
    }
}
