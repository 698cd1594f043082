package dev.highlander.bench.workloads;

import dev.highlander.resources.Workload;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.InvalidConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/** The pods of a run, bare or as workloads. A quarter each are plain, have node affinity, are spread over nodes in groups of ten, and have volumes. */
final class VariedPods {
    static final String NAMESPACE = "bench";

    /** A config file holds at most 1 MiB. */
    private static final int WORKLOADS_OF_A_FILE = 1000;
    private static final String AFFINITY = """
            "affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[\
            {"matchExpressions":[{"key":"kubernetes.io/arch","operator":"In","values":["amd64","arm64"]}]}]}}},""";
    private static final String VOLUMES = """
            "volumes":[{"name":"scratch","emptyDir":{}},{"name":"settings","configMap":{"name":"settings","optional":true}}],""";
    private static final String MOUNTS = """
            "volumeMounts":[{"name":"scratch","mountPath":"/scratch"},{"name":"settings","mountPath":"/settings"}],""";

    private VariedPods() {}

    /** The JSON of a bare pod. */
    static String pod(int number) {
        return "{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\"p-" + number + "\"," + labels(number)
                + "},\"spec\":" + spec(number) + "}";
    }

    /**
     * Process workloads that have the same pods as their templates.
     *
     * @param more further fields of a workload, in YAML's flow style, each followed by a comma
     */
    static List<Workload> workloads(int count, IntFunction<String> more) {
        List<Workload> all = new ArrayList<>();
        for (int from = 0; from < count; from += WORKLOADS_OF_A_FILE) {
            all.addAll(read(from, Math.min(count, from + WORKLOADS_OF_A_FILE), more));
        }
        return all;
    }

    private static List<Workload> read(int from, int to, IntFunction<String> more) {
        StringBuilder text = new StringBuilder("workloads:\n  processes:\n");
        for (int i = from; i < to; i++) {
            text.append("    - {name: w-").append(i).append(", namespace: " + NAMESPACE + ", ").append(more.apply(i))
                    .append("template: {\"metadata\":{").append(labels(i)).append("},\"spec\":").append(spec(i))
                    .append("}}\n");
        }
        try {
            return ConfigReader.read("bench.yaml", text.toString(),
                    new ConfigSources(Optional.empty(), Map.of(), Map.of(), "bench")).config().workloads();
        } catch (InvalidConfigException e) {
            throw new IllegalStateException("the benchmark's workloads are invalid", e);
        }
    }

    private static String labels(int number) {
        return "\"labels\":{\"group\":\"" + group(number) + "\"}";
    }

    private static String spec(int number) {
        String extra = switch (number % 4) {
            case 1 -> AFFINITY;
            case 2 -> """
                    "topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"kubernetes.io/hostname",\
                    "whenUnsatisfiable":"ScheduleAnyway","labelSelector":{"matchLabels":{"group":"%s"}}}],"""
                    .formatted(group(number));
            case 3 -> VOLUMES;
            default -> "";
        };
        return "{" + extra + "\"containers\":[{" + (number % 4 == 3 ? MOUNTS : "") + """
                "name":"main","image":"busybox","command":["run"],\
                "resources":{"requests":{"cpu":"10m","memory":"16Mi"}}}]}""";
    }

    private static String group(int number) {
        return "g" + number / 40 + "-" + number % 4;
    }
}
