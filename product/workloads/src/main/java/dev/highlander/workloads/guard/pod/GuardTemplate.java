package dev.highlander.workloads.guard.pod;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.internal.pod.GuardedContainer.Role;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import io.fabric8.kubernetes.api.model.VolumeProjectionBuilder;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Turns a pod template into a guarded one, for declared workloads and injected objects alike. */
public final class GuardTemplate {
    private static final String SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";
    private static final String TOOLS = "highlander-tools";
    private static final String GRANT = "highlander-grant";
    private static final String STATUS = "highlander-status";
    private static final String CREDENTIALS = "highlander-credentials";
    private static final String POD_CREDENTIALS = "highlander-pod-credentials";
    private static final String STORE = "highlander-store";
    private static final String PROGRAM = "highlander-guard";
    /** The shortest that Kubernetes allows, so that the kubelet replaces the token soon after a change of the signing key. */
    private static final long POD_TOKEN_SECONDS = 600;
    private static final long DEFAULT_GRACE_SECONDS = 30;

    /** The volumes in memory that are added. */
    private static final List<String> MEMORY_VOLUMES = List.of(TOOLS, GRANT, STATUS);

    private final PodSpec pod;
    private final Container main;
    private final GuardSettings settings;
    private final ResourceRequirements resources;

    private GuardTemplate(PodSpec pod, Container main, GuardSettings settings, Optional<ResourceAmounts> amounts) {
        this.pod = pod;
        this.main = main;
        this.settings = settings;
        ResourceRequirements byDefault = AgentResources.byDefault(pod, settings.store().isPresent());
        this.resources = amounts.isPresent() ? AgentResources.with(byDefault, amounts.get()) : byDefault;
    }

    /**
     * Guards the main container, and every other one that has a command and is not passive. Changes the template in place.
     *
     * @param main has a command
     * @param peers the labels of the pods that share the lease, which should run on other nodes if there are standbys
     * @return a warning for each container that stays unguarded, and for each field that the guard does not support
     */
    public static List<String> applyTo(PodTemplateSpec template, Container main, GuardSettings settings,
            GuardShape shape, Set<String> passive, Map<String, String> peers, Optional<ResourceAmounts> resources) {
        PodSpec pod = template.getSpec();
        Set<String> allPassive = annotate(template, passive);
        UnsupportedFields unsupported = new UnsupportedFields(pod);
        new GuardTemplate(pod, main, settings, resources).guard(shape, allPassive);
        if (shape.standbys() > 0 && !peers.isEmpty()) {
            preferOtherNodes(pod, peers);
        }
        List<String> warnings = new ArrayList<>();
        PodContainers containers = PodContainers.of(template.getMetadata(), pod);
        for (String name : containers.unguarded()) {
            String warning = "container " + name
                    + " is not guarded, because its entry point is unknown, and may run twice; give it a command";
            if (containers.unguardedWriters().contains(name)) {
                warning += ". As it can write a volume, the pod of a lost node is left to Kubernetes";
            }
            warnings.add(warning);
        }
        return concat(warnings, unsupported.warnings(pod));
    }

    private static void preferOtherNodes(PodSpec pod, Map<String, String> peers) {
        PodAffinityTerm sameNode = new PodAffinityTermBuilder()
                .withTopologyKey("kubernetes.io/hostname")
                .withNewLabelSelector().withMatchLabels(peers).endLabelSelector()
                .build();
        pod.setAffinity(new AffinityBuilder(pod.getAffinity())
                .editOrNewPodAntiAffinity()
                .addToPreferredDuringSchedulingIgnoredDuringExecution(new WeightedPodAffinityTerm(sameNode, 100))
                .endPodAntiAffinity()
                .build());
    }

    /** Lets the agent of a guarded pod have the kubelet stop the main container, so that the pod can hand over and stay. */
    private static void allowHandOver(PodSpec pod, Container main) {
        setVariable(pod, Variable.GUARD_HAND_OVER_MILLIS, Long.toString(GatedProbes.allowHandOver(main).toMillis()));
    }

    /** Sets a variable of a guarded pod's agent. */
    public static void setVariable(PodSpec pod, Variable variable, String value) {
        for (Container container : pod.getInitContainers()) {
            if (PodContainers.AGENT.equals(container.getName())) {
                List<EnvVar> others = without(container.getEnv(), env -> variable.name().equals(env.getName()));
                container.setEnv(concat(others, List.of(value(variable, value))));
            }
        }
    }

