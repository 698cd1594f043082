package dev.highlander.workloads.pipeline.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReloaderAnnotationsTest {
    @ParameterizedTest
    @CsvSource({"configmap.reloader.stakater.com/reload, app-.*, patterns are not supported",
        "secret.reloader.stakater.com/reload, tls, a changed Secret restarts nothing",
        "reloader.stakater.com/auto, true, covers only ConfigMaps",
        "reloader.stakater.com/auto, True, expected `true` or `false`",
        "reloader.stakater.com/search, true, is not supported",
        "configmaps.exclude.reloader.stakater.com/reload, logging, is not supported",
        "deployment.reloader.stakater.com/pause-period, 5m, is not supported"})
    void anUnsupportedReloaderAnnotationGetsAWarning(String name, String value, String warning) {
        assertThat(ReloaderAnnotations.ofProcess(Map.of(name, value), () -> true).warnings()).singleElement().asString()
                .startsWith(name).contains(warning);
    }

    @Test
    void aSupportedReloaderAnnotationGetsNoWarning() {
        assertThat(ReloaderAnnotations.ofProcess(Map.of("reloader.stakater.com/auto", "true",
                "configmap.reloader.stakater.com/reload", "a, b.conf,", "other", "x"), () -> false))
                .isEqualTo(new ReloaderAnnotations(true, List.of("a", "b.conf"), List.of()));
    }
}
