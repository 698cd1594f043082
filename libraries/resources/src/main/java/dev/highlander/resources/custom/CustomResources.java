package dev.highlander.resources.custom;

import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.shard.ShardNames;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The names, Java types and CRDs of Highlander's custom resources. */
public final class CustomResources {
    /** The API group of the workload resources. */
    public static final String GROUP = "highlander.plexobject.io";
    /** The API version of the custom resources. */
    public static final String VERSION = "v1";
    /** The annotation of a CRD that names the release which generated it, such as {@code 1.2.0}. */
    public static final String RELEASE_ANNOTATION = GROUP + "/release";

    private CustomResources() {}

    /** Returns all CRDs, equivalent to the files in {@code deploy/crds}. */
    public static List<GenericKubernetesResource> definitions() {
        return Stream.of(GROUP, ShardNames.GROUP).flatMap(group -> definitions(group).stream()).toList();
    }

    /**
     * Returns the CRDs of one API group.
     *
     * @param group {@link #GROUP} or {@link ShardNames#GROUP}
     */
    public static List<GenericKubernetesResource> definitions(String group) {
        return files(group).values().stream().map(definition -> definition.get().resource()).toList();
    }

    /** Returns the class by which a client reads and writes the resources of a kind. */
    public static Class<? extends WorkloadResource> type(WorkloadKind kind) {
        return switch (kind) {
            case PROCESS -> WorkloadProcess.class;
            case CRON_JOB -> WorkloadCronJob.class;
            case SERVICE -> WorkloadService.class;
            case PERSISTENT -> WorkloadPersistent.class;
        };
    }

    /**
     * Returns the files in {@code deploy/crds} with the definitions of a group, and what makes the definition in each.
     */
    static Map<String, Supplier<DefinitionWriter>> files(String group) {
        Map<String, Supplier<DefinitionWriter>> files = new LinkedHashMap<>();
        switch (group) {
            case GROUP -> {
                for (WorkloadKind kind : WorkloadKind.values()) {
                    files.put(kind.plural() + ".yaml", () -> WorkloadDefinitions.of(kind));
                }
                files.put("workloadrecords.yaml", WorkloadDefinitions::records);
            }
            case ShardNames.GROUP -> {
                files.put("shardconfigs.yaml", ShardDefinitions::config);
                files.put("shardinstances.yaml", ShardDefinitions::instance);
            }
            default -> throw new IllegalArgumentException("`" + group + "` is not one of Highlander's API groups");
        }
        return files;
    }
}