    /** For a guarded pod whose own account may request the agent's tokens, and whose agent has no token Secret. */
    public static void removeTokenSecret(PodSpec pod) {
        pod.setVolumes(without(pod.getVolumes(), volume -> CREDENTIALS.equals(volume.getName())));
        for (Container container : pod.getInitContainers()) {
            container.setVolumeMounts(
                    without(container.getVolumeMounts(), mount -> CREDENTIALS.equals(mount.getName())));
        }
    }

    /** Adds the guard's volumes to those that the present annotations declare safe to evict. */
    public static Map<String, String> autoscalerAnnotations(Map<String, String> present) {
        Set<String> volumes = new LinkedHashSet<>();
        for (String name : present.getOrDefault(SAFE_TO_EVICT, "").split(",", -1)) {
            if (!name.isBlank()) {
                volumes.add(name.strip());
            }
        }
        volumes.addAll(MEMORY_VOLUMES);
        return Map.of(SAFE_TO_EVICT, String.join(",", volumes));
    }

    /** A variable from the downward API. */
    public static EnvVar field(String name, String path) {
        return new EnvVarBuilder()
                .withName(name)
                .withNewValueFrom().withNewFieldRef().withFieldPath(path).endFieldRef().endValueFrom()
                .build();
    }

    /** Returns the passive containers, with those that the template lists already. */
    private static Set<String> annotate(PodTemplateSpec template, Set<String> passive) {
        ObjectMeta metadata = requireNonNullElse(template.getMetadata(), new ObjectMeta());
        Set<String> all = PodContainers.declaredPassive(metadata);
        all.addAll(passive);
        Map<String, String> annotations = new TreeMap<>(
                requireNonNullElse(metadata.getAnnotations(), Map.<String, String>of()));
        annotations.putAll(autoscalerAnnotations(annotations));
        if (!all.isEmpty()) {
            annotations.put(PodContainers.PASSIVE, String.join(",", all));
        }
        metadata.setAnnotations(annotations);
        template.setMetadata(metadata);
        return all;
    }

    private void guard(GuardShape shape, Set<String> passive) {
        ContainerBuilder agent = createAgent(shape); // reads the main container's probes before they are wrapped
        List<Container> others = PodContainers.all(pod).filter(container -> needsGate(container, passive)).toList();
        List<GuardedContainer> gates = new ArrayList<>();
        for (Container container : others) {
            gates.add(new GuardedContainer(roleOf(container), container.getName()));
        }
        if (!gates.isEmpty()) {
            List<String> directories = gates.stream().map(GuardedContainer::directory).toList();
            agent.addToEnv(value(Variable.GUARD_GATES, String.join(" ", directories)));
        }
        addInstallerAndAgent(agent, others);
        pod.setVolumes(concat(pod.getVolumes(), createVolumes()));

        addGate(main, GuardedContainer.MAIN);
        if (settings.readyStandbys() || shape.keepsOldPod()) {
            allowHandOver(pod, main);
        }
        for (int i = 0; i < others.size(); i++) {
            addGate(others.get(i), gates.get(i));
        }
        for (Container container : concat(List.of(main), others)) {
            if (GatedProbes.needsAgent(container)) {
                container.setEnv(concat(container.getEnv(), List.of(field("HIGHLANDER_POD_IP", "status.podIP"))));
            }
        }
    }

    /** Whether a container other than the main one is to be guarded. */
    private boolean needsGate(Container container, Set<String> passive) {
        String name = container.getName();
        return !main.getName().equals(name) && !passive.contains(name) && !container.getCommand().isEmpty();
    }

    private Role roleOf(Container other) {
        if (!pod.getInitContainers().contains(other)) {
            return Role.CONTAINER;
        }
        return PodContainers.isSidecar(other) ? Role.SIDECAR : Role.INIT;
    }

