package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.metrics.StateMetrics;
import dev.highlander.console.model.StatusSource;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Alerts and dashboard ask for metrics that there are, in the shape that their readers want. */
class MonitoringTest {
    private static final Path FOLDER = HelmRelease.CHART.resolve("monitoring");
    private static final Pattern METRIC = Pattern.compile("k8_highlander_[a-z0-9_]+");

    @Test
    void alertsAndDashboardKnowTheMetrics() throws Exception {
        Set<String> asked = new TreeSet<>();
        for (String file : List.of("alerts.yaml", "dashboard.json")) {
            Matcher each = METRIC.matcher(Files.readString(FOLDER.resolve(file)));
            while (each.find()) {
                asked.add(each.group());
            }
        }
        PrometheusRegistry registry = registry();
        assertThat(asked).isNotEmpty().allSatisfy(name -> assertThat(has(registry, name)).as(name).isTrue());
        assertThat(has(registry, "k8_highlander_anything")).isFalse();
    }

    /** Prometheus' own tool, where it is installed (Debian package prometheus). */
    @Test
    @Tag("integration")
    void alertsAreRaisedWhenTheyShould() throws Exception {
        ProcessResult.of(Tools.require("promtool").toString(), "test", "rules",
                "src/test/prometheus/alerts.yaml").successfulOutput();
    }

    @Test
    void panelsAreNumberedOnceAndDoNotCoverEachOther() throws Exception {
        JsonNode panels = new ObjectMapper().readTree(FOLDER.resolve("dashboard.json").toFile()).get("panels");
        Set<Integer> ids = new HashSet<>();
        Set<List<Integer>> cells = new HashSet<>();
        for (JsonNode panel : panels) {
            assertThat(ids.add(panel.get("id").asInt())).isTrue();
            JsonNode place = panel.get("gridPos");
            assertThat(place.get("x").asInt() + place.get("w").asInt()).isLessThanOrEqualTo(24);
            for (int x = place.get("x").asInt(); x < place.get("x").asInt() + place.get("w").asInt(); x++) {
                for (int y = place.get("y").asInt(); y < place.get("y").asInt() + place.get("h").asInt(); y++) {
                    assertThat(cells.add(List.of(x, y))).as(panel.get("title").asText() + " covers another").isTrue();
                }
            }
        }
    }

    @Test
    @Tag("long")
    void thePrometheusOperatorKnowsEveryField() {
        try (TestCluster cluster = TestCluster.start()) {
            // Helm wants the kinds to be there; what they look like is checked below.
            for (String kind : List.of("ServiceMonitor", "PrometheusRule")) {
                cluster.client().resource(HelmRelease.objects("""
                        apiVersion: apiextensions.k8s.io/v1
                        kind: CustomResourceDefinition
                        metadata: {name: %1$ss.monitoring.coreos.com}
                        spec:
                          group: monitoring.coreos.com
                          scope: Namespaced
                          names: {kind: %2$s, plural: %1$ss, singular: %1$s}
                          versions:
                            - name: v1
                              served: true
                              storage: true
                              schema:
                                openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
                        """.formatted(kind.toLowerCase(java.util.Locale.ROOT), kind)).getFirst()).create();
            }
            List<GenericKubernetesResource> objects = HelmRelease.install(cluster, "watched", "watched",
                    Map.of("monitoring.serviceMonitor.enabled", "true", "monitoring.prometheusRule.enabled", "true",
                            "monitoring.dashboard.enabled", "true", "console.tls.existingSecret", "mine"))
                    .manifest();

            assertKnown(objects, "ServiceMonitor", ServiceMonitor.class);
            assertKnown(objects, "PrometheusRule", PrometheusRule.class);
            assertThat(objects).anySatisfy(object -> assertThat(object.getMetadata().getLabels())
                    .containsEntry("grafana_dashboard", "1"));
        }
    }

    /** Reads it as the operator's type and writes it again: a field that the type does not know would be set apart. */
    private static void assertKnown(List<GenericKubernetesResource> objects, String kind, Class<?> type) {
        KubernetesSerialization json = new KubernetesSerialization();
        GenericKubernetesResource object = objects.stream().filter(each -> each.getKind().equals(kind)).findFirst()
                .orElseThrow();
        Object typed = json.convertValue(object, type);
        List<Object> apart = new ArrayList<>();
        collect(typed, apart);
        assertThat(apart).as(kind).isEmpty();
    }

    private static void collect(Object value, List<Object> apart) {
        if (value instanceof List<?> list) {
            list.forEach(each -> collect(each, apart));
        } else if (value != null && value.getClass().getName().startsWith("io.fabric8.")) {
            for (java.lang.reflect.Method method : value.getClass().getMethods()) {
                if (method.getName().startsWith("get") && method.getParameterCount() == 0) {
                    try {
                        Object part = method.invoke(value);
                        if (method.getName().equals("getAdditionalProperties")) {
                            apart.addAll(((Map<?, ?>) part).keySet());
                        } else if (part != null) {
                            collect(part, apart);
                        }
                    } catch (ReflectiveOperationException e) {
                        throw new LinkageError("cannot read what " + value.getClass() + " has", e);
                    }
                }
            }
        }
    }

    private static PrometheusRegistry registry() {
        HighlanderMetrics metrics = new HighlanderMetrics(true);
        metrics.raft(() -> 0, () -> 0);
        StateMetrics.register(metrics.registry(), (StatusSource) Proxy.newProxyInstance(
                MonitoringTest.class.getClassLoader(), new Class<?>[]{StatusSource.class}, (_, method, _) -> {
                    throw new AssertionError(method + " is asked by nobody: nothing is scraped");
                }));
        return metrics.registry();
    }

    /** A registry does not take a name twice. */
    private static boolean has(PrometheusRegistry registry, String name) {
        Gauge gauge = Gauge.builder().name(name.replaceFirst("_(total|bucket|sum|count)$", "")).help("?").build();
        try {
            registry.register(gauge);
            registry.unregister(gauge);
            return false;
        } catch (IllegalArgumentException | IllegalStateException e) {
            return true;
        }
    }
}
