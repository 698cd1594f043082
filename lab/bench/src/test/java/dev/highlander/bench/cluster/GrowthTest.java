package dev.highlander.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.bench.api.Machine;
import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.bench.cluster.GrowthSample.Cpu;
import dev.highlander.bench.cluster.GrowthSample.Memory;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class GrowthTest {
    private static final GrowthSample SMALL = sample(100, 1);
    private static final GrowthSample LARGE = sample(1000, 2);

    @Test
    void aNamespaceHasAsManyPodsAsTheRunWaitsFor() throws IOException {
        ObjectMapper json = new ObjectMapper();
        int replicas = 0;
        for (NamespaceMix.Manifest manifest : NamespaceMix.of("tenant")) {
            replicas += json.readTree(manifest.json()).at("/spec/replicas").asInt();
        }
        assertThat(replicas).isEqualTo(NamespaceMix.PODS);
    }

    @Test
    void theNetRatiosShowGrowthThatFixedCostsHide() {
        Map<String, Double> figures = report(SMALL, LARGE).figures().rows().stream()
                .collect(Collectors.toMap(Row::id, Row::value));

        assertThat(figures).containsEntry("cpu-net-ratio", 2.0).containsEntry("heap-net-ratio", 2.0)
                .containsEntry("resident-net-ratio", 2.0);
        assertThat(figures.get("cpu-ratio")).isLessThan(1);
        assertThat(figures.get("heap-ratio")).isLessThan(1);
    }

    @Test
    void aRunThatEndedEarlyHasNoRatios() {
        assertThat(report().figures().rows()).isEmpty();
        assertThat(report(SMALL).figures().rows()).isNotEmpty().allMatch(row -> row.aim().isEmpty());
    }

    @Test
    void thePlotIsWellFormedForOneSizeOrMore() throws Exception {
        for (String svg : List.of(report(SMALL).svg(), report(SMALL, LARGE).svg())) {
            assertThat(svg).doesNotContain("NaN", "Infinity");
            assertThat(DocumentBuilderFactory.newInstance().newDocumentBuilder()
                    .parse(new InputSource(new StringReader(svg))).getElementsByTagName("polyline").getLength())
                    .isEqualTo(4);
        }
    }

    private static GrowthReport report(GrowthSample... samples) {
        return new GrowthReport(Instant.EPOCH, new Machine(2, "", 0, "", "", "", 0), 6000, List.of(samples));
    }

    /** Each pod costs {@code cost} ms and KiB, on top of 10 s of compilation and 100 MiB. */
    private static GrowthSample sample(int nodes, long cost) {
        int pods = 30 * nodes;
        Duration compiler = Duration.ofSeconds(10);
        long base = 100 << 20;
        long full = base + cost * 1024 * pods;
        return new GrowthSample(nodes, pods, Duration.ofMinutes(1),
                new Cpu(compiler.plusMillis(cost * pods), compiler, Duration.ZERO), 0.01, new Memory(base, base, 0, 0),
                new Memory(full, full, 0, 0));
    }
}