    /** The agent starts before every guarded container and stops after it. Otherwise it comes after the sidecars, as one may be a mesh's proxy. */
    private void addInstallerAndAgent(ContainerBuilder agent, List<Container> otherGuarded) {
        List<Container> init = new ArrayList<>(pod.getInitContainers());
        int firstGuarded = otherGuarded.isEmpty() ? -1 : init.indexOf(otherGuarded.getFirst());
        if (firstGuarded >= 0) {
            agent.withLivenessProbe(GatedProbes.ofAgent());
            init.add(firstGuarded, agent.build());
        } else {
            init.add(indexAfterSidecars(init), agent.build());
        }
        Container installer = createContainer(PodContainers.INSTALLER, "install")
                .withVolumeMounts(mount(TOOLS, PodLayout.TOOLS.folder(), false))
                .withTerminationMessagePolicy("FallbackToLogsOnError")
                .build();
        init.addFirst(installer);
        pod.setInitContainers(init);
    }

    private static int indexAfterSidecars(List<Container> init) {
        int index = init.size();
        while (index > 0 && !PodContainers.isSidecar(init.get(index - 1))) {
            index--;
        }
        return index;
    }

    private void addGate(Container container, GuardedContainer gate) {
        Duration grace = Duration.ofSeconds(
                Math.max(1, requireNonNullElse(pod.getTerminationGracePeriodSeconds(), DEFAULT_GRACE_SECONDS)));
        List<String> times = PodLayout.FILES.arguments(settings.leaseDuration(), grace).subList(2, 4);
        List<String> command = new ArrayList<>(List.of(PodLayout.TOOLS.program().toString(), "run", "--container",
                "--warning", times.get(0), "--grace", times.get(1)));
        VolumeMount status = mount(STATUS, PodLayout.STATUS_VOLUME, false);
        if (gate.role() != Role.MAIN) {
            command.addAll(List.of("--grant", gate.files(PodLayout.FILES).grantFile().toString()));
            status.setSubPath(gate.directory());
        }
        if (container.getLifecycle() != null && container.getLifecycle().getStopSignal() != null) {
            command.addAll(List.of("--stop-signal", container.getLifecycle().getStopSignal()));
        }
        command.add("--");
        container.setCommand(concat(command, container.getCommand()));
        VolumeMount tools = mount(TOOLS, PodLayout.TOOLS.folder(), true);
        VolumeMount grant = mount(GRANT, PodLayout.GRANT_VOLUME, true);
        container.setVolumeMounts(concat(container.getVolumeMounts(), List.of(tools, grant, status)));
        switch (gate.role()) {
            case MAIN -> GatedProbes.applyTo(container, settings.readyStandbys());
            case CONTAINER -> GatedProbes.applyTo(container, false);
            case SIDECAR -> GatedProbes.applyToSidecar(container);
            case INIT -> {
            }
        }
    }

    private ContainerBuilder createAgent(GuardShape shape) {
        ContainerBuilder agent = createContainer(PodContainers.AGENT, "agent")
                .withRestartPolicy("Always")
                .withVolumeMounts(mount(GRANT, PodLayout.GRANT_VOLUME, false),
                        mount(STATUS, PodLayout.STATUS_VOLUME, true),
                        mount(CREDENTIALS, PodLayout.CREDENTIALS, false),
                        mount(POD_CREDENTIALS, PodLayout.POD_CREDENTIALS, false))
                .withEnv(value(Variable.GUARD_LEASE, settings.name() + (settings.perOrdinal() ? "." : "")),
                        value(Variable.GUARD_LEASE_MILLIS, Long.toString(settings.leaseDuration().toMillis())),
                        value(Variable.GUARD_OUTAGE_MILLIS, Long.toString(settings.outageTolerance().toMillis())),
                        field(Variable.POD_IP.name(), "status.podIP"),
                        field(Variable.POD_NAME.name(), "metadata.name"),
                        field(Variable.POD_NAMESPACE.name(), "metadata.namespace"),
                        field(Variable.POD_UID.name(), "metadata.uid"),
                        field(Variable.NODE_NAME.name(), "spec.nodeName"));
        if (settings.readyStandbys()) {
            agent.addToEnv(value(Variable.GUARD_LABELS_HOLDER, "true"));
            Optional<String> port = GatedProbes.readinessPort(main);
            if (port.isPresent()) {
                agent.addToEnv(value(Variable.GUARD_READINESS_PORT, port.get()));
            }
        } else if (shape.standbys() > 0) {
            agent.addToEnv(value(Variable.GUARD_STANDBYS, "true"));
        }
        if (shape.standbys() > 0 && !PodContainers.neverRestarts(pod, main)
                && GuardShape.readsConfigurationAtStart(pod, main)) {
            agent.addToEnv(value(Variable.GUARD_RESTARTS_STANDBY, "true"));
        }
        Optional<Duration> startTimeout = GatedProbes.startTimeout(main);
        if (startTimeout.isPresent()) {
            agent.addToEnv(value(Variable.GUARD_START_MILLIS, Long.toString(startTimeout.get().toMillis())));
        }
        if (!settings.work().isEmpty()) {
            agent.addToEnv(value(Variable.GUARD_WORK, settings.work()));
        }
        // The controller's own credentials are never copied to a workload's namespace.
        if (settings.store().isPresent()) {
            SharedStore store = settings.store().get();
            agent.addToEnv(value(Variable.GUARD_STORE, store.url()));
            agent.addToEnv(value(Variable.GUARD_TENANT, store.tenant()));
            agent.addToEnv(value(Variable.GUARD_CLUSTER, store.cluster()));
            agent.addNewEnvFrom().withNewSecretRef(PodLayout.STORE_SECRET, true).endEnvFrom();
            agent.addToVolumeMounts(mount(STORE, PodLayout.STORE_FILES, true));
        }
        return agent;
    }

