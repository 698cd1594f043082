package dev.highlander.deploy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Has promtool evaluate the chart's rules on series with a sample every 30 s, and check the results of queries. */
final class RuleSimulation {
    static final Path RULES = HelmRelease.CHART.resolve("monitoring/alerts.yaml");

    private final List<Object> series = new ArrayList<>();
    private final List<Object> queries = new ArrayList<>();

    /** Adds a controller's series, such as {@code up{}}. In promtool's notation, {@code 1x3} is four samples and {@code _x3} three missing ones. */
    void series(String selector, String tenant, String controller, String values) {
        String labels = "{job='h',region='east',tenant='%1$s',instance='%1$s-%2$s',pod='%2$s',node='%2$s',"
                .formatted(tenant, controller);
        series.add(Map.of("series", selector.replace("{", labels), "values", values));
    }

    /** Expects the sum of a query's results, which is 0 if there are none. */
    void expect(int minute, String query, int sum) {
        queries.add(Map.of("eval_time", minute + "m", "expr", "sum(" + query + ") or vector(0)", "exp_samples",
                List.of(Map.of("labels", "{}", "value", sum))));
    }

    /** Expects how often the alerts with these labels have begun to fire. Changed labels make a new alert. */
    void expectPages(int minute, String labels, int pages) {
        String firing = firing(labels);
        expect(minute, "count_over_time((%1$s unless %1$s offset 30s)[1d:30s])".formatted(firing), pages);
    }

    static String firing(String labels) {
        return "ALERTS{alertstate='firing'," + labels + "}";
    }

    void run(Path folder) throws IOException, InterruptedException {
        Path test = folder.resolve("test.json");
        new ObjectMapper().writeValue(test.toFile(),
                Map.of("rule_files", List.of(RULES.toAbsolutePath().toString()), "evaluation_interval", "30s", "tests",
                        List.of(Map.of("interval", "30s", "input_series", series, "promql_expr_test", queries))));
        ProcessResult.of(Tools.require("promtool").toString(), "test", "rules", test.toString()).successfulOutput();
    }
}
