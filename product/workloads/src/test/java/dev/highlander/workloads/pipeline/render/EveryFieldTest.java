package dev.highlander.workloads.pipeline.render;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.schema.Inline;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.controller.Workloads;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every field that a workload can have reaches the cluster, or is known to be the controller's own; and what is rendered depends on the wish
 * alone. A field that is added without an example here fails.
 */
class EveryFieldTest {
    private static final RenderIdentity ME = new RenderIdentity("c-1", "east", "team");
    private static final RenderIdentity ANOTHER = new RenderIdentity("c-2", "east", "team");

    /** An example of each field, other than its default. */
    private static final Map<String, String> EXAMPLES = new LinkedHashMap<>();

    static {
        EXAMPLES.put("image", "other:2");
        EXAMPLES.put("script", "{commands: [one, two], shell: /bin/bash}");
        EXAMPLES.put("command", "[run]");
        EXAMPLES.put("workingDir", "/srv");
        EXAMPLES.put("args", "[fast]");
        EXAMPLES.put("env", "{A: b}");
        EXAMPLES.put("envFrom", "[{configMapRef: {name: settings}}]");
        EXAMPLES.put("resources", "{cpuRequest: 10m, memoryRequest: 1Mi, cpuLimit: 20m, memoryLimit: 2Mi}");
        EXAMPLES.put("configMaps", "[settings]");
        EXAMPLES.put("secrets", "[login]");
        EXAMPLES.put("labels", "{team: a}");
        EXAMPLES.put("annotations", "{note: a}");
        EXAMPLES.put("nodeSelector", "{disk: ssd}");
        EXAMPLES.put("restartPolicy", "OnFailure");
        EXAMPLES.put("ports", "[{name: http, containerPort: 80, servicePort: 8080}]");
        EXAMPLES.put("sidecars", "[{name: side, image: side:1}]");
        EXAMPLES.put("terminationGracePeriod", "7s");
        EXAMPLES.put("securityContext", "{runAsUser: 7}");
        EXAMPLES.put("serviceAccountName", "robot");
        EXAMPLES.put("imagePullSecrets", "[{name: registry}]");
        EXAMPLES.put("tolerations", "[{key: gpu, operator: Exists}]");
        EXAMPLES.put("affinity",
                "{nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: "
                        + "[{key: zone, operator: Exists}]}]}}}");
        EXAMPLES.put("livenessProbe", "{exec: {command: [alive]}}");
        EXAMPLES.put("readinessProbe", "{httpGet: {port: 80}}");
        EXAMPLES.put("startupProbe", "{tcpSocket: {port: 80}}");
        EXAMPLES.put("lifecycle", "{preStop: {sleep: {seconds: 1}}}");
        EXAMPLES.put("suspend", "true");
        EXAMPLES.put("schedule", "'5 * * * *'");
        EXAMPLES.put("timeZone", "Europe/Berlin");
        EXAMPLES.put("concurrencyPolicy", "Allow");
        EXAMPLES.put("replicas", "3");
        EXAMPLES.put("healthCheckPath", "/health");
        EXAMPLES.put("healthCheckPort", "81");
        EXAMPLES.put("readinessTimeout", "7m");
        EXAMPLES.put("updateStrategy", "RollingUpdate");
        EXAMPLES.put("serviceName", "other");
        EXAMPLES.put("persistentVolumes", "[{name: data, mountPath: /data, storageClassName: fast, size: 1Gi}]");
        EXAMPLES.put("template", "{spec: {priorityClassName: high}}");
        EXAMPLES.put("guard", "{}");
        EXAMPLES.put("startingDeadlineSeconds", "60");
        EXAMPLES.put("activeDeadlineSeconds", "600");
        EXAMPLES.put("backoffLimit", "2");
        EXAMPLES.put("successfulJobsHistoryLimit", "5");
        EXAMPLES.put("failedJobsHistoryLimit", "4");
        EXAMPLES.put("restartOnChange", "true");
        EXAMPLES.put("catchUpPolicy", "All");
        EXAMPLES.put("concurrencyGroup", "database");
        EXAMPLES.put("jitter", "30s");
        EXAMPLES.put("retryDelay", "5m");
        EXAMPLES.put("parameters", "{REGION: eu}");
        EXAMPLES.put("notifyOnOutput", "true");
        EXAMPLES.put("maxRestarts", "7");
        EXAMPLES.put("nodeLossPolicy", "replace");
    }

    /** What another field needs to mean anything, and which of them a field can't stand beside. */
    private static final Map<String, String> BESIDE = Map.of("healthCheckPort",
            ", healthCheckPath: /health, ports: [{name: a, containerPort: 1}]",
            "readinessTimeout", ", healthCheckPath: /health, ports: [{name: a, containerPort: 1}]",
            "healthCheckPath", ", ports: [{name: a, containerPort: 1}]", "args", ", command: [run]", "guard",
            ", command: [run]");

