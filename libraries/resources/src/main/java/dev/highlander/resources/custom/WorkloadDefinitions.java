package dev.highlander.resources.custom;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.custom.DefinitionWriter.Shown;
import dev.highlander.resources.schema.JsonSchema;
import java.util.List;

/** Generates the CRD of each kind of workload from the Java record of its spec. */
final class WorkloadDefinitions {
    private WorkloadDefinitions() {}

    /** Returns the CRD of a kind of workload. */
    static DefinitionWriter of(WorkloadKind kind) {
        ObjectNode spec = JsonSchema.of(WorkloadSpec.type(kind));
        narrow(kind, spec);
        if (kind == WorkloadKind.PROCESS || kind == WorkloadKind.CRON_JOB) {
            // A host program has one of these in place of an image.
            for (String field : List.of("command", "script")) {
                spec.withArray("anyOf").addObject().putArray("required").add(field);
            }
        }
        // What is made for a workload carries its name, and may not carry every name that a custom resource may.
        ObjectNode schema = DefinitionWriter.schema(description(kind),
                DefinitionWriter.metadata(kind.longestName(), kind.nameFormat().pattern().orElseThrow()), spec,
                JsonSchema.of(WorkloadStatus.class));
        // kstatus takes a resource without an observed generation for ready.
        schema.withObject("/properties/status/default").put("observedGeneration", 0);
        DefinitionWriter definition = new DefinitionWriter(CustomResources.GROUP, kind.resourceKind(), kind.plural(),
                kind.shortName(), new String[]{"all", "highlander"}, schema);
        if (kind == WorkloadKind.SERVICE || kind == WorkloadKind.PERSISTENT) {
            definition.scaled(".spec.replicas", ".status.replicas", ".status.selector");
        }
        columns(kind, definition);
        return definition;
    }

    /** The definition of {@link WorkloadRecord}. It is in no category, so that {@code kubectl delete all} leaves records alone. */
    static DefinitionWriter records() {
        ObjectNode object = JsonNodeFactory.instance.objectNode().put("type", "object");
        ObjectNode schema = object.deepCopy().put("description",
                "The controller's record of a workload's runs and exits, which outlives its pods.");
        ObjectNode properties = schema.putObject("properties");
        properties.putObject("apiVersion").put("type", "string");
        properties.putObject("kind").put("type", "string");
        properties.set("metadata", object);
        properties.set("spec", JsonSchema.of(RunHistory.class));
        return new DefinitionWriter(CustomResources.GROUP, "WorkloadRecord", "workloadrecords", "wlrec", new String[0],
                schema);
    }

    /** Restricts a cron job's {@code restartPolicy} to the values that a Job allows. */
    private static void narrow(WorkloadKind kind, ObjectNode spec) {
        if (kind == WorkloadKind.CRON_JOB) {
            spec.withObject("/properties/restartPolicy").putArray("enum").add(RestartPolicy.OnFailure.name())
                    .add(RestartPolicy.Never.name());
        }
    }

    private static String description(WorkloadKind kind) {
        return switch (kind) {
            case PROCESS -> "One process that runs once in the cluster.";
            case CRON_JOB -> "A job that runs on a cron schedule.";
            case SERVICE -> "A service with a stable address and one or more replicas.";
            case PERSISTENT -> "A service whose replicas have stable names and their own volumes.";
        };
    }

    private static void columns(WorkloadKind kind, DefinitionWriter to) {
        to.column("Active", "boolean", ".status.active", Shown.EVERYWHERE, "Whether the workload is running.")
                .column("Healthy", "boolean", ".status.healthy", Shown.EVERYWHERE,
                        "Whether it is in its desired state and ready.")
                .column("Age", "date", ".metadata.creationTimestamp", Shown.EVERYWHERE,
                        "When it was created.")
                .column("Phase", "string", ".status.phase", Shown.WIDE, "The workload's phase.");
        switch (kind) {
            case PROCESS -> to.column("Pod", "string", ".status.podName", Shown.WIDE, "Its pod.")
                    .column("Restarts", "integer", ".status.restarts", Shown.WIDE,
                            "The number of restarts.");
            case CRON_JOB -> to.column("Schedule", "string", ".spec.schedule", Shown.EVERYWHERE, "The cron schedule.")
                    .column("Suspend", "boolean", ".spec.suspend", Shown.EVERYWHERE, "Whether it is suspended.")
                    .column("Result", "string", ".status.lastResult", Shown.EVERYWHERE, "The result of the last run.")
                    // kubectl prints a future date as <invalid>.
                    .column("Next", "string", ".status.nextScheduleTime", Shown.EVERYWHERE, "When the next run starts.")
                    .column("Last", "date", ".status.lastScheduleTime", Shown.WIDE, "When the last run started.");
            case SERVICE, PERSISTENT ->
                to.column("Replicas", "integer", ".spec.replicas", Shown.WIDE, "The desired number of pods.")
                        .column("Ready", "integer", ".status.readyReplicas", Shown.WIDE, "The number of ready pods.");
        }
        to.column("Image", "string", ".spec.image", Shown.WIDE, "The image of the main container.")
                .column("Error", "string", ".status.lastError", Shown.WIDE, "The last error.")
                .column("Reason", "string", ".status.conditions[?(@.type==\"Healthy\")].reason", Shown.WIDE,
                        "Why it is healthy or not.")
                .column("Holder", "string", ".status.guard.holder", Shown.WIDE,
                        "The pod that holds the lease of its guard.");
    }
}
