package dev.highlander.workloads.injected.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.workloads.base.objects.Marks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rendered charts in the shapes that public ones have. */
class ChartsTest {
    @ParameterizedTest
    @CsvSource({"dashboard, dashboard", "build-server, builds", "password-vault, vault", "database, database",
        "cache, cache", "git-server, git", "monitoring, monitoring-server snapshot",
        "object-store, store", "file-sync, files sql", "identity, identity postgres", "broker, broker",
        "workflows, flows flows-worker", "home-automation, app", "code-quality, quality",
        "metrics-stack, state gateway metrics-server alerts", "aliased, engine server"})
    void aChartIsGuardedWithDefaultValuesAndRestored(String chart, String containers) throws IOException {
        Manifests manifests = new Manifests();
        String plain = Files.readString(Path.of("src/test/resources/charts", chart + ".yaml"));

        String injected = manifests.inject(plain);
        assertThat(Manifests.objects(injected))
                .filteredOn(object -> object.isGuarded() && !Standbys.isStandbyObject(object))
                .map(object -> object.texts(object.template() + "/metadata/annotations").get(Marks.MAIN_CONTAINER))
                .containsExactly(containers.split(" "));
        assertThat(manifests.inject(injected)).isEqualTo(injected);

        String restored = manifests.uninject(injected);
        assertThat(restored.replace(StandbyObject.LABEL, "")).doesNotContain("highlander");
        assertThat(pods(restored)).isEqualTo(pods(plain));
    }

    private static List<Object> pods(String text) {
        return Manifests.objects(text).stream().filter(object -> !Standbys.isStandbyObject(object))
                .<Object>map(object -> object.isWorkload()
                        ? List.of(object.podLabels(), object.podSpec())
                        : object.tree())
                .toList();
    }
}