    /** These the controller itself follows; they restart nothing. A process that is suspended has no pod at all. */
    private static final Set<String> FOLLOWED = Set.of("maxRestarts", "nodeLossPolicy", "restartOnChange",
            "notifyOnOutput", "process suspend");
    /** Pods of services and sets are always started again. */
    private static final Set<String> WITHOUT_EFFECT = Set.of("service restartPolicy", "persistent restartPolicy");

    @ParameterizedTest
    @EnumSource
    void everySpecFieldChangesTheRenderedObjects(WorkloadKind kind) {
        assertThat(EXAMPLES.keySet()).as("examples").containsAll(fields(WorkloadSpec.type(kind)));
        for (String field : fields(WorkloadSpec.type(kind))) {
            String beside = BESIDE.getOrDefault(field, "");
            String plain = text(kind, field) + beside;
            List<String> without = render(kind, plain + (field.equals("image") ? ", image: x" : ""), ME);
            List<String> with = render(kind, plain + ", " + field + ": " + example(kind, field), ME);
            boolean same = FOLLOWED.contains(field) || FOLLOWED.contains(kind + " " + field)
                    || WITHOUT_EFFECT.contains(kind + " " + field);
            assertThat(with.equals(without)).as(kind + " " + field).isEqualTo(same);
        }
    }

    @Property(seed = "1", tries = 100)
    void renderedObjectsDependOnlyOnTheSpecAndHaveDistinctNames(@ForAll WorkloadKind kind,
            @ForAll("wishes") Set<String> chosen) {
        Set<String> own = fields(WorkloadSpec.type(kind));
        List<String> fields = chosen.stream().filter(own::contains).toList();
        String there = entry(kind, fields);
        String back = entry(kind, fields.reversed());
        assertThat(render(kind, there, ME)).isEqualTo(render(kind, back, ANOTHER)).doesNotHaveDuplicates();
        List<Rendered> objects = Renderer.desired(workload(kind, there), ME);
        assertThat(objects).allSatisfy(rendered -> {
            MarkedObject marked = new MarkedObject(rendered.object());
            assertThat(marked.belongsTo("team", workload(kind, there).key())).isTrue();
            assertThat(marked.isOf("another")).isFalse();
            assertThat(marked.epoch()).as("whatever the wish says, epochs are the owner's").isZero();
        });
    }

    @Provide
    Arbitrary<Set<String>> wishes() {
        return Arbitraries.of(EXAMPLES.keySet()).set().ofMinSize(1).ofMaxSize(12);
    }

    /** What a process is not given, a run of a cron job is. */
    private static String example(WorkloadKind kind, String field) {
        return field.equals("restartPolicy") && kind == WorkloadKind.CRON_JOB
                ? "Never"
                : Objects.requireNonNull(EXAMPLES.get(field), field);
    }

    private static String entry(WorkloadKind kind, List<String> fields) {
        // A script and a command exclude each other.
        boolean script = fields.contains("script");
        return text(kind, "") + fields.stream().filter(field -> !Set.of("image", "schedule").contains(field))
                .filter(field -> !(script && Set.of("command", "args").contains(field)))
                .filter(field -> !(field.equals("args") && !fields.contains("command")))
                .filter(field -> !(field.equals("concurrencyGroup") && fields.contains("concurrencyPolicy")))
                .filter(field -> !field.startsWith("healthCheck"))
                .filter(field -> !field.equals("guard") || ((script || fields.contains("command"))
                        && !fields.contains("replicas") && !fields.contains("concurrencyPolicy")))
                .map(field -> ", " + field + ": " + example(kind, field)).collect(Collectors.joining());
    }

    /** The least that a kind needs, but for the field that is tried. */
    private static String text(WorkloadKind kind, String tried) {
        return "name: w" + (tried.equals("image") ? "" : ", image: x")
                + (kind == WorkloadKind.CRON_JOB && !tried.equals("schedule") ? ", schedule: '0 0 * * *'" : "");
    }

    private static List<String> render(WorkloadKind kind, String entry, RenderIdentity identity) {
        String whole = kind == WorkloadKind.CRON_JOB && !entry.contains("schedule")
                ? entry + ", schedule: '0 0 * * *'"
                : entry;
        return Renderer.desired(workload(kind, whole), identity).stream().map(Rendered::fingerprint).toList();
    }

    private static Workload workload(WorkloadKind kind, String entry) {
        return Workloads.of(kind, "{" + entry + "}");
    }

    /** The names of a record's fields, with those of the template that all kinds share. */
    private static Set<String> fields(Class<?> type) {
        Set<String> names = new TreeSet<>();
        for (RecordComponent component : type.getRecordComponents()) {
            if (component.isAnnotationPresent(Inline.class)) {
                names.addAll(fields(component.getType()));
            } else {
                names.add(component.getName());
            }
        }
        // HostWorkloadsTest has the fields that cannot stand beside an image.
        names.removeAll(Set.of("user", "envFile", "failover", "server", "startAtBoot", "stopAsGroup", "stdin"));
        // These decide when a pod is replaced. PodPlannerTest and TurnRulesTest have them.
        names.removeAll(Set.of("restartDelay", "maxUnavailable"));
        return names;
    }
}
