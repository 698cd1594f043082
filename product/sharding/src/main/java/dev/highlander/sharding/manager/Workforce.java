package dev.highlander.sharding.manager;

import dev.highlander.resources.schema.RecordWriter;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Workers;
import dev.highlander.resources.shard.ShardNames;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The workers of a config as a StatefulSet: shard and pod have one name, so a worker that is started again goes on where it was, and a
 * rolling update takes one after the other. Pure.
 */
final class Workforce {
    /** Longer than a worker's patience when it is to end. */
    private static final long GRACE_SECONDS = 60;
    private static final String ZONE = "topology.kubernetes.io/zone";
    /** The part of the config by which its workers were started. */
    private static final String STARTED_WITH = "shard.io/started-with";

    private Workforce() {}

    /** The place of a worker in its StatefulSet; -1 for one that is not of it. */
    static int ordinal(String config, String shard) {
        String number = shard.startsWith(config + "-") ? shard.substring(config.length() + 1) : "";
        return number.matches("[0-9]{1,4}") ? Integer.parseInt(number) : -1;
    }

    /** The StatefulSet with so many workers. */
    static StatefulSet of(ShardConfig config, ShardConfigSpec spec, int replicas, ManagerSettings settings) {
        String name = config.getMetadata().getName();
        Map<String, String> labels = Map.of(ShardNames.CONFIG, name);
        ObjectMeta metadata = new ObjectMetaBuilder().withName(name).withNamespace(config.getMetadata().getNamespace())
                .withLabels(labels)
                .withOwnerReferences(new OwnerReferenceBuilder().withApiVersion(config.getApiVersion())
                        .withKind(config.getKind()).withName(name).withUid(config.getMetadata().getUid())
                        .withController(true).withBlockOwnerDeletion(true).build())
                .build();
        PodSpecBuilder pod = new PodSpecBuilder().withTerminationGracePeriodSeconds(GRACE_SECONDS)
                .withServiceAccountName(serviceAccount(name, spec))
                .withContainers(new ContainerBuilder().withName("worker")
                        .withImage(spec.workers().flatMap(Workers::image).orElse(settings.image()))
                        .withCommand(command(name, spec, settings))
                        .withEnv(field("POD_NAME", "metadata.name"), field("POD_UID", "metadata.uid"),
                                field("POD_NAMESPACE", "metadata.namespace"), field("NODE_NAME", "spec.nodeName"))
                        .withResources(size(spec)).build());
        if (!spec.zones().isEmpty()) {
            pod.withNewAffinity().withNewNodeAffinity().withNewRequiredDuringSchedulingIgnoredDuringExecution()
                    .addNewNodeSelectorTerm().addNewMatchExpression().withKey(ZONE).withOperator("In")
                    .withValues(spec.zones()).endMatchExpression().endNodeSelectorTerm()
                    .endRequiredDuringSchedulingIgnoredDuringExecution().endNodeAffinity().endAffinity();
            pod.addNewTopologySpreadConstraint().withMaxSkew(1).withTopologyKey(ZONE)
                    .withWhenUnsatisfiable("ScheduleAnyway").withNewLabelSelector().withMatchLabels(labels)
                    .endLabelSelector().endTopologySpreadConstraint();
        }
        return new StatefulSetBuilder().withMetadata(metadata).withNewSpec().withReplicas(replicas)
                .withServiceName(name).withPodManagementPolicy("Parallel").withNewSelector().withMatchLabels(labels)
                .endSelector().withNewTemplate().withNewMetadata().withLabels(labels)
                .withAnnotations(Map.of(STARTED_WITH, startedWith(spec))).endMetadata().withSpec(pod.build())
                .endTemplate().endSpec().build();
    }

    /** The service account of a config's workers. */
    static String serviceAccount(String config, ShardConfigSpec spec) {
        return spec.workers().flatMap(Workers::serviceAccountName).orElse(config);
    }

    private static List<String> command(String name, ShardConfigSpec spec, ManagerSettings settings) {
        List<String> own = spec.workers().map(Workers::command).orElse(List.of());
        List<String> command = new ArrayList<>(own.isEmpty() ? settings.command() : own);
        command.addAll(List.of("--config", name));
        return command;
    }

    /** Workers read these fields once, so they are started anew when one changes. */
    private static String startedWith(ShardConfigSpec spec) {
        StringBuilder text = new StringBuilder(spec.healthCheckInterval().toString()).append(' ').append(spec.keyBy());
        spec.sharded().forEach(selection -> text.append(RecordWriter.write(selection)));
        spec.processor().ifPresent(processing -> text.append(RecordWriter.write(processing)));
        return Integer.toHexString(text.toString().hashCode());
    }

    private static EnvVar field(String name, String path) {
        return new EnvVarBuilder().withName(name).withNewValueFrom().withNewFieldRef().withFieldPath(path).endFieldRef()
                .endValueFrom().build();
    }

    private static ResourceRequirements size(ShardConfigSpec spec) {
        return spec.resources().map(size -> new ResourceRequirementsBuilder().withRequests(amounts(size.requests()))
                .withLimits(amounts(size.limits())).build()).orElse(new ResourceRequirements());
    }

    private static Map<String, Quantity> amounts(Map<String, String> texts) {
        return texts.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, amount -> Quantity.parse(amount.getValue())));
    }

    /** Whether what is there is not yet what is wanted, beside defaults that the API server has filled in. */
    static boolean differs(StatefulSet present, StatefulSet wanted) {
        return !present.getSpec().getReplicas().equals(wanted.getSpec().getReplicas())
                || !fingerprint(present).equals(fingerprint(wanted));
    }

    private static String fingerprint(StatefulSet set) {
        var template = set.getSpec().getTemplate();
        var worker = template.getSpec().getContainers().getFirst();
        var resources = worker.getResources();
        return template.getMetadata().getAnnotations() + " " + worker.getImage() + " " + worker.getCommand() + " "
                + template.getSpec().getServiceAccountName() + " " + resources.getRequests() + resources.getLimits()
                + " "
                + template.getSpec().getAffinity();
    }
}
