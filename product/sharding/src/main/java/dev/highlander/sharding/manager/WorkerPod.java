package dev.highlander.sharding.manager;

import dev.highlander.resources.schema.RecordWriter;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Migration;
import dev.highlander.resources.shard.ShardConfigSpec.Workers;
import dev.highlander.resources.shard.ShardNames;
import io.fabric8.kubernetes.api.model.CapabilitiesBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirementBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.SeccompProfileBuilder;
import io.fabric8.kubernetes.api.model.SecurityContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The pod template of a config's workers: the config's short fields, merged over its {@code workers.template}. Pure. */
final class WorkerPod {
    /** A hash of the fields that workers read only at their start. */
    static final String STARTED_WITH = "shard.io/started-with";
    /** The migration settings that workers read. They are not in that hash, because a new hash would restart the workers of 0.5.0. */
    static final String MIGRATION = "shard.io/migration";

    private static final String WORKER = "worker";
    /** Longer than a worker waits for successors. A task that starts at the end of that wait needs its timeout on top. */
    private static final long GRACE_SECONDS = 60;
    private static final String ZONE = "topology.kubernetes.io/zone";
    /** The UID that Highlander's image runs as. */
    private static final long USER = 65532;

    private WorkerPod() {}

    /** The template, with no security settings but the config's own. */
    static PodTemplateSpec of(String name, ShardConfigSpec spec, ManagerSettings settings) {
        Optional<PodTemplateSpec> given = spec.workers().flatMap(Workers::template);
        PodSpec pod = given.map(PodTemplateSpec::getSpec).map(own -> new PodSpecBuilder(own).build())
                .orElseGet(PodSpec::new);
        if (pod.getContainers().isEmpty()) {
            pod.getContainers().add(new ContainerBuilder().withName(WORKER).build());
        }
        configure(worker(pod), name, spec, settings);
        WorkerProbes.add(pod, worker(pod), spec, settings);
        pod.setServiceAccountName(spec.workers().flatMap(Workers::serviceAccountName).orElse(name));
        pod.setTerminationGracePeriodSeconds(
                Objects.requireNonNullElse(pod.getTerminationGracePeriodSeconds(), GRACE_SECONDS
                        + spec.processor().map(processing -> processing.timeout().toSeconds()).orElse(0L)));
        ObjectMetaBuilder metadata = new ObjectMetaBuilder();
        given.map(PodTemplateSpec::getMetadata)
                .ifPresent(own -> metadata.withLabels(own.getLabels()).withAnnotations(own.getAnnotations()));
        metadata.addToLabels(ShardNames.CONFIG, name).addToAnnotations(STARTED_WITH, startedWith(spec));
        Migration migration = spec.migration().orElse(Migration.DEFAULT);
        metadata.addToAnnotations(MIGRATION,
                "timeout=" + migration.timeout() + ",statePreserving=" + migration.statePreserving());
        return new PodTemplateSpec(metadata.build(), spec.zones().isEmpty() ? pod : spread(pod, name, spec.zones()));
    }

    /** Whether the config leaves the image to the manager. */
    static boolean hasDefaultImage(ShardConfigSpec spec) {
        return ownImage(spec).isEmpty();
    }

