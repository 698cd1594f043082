package dev.highlander.workloads.internal.label;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.workloads.guard.internal.ImageConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResolutionsTest {
    @Test
    void templatesThatAreNeverAppliedDoNotDisplaceOneThatRuns() {
        Resolution running = resolution("running", "a").asApplied();
        Resolutions stored = Resolutions.NONE.with(running);
        for (int i = 0; i < 100; i++) {
            stored = stored.with(resolution("rejected-" + i, "b"));
        }

        assertThat(stored.entries()).hasSize(5);
        assertThat(stored.covering(List.of("db:1"))).contains(running);
    }

    @Test
    void ofTwoControllersThatResolveOneTemplateTheFirstWins() {
        Resolution first = resolution("template", "a");

        assertThat(Resolutions.NONE.with(first).with(resolution("template", "b").asApplied()).entries())
                .containsExactly(first.asApplied());
    }

    private static Resolution resolution(String template, String digest) {
        return new Resolution(template, "agent", List.of(),
                Map.of("db:1", new ImageConfig(digest, List.of("db"), List.of(), "")), false);
    }
}
