package dev.highlander.workloads.injected.label;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.injected.label.Resolutions.Hint;
import dev.highlander.workloads.injected.label.Resolutions.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ResolutionsTest {
    private static final WorkloadSettings SETTINGS = WorkloadSettings.of(new RenderIdentity("c", "test", "default"),
            "default", false);
    private static final Resolutions FIRST = Resolutions.NONE.applied(new Version("uid", 1, "first"),
            images("db:1", "a"), SETTINGS);

    @Test
    void aHintCountsOnlyForALaterGenerationOfItsOwnerAndUntilADigestMoves() {
        Resolutions hinted = FIRST.with(new Hint("uid", 1, "second", images("db:1", "b")));
        Version second = new Version("uid", 2, "second");
        Set<String> names = Set.of("db:1");
        assertThat(hinted.pins("second")).isEqualTo(images("db:1", "a"));
        assertThat(hinted.hintFor(second, names)).contains(images("db:1", "b"));
        assertThat(hinted.hintFor(new Version("uid", 1, "second"), names)).isEmpty();
        assertThat(hinted.hintFor(new Version("restored", 2, "second"), names)).isEmpty();
        assertThat(hinted.moved("db:1", config("c")).hintFor(second, names)).isEmpty();
        assertThat(hinted.applied(new Version("uid", 1, "first"), images("db:1", "c"), SETTINGS).hints()).isEmpty();
    }

    @Test
    void theTagsAreReadAgainForAnotherTemplateOrOwnerButNotForScalingOrANewDefault() {
        assertThat(List.of(new Version("uid", 2, "first"), new Version("uid", 1, "with a default")))
                .allMatch(FIRST::covers).noneMatch(FIRST.outdated()::covers);
        assertThat(List.of(new Version("uid", 2, "second"), new Version("restored", 1, "first")))
                .noneMatch(FIRST::covers);
    }

    @Test
    void restartsDoNotDisplaceTheImageOfAnEarlierRevision() {
        Resolutions stored = FIRST;
        for (int i = 2; i <= 50; i++) {
            stored = stored.applied(new Version("uid", i, "restart " + i), images("db:2", "d" + i), SETTINGS);
        }
        assertThat(stored.pins("first")).isEqualTo(Map.of("db:1", config("a"), "db:2", config("d50")));
    }

    @Test
    void aSlowRegistryReadDoesNotOverwriteALaterOne() throws IOException {
        try (TestCluster cluster = TestCluster.start()) {
            CustomResources.definitions(CustomResources.GROUP)
                    .forEach(definition -> cluster.client().resource(definition).create());
            LabelRecords records = new LabelRecords(new ClientApi(cluster.client(), Duration.ofMinutes(1)), "default",
                    "guard.statefulset.db");
            assertThat(records.update(Resolutions.NONE, _ -> FIRST)).isTrue();
            assertThat(records.update(FIRST, stored -> stored.moved("db:1", config("c")))).isTrue();
            assertThat(records.update(FIRST, stored -> stored.moved("db:1", config("b")))).isFalse();
            assertThat(records.read().pins("first")).isEqualTo(images("db:1", "c"));
        }
    }

    private static Map<String, ImageConfig> images(String name, String digest) {
        return Map.of(name, config(digest));
    }

    private static ImageConfig config(String digest) {
        return new ImageConfig(digest, List.of("db"), List.of(), "");
    }
}