    private ContainerBuilder createContainer(String name, String subcommand) {
        return new ContainerBuilder()
                .withName(name)
                .withImage(settings.image())
                .withCommand(PROGRAM, subcommand)
                .withResources(resources)
                .withSecurityContext(securityContext(main));
    }

    /** Has a container's user and SELinux label, to share files with it, and a seccomp profile only if that has one of its own, so it passes whatever policy that passes. */
    static SecurityContext securityContext(Container like) {
        SecurityContext user = requireNonNullElse(like.getSecurityContext(), new SecurityContext());
        SeccompProfile seccomp = user.getSeccompProfile() == null ? null : new SeccompProfile(null, "RuntimeDefault");
        return new SecurityContextBuilder()
                .withRunAsNonRoot(user.getRunAsNonRoot())
                .withRunAsUser(user.getRunAsUser())
                .withRunAsGroup(user.getRunAsGroup())
                .withSeLinuxOptions(user.getSeLinuxOptions())
                .withAllowPrivilegeEscalation(false)
                .withReadOnlyRootFilesystem(true)
                .withNewCapabilities().withDrop("ALL").endCapabilities()
                .withSeccompProfile(seccomp)
                .build();
    }

    private List<Volume> createVolumes() {
        List<Volume> volumes = new ArrayList<>();
        for (String name : MEMORY_VOLUMES) {
            volumes.add(
                    new VolumeBuilder().withName(name).withNewEmptyDir().withMedium("Memory").endEmptyDir().build());
        }
        // Some clusters issue no token Secrets.
        volumes.add(optionalSecret(CREDENTIALS, settings.name()));
        VolumeProjection token = new VolumeProjectionBuilder()
                .withNewServiceAccountToken()
                .withPath("token")
                .withExpirationSeconds(POD_TOKEN_SECONDS)
                .endServiceAccountToken()
                .build();
        VolumeProjection rootCa = new VolumeProjectionBuilder()
                .withNewConfigMap().withName("kube-root-ca.crt").endConfigMap()
                .build();
        volumes.add(new VolumeBuilder()
                .withName(POD_CREDENTIALS)
                .withNewProjected().withSources(token, rootCa).endProjected()
                .build());
        if (settings.store().isPresent()) {
            volumes.add(optionalSecret(STORE, PodLayout.STORE_SECRET));
        }
        return volumes;
    }

    private static Volume optionalSecret(String name, String secret) {
        return new VolumeBuilder().withName(name).withNewSecret().withSecretName(secret).withOptional(true).endSecret()
                .build();
    }

    private static VolumeMount mount(String volume, Path path, boolean readOnly) {
        return new VolumeMountBuilder().withName(volume).withMountPath(path.toString())
                .withReadOnly(readOnly ? true : null).build();
    }

    private static EnvVar value(Variable variable, String value) {
        return new EnvVar(variable.name(), value, null);
    }

    private static <T> List<T> without(List<T> items, Predicate<T> unwanted) {
        return items.stream().filter(unwanted.negate()).toList();
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