    /**
     * The same template with what the Pod Security level "restricted" requires, wherever it has no setting of its own.
     *
     * @param defaultImage whether the worker's user is known; another image keeps its own
     */
    static PodTemplateSpec restricted(PodTemplateSpec template, boolean defaultImage) {
        PodTemplateSpec copy = new PodTemplateSpecBuilder(template).build();
        PodSpec pod = copy.getSpec();
        PodSecurityContext common = Objects.requireNonNullElseGet(pod.getSecurityContext(), PodSecurityContext::new);
        common.setSeccompProfile(Objects.requireNonNullElse(common.getSeccompProfile(),
                new SeccompProfileBuilder().withType("RuntimeDefault").build()));
        pod.setSecurityContext(common);
        Container worker = worker(pod);
        Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream()).forEach(container -> {
            SecurityContext own = Objects.requireNonNullElseGet(container.getSecurityContext(), SecurityContext::new);
            own.setAllowPrivilegeEscalation(Objects.requireNonNullElse(own.getAllowPrivilegeEscalation(), false));
            own.setCapabilities(
                    Objects.requireNonNullElse(own.getCapabilities(),
                            new CapabilitiesBuilder().withDrop("ALL").build()));
            if (own.getRunAsNonRoot() == null && common.getRunAsNonRoot() == null) {
                own.setRunAsNonRoot(true);
            }
            if (defaultImage && container.getName().equals(worker.getName()) && own.getRunAsUser() == null
                    && common.getRunAsUser() == null) {
                own.setRunAsUser(USER);
            }
            container.setSecurityContext(own);
        });
        return copy;
    }

    /** The container named {@code worker}, else the first. */
    static Container worker(PodSpec pod) {
        return pod.getContainers().stream().filter(container -> WORKER.equals(container.getName())).findFirst()
                .orElseGet(pod.getContainers()::getFirst);
    }

    private static void configure(Container worker, String name, ShardConfigSpec spec, ManagerSettings settings) {
        worker.setImage(ownImage(spec).orElse(settings.image()));
        List<String> command = new ArrayList<>(
                Stream.of(spec.workers().map(Workers::command).orElse(List.of()), worker.getCommand())
                        .filter(words -> !words.isEmpty()).findFirst().orElse(settings.command()));
        command.addAll(List.of("--config", name));
        worker.setCommand(command);

        List<EnvVar> variables = List.of(field("POD_NAME", "metadata.name"), field("POD_UID", "metadata.uid"),
                field("POD_NAMESPACE", "metadata.namespace"), field("NODE_NAME", "spec.nodeName"));
        worker.getEnv().removeIf(own -> variables.stream().anyMatch(ours -> ours.getName().equals(own.getName())));
        worker.getEnv().addAll(0, variables);

        ResourceRequirements resources = Objects.requireNonNullElseGet(worker.getResources(),
                ResourceRequirements::new);
        spec.resources().ifPresent(size -> {
            size.requests()
                    .forEach((resource, amount) -> resources.getRequests().put(resource, Quantity.parse(amount)));
            size.limits().forEach((resource, amount) -> resources.getLimits().put(resource, Quantity.parse(amount)));
        });
        worker.setResources(resources);
    }

    private static Optional<String> ownImage(ShardConfigSpec spec) {
        return spec.workers().flatMap(Workers::image)
                .or(() -> spec.workers().flatMap(Workers::template).map(PodTemplateSpec::getSpec)
                        .filter(pod -> !pod.getContainers().isEmpty()).map(pod -> worker(pod).getImage()));
    }

    /** Node selector terms are alternatives, so each of the template's own must name the zones. */
    private static PodSpec spread(PodSpec pod, String name, List<String> zones) {
        PodSpec spread = new PodSpecBuilder(pod).editOrNewAffinity().editOrNewNodeAffinity()
                .editOrNewRequiredDuringSchedulingIgnoredDuringExecution()
                .endRequiredDuringSchedulingIgnoredDuringExecution().endNodeAffinity().endAffinity()
                .addNewTopologySpreadConstraint().withMaxSkew(1).withTopologyKey(ZONE)
                .withWhenUnsatisfiable("ScheduleAnyway").withNewLabelSelector()
                .withMatchLabels(Map.of(ShardNames.CONFIG, name)).endLabelSelector().endTopologySpreadConstraint()
                .build();
        List<NodeSelectorTerm> terms = spread.getAffinity().getNodeAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution().getNodeSelectorTerms();
        if (terms.isEmpty()) {
            terms.add(new NodeSelectorTerm());
        }
        terms.forEach(term -> term.getMatchExpressions()
                .add(new NodeSelectorRequirementBuilder().withKey(ZONE).withOperator("In").withValues(zones).build()));
        return spread;
    }

    private static String startedWith(ShardConfigSpec spec) {
        StringBuilder text = new StringBuilder(spec.healthCheckInterval().toString()).append(' ').append(spec.keyBy());
        spec.sharded().forEach(selection -> text.append(RecordWriter.write(selection)));
        spec.processor().ifPresent(processing -> text.append(RecordWriter.write(processing)));
        spec.workers().filter(workers -> workers.template().isPresent())
                .ifPresent(workers -> text.append(RecordWriter.write(workers)));
        return Integer.toHexString(text.toString().hashCode());
    }

    private static EnvVar field(String name, String path) {
        return new EnvVarBuilder().withName(name).withNewValueFrom().withNewFieldRef().withFieldPath(path).endFieldRef()
                .endValueFrom().build();
    }
}
