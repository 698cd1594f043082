package dev.highlander.server.up;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Scrapes a controller as Prometheus would, and has promtool evaluate the chart's alerts on those series. */
final class ScrapedSeries implements AutoCloseable {
    private static final int INTERVAL_SECONDS = 5;

    /** The clock of promtool begins at 0. */
    private final long start = InstantSource.system().instant().getEpochSecond();
    private final List<Map<String, Long>> scrapes = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService scraper = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> scraping;

    ScrapedSeries(Supplier<String> metrics) {
        scraping = scraper.scheduleAtFixedRate(() -> scrapes.add(parse(metrics.get())), 0, INTERVAL_SECONDS,
                TimeUnit.SECONDS);
    }

    /** By how much the counter whose labels contain this text has grown since its first sample. */
    long increase(String labels) {
        if (scraping.isDone()) {
            throw new AssertionError("a scrape has failed", scraping.exceptionNow());
        }
        List<Long> values = scrapes.stream().flatMap(scrape -> scrape.entrySet().stream())
                .filter(sample -> sample.getKey().contains(labels)).map(Map.Entry::getValue).toList();
        return values.isEmpty() ? 0 : values.getLast() - values.getFirst();
    }

    /** Checks for which of the workloads that match a pattern an alert fires, after nothing has changed for some time. */
    void assertFiring(Path folder, String alert, String pattern, Duration later, List<String> workloads)
            throws IOException, InterruptedException {
        List<Map<String, Long>> all = List.copyOf(scrapes);
        long repeats = later.plusMinutes(1).toSeconds() / INTERVAL_SECONDS;
        var series = all.getLast().keySet().stream().map(name -> Map.of("series", name, "values",
                all.stream().map(scrape -> Objects.toString(scrape.get(name), "_")).collect(Collectors.joining(" "))
                        + "x" + repeats))
                .toList();
        var query = Map.of("expr",
                "count by (name) (ALERTS{alertname='%s',alertstate='firing',name=~'%s'})".formatted(alert, pattern),
                "eval_time", (all.size() + repeats) * INTERVAL_SECONDS + "s",
                "exp_samples",
                workloads.stream().map(name -> Map.of("labels", "{name='" + name + "'}", "value", 1)).toList());
        Path test = folder.resolve("alerts.json");
        new ObjectMapper().writeValue(test.toFile(),
                Map.of("rule_files",
                        List.of(ChildUp.home().resolve("deploy/helm/k8-highlander/monitoring/alerts.yaml").toString()),
                        "tests", List.of(Map.of("interval", INTERVAL_SECONDS + "s", "input_series", series,
                                "promql_expr_test", List.of(query)))));
        ProcessResult.of(Tools.require("promtool").toString(), "test", "rules", test.toString()).successfulOutput();
    }

    @Override
    public void close() {
        scraper.shutdownNow();
    }

    private Map<String, Long> parse(String exposition) {
        return exposition.lines().filter(line -> line.matches("k8_highlander_(is_leader|workload_errors|cronjob).*"))
                .map(line -> line.split(" ", -1))
                .collect(Collectors.toMap(sample -> sample[0], sample -> (long) Double.parseDouble(sample[1])
                        - (sample[0].contains("_timestamp_") ? start : 0)));
    }
}
