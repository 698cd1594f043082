package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.env.Environment;
import dev.highlander.controlplane.node.network.HostsFile;
import dev.highlander.controlplane.node.plan.Action;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Console;
import dev.highlander.controlplane.node.runtime.GateOptions;
import dev.highlander.controlplane.node.runtime.Image;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Limits;
import dev.highlander.controlplane.node.runtime.Mount;
import dev.highlander.controlplane.node.runtime.PodNetwork;
import dev.highlander.controlplane.node.runtime.Program;
import dev.highlander.controlplane.node.runtime.Rights;
import dev.highlander.controlplane.node.runtime.RunAs;
import dev.highlander.controlplane.node.runtime.Sharing;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.host.HostProgram;
import io.fabric8.kubernetes.api.model.Capabilities;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HostAlias;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodDNSConfig;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.SecurityContext;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Builds the runtime's {@link Launch} from a container's spec and its resolved environment and mounts. Pure. */
final class Launches {
    private static final String DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private Launches() {}

    /**
     * Builds the launch configuration.
     *
     * @param companion the running container whose PID namespace to join
     * @param home the home directory for containers that run as the agent's user
     * @param imageUser see {@link dev.highlander.controlplane.node.runtime.ContainerRuntime#imageUser}
     * @throws StartRefused if the container would violate runAsNonRoot
     */
    static Launch launch(Pod pod, Action.Start start, Environment environment, List<Mount> mounts,
            Optional<Attempt> companion, String home, Optional<String> imageUser)
            throws StartRefused {
        Container container = start.container();
        RunAs runAs = runAs(pod, container, imageUser);
        Map<String, String> variables = new LinkedHashMap<>();
        Optional<HostProgram> host = HostProgram.of(pod.getSpec(), container);
        if (host.isPresent()) {
            checkHostProgram(pod, container, host.get());
        } else {
            // The runtime adds what depends on an account: another user's home, and all defaults of a host program.
            if (imageUser.isEmpty()) { // an image has its own
                variables.put("PATH", DEFAULT_PATH);
                if (!runAs.changesIdentity()) {
                    variables.put("HOME", home);
                }
            }
            variables.put("HOSTNAME", HostsFile.hostName(pod));
        }
        environment.variables().forEach((name, value) -> {
            variables.remove(name); // keep the order in which the user defined them
            variables.put(name, value);
        });
        Program program = new Program(image(container, List.of()), environment.command(), environment.arguments(),
                variables,
                Optional.ofNullable(container.getWorkingDir()).filter(path -> !path.isEmpty()));
        return new Launch(start.attempt(), start.streak(), pod.getMetadata().getName(), labels(pod), program, mounts,
                runAs, rights(container), limits(container, PodLimits.of(pod)),
                new Sharing(Boolean.TRUE.equals(pod.getSpec().getHostPID()),
                        Boolean.TRUE.equals(pod.getSpec().getShareProcessNamespace()), companion),
                AgentStreams.console(container), host, gateOptions(pod));
    }

    /** The same launch for a program whose lock has just been taken. */
    static Launch underLock(Launch launch, ProgramLocks.Result.Taken lock) {
        Program program = launch.program();
        Map<String, String> variables = new LinkedHashMap<>(program.environment());
        variables.put("HIGHLANDER_EPOCH", Long.toString(lock.number()));
        GateOptions gate = launch.gate();
        return launch
                .with(new Program(program.image(), program.command(), program.arguments(), variables,
                        program.workingDirectory()), launch.runAs())
                .with(new GateOptions(gate.grace(), gate.stopAsGroup(), gate.openInput(), Optional.of(lock.epoch())));
    }

    private static GateOptions gateOptions(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return new GateOptions(PodReconciler.grace(pod), "true".equals(annotations.get(HostProgram.STOP_AS_GROUP)),
                "true".equals(annotations.get(HostProgram.STDIN)), Optional.empty());
    }

    /** Pod Security forbids {@code hostNetwork}, and thereby host programs. */
    private static void checkHostProgram(Pod pod, Container container, HostProgram host) throws StartRefused {
        if (!Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
            throw new StartRefused("CreateContainerConfigError", "the pod of a host program needs hostNetwork: true");
        }
        Console console = AgentStreams.console(container);
        boolean mounts = container.getVolumeMounts() != null && !container.getVolumeMounts().isEmpty();
        if (host.mode().isPlainProcess()
                && (mounts || console.input() || console.terminal() || rights(container).readOnlyRoot())) {
            throw new StartRefused("CreateContainerConfigError",
                    "a host program cannot have volumeMounts, stdin, tty or readOnlyRootFilesystem; remove them, or set an image");
        }
    }

    /** A launch for a runtime without processes. */
    static Launch virtual(Pod pod, Action.Start start) {
        return new Launch(start.attempt(), start.streak(), pod.getMetadata().getName(), labels(pod),
                new Program(image(start.container(), List.of()), List.of(), List.of(), Map.of(), Optional.empty()),
                List.of(),
                RunAs.AGENT, Rights.USUAL, Limits.NONE, Sharing.NOTHING, Console.NONE);
    }

    private static Rights rights(Container container) {
        SecurityContext own = container.getSecurityContext();
        if (own == null) {
            return Rights.USUAL;
        }
        Capabilities capabilities = own.getCapabilities();
        return new Rights(Boolean.TRUE.equals(own.getPrivileged()),
                capabilities == null || capabilities.getAdd() == null ? List.of() : capabilities.getAdd(),
                capabilities == null || capabilities.getDrop() == null ? List.of() : capabilities.getDrop(),
                Boolean.TRUE.equals(own.getReadOnlyRootFilesystem()));
    }

    /** Returns the pod's sandbox configuration: hostname, DNS, host namespaces and sysctls. */
    static PodNetwork network(Pod pod) {
        PodSpec spec = pod.getSpec();
        List<String> hosts = new ArrayList<>();
        for (HostAlias alias : spec.getHostAliases() == null ? List.<HostAlias>of() : spec.getHostAliases()) {
            alias.getHostnames().forEach(name -> hosts.add(name + ":" + alias.getIp()));
        }
        PodDNSConfig names = spec.getDnsConfig();
        return new PodNetwork(HostsFile.hostName(pod),
                Boolean.TRUE.equals(spec.getHostNetwork()), hosts,
                names == null || names.getNameservers() == null ? List.of() : names.getNameservers(),
                names == null || names.getSearches() == null ? List.of() : names.getSearches(),
                Boolean.TRUE.equals(spec.getHostIPC()), Sysctls.of(pod));
    }

    /** Returns a container's image reference and pull policy, with the pod's credentials. */
    static Image image(Container container, List<String> credentials) {
        String policy = container.getImagePullPolicy() == null ? "" : container.getImagePullPolicy();
        return new Image(container.getImage() == null ? "" : container.getImage(), switch (policy) {
            case "Always" -> Image.Policy.ALWAYS;
            case "Never" -> Image.Policy.NEVER;
            default -> Image.Policy.IF_NOT_PRESENT;
        }, credentials);
    }

    static RunAs runAs(Pod pod, Container container, Optional<String> imageUser) throws StartRefused {
        PodSecurityContext common = pod.getSpec().getSecurityContext();
        SecurityContext own = container.getSecurityContext();
        OptionalLong uid = first(own == null ? null : own.getRunAsUser(),
                common == null ? null : common.getRunAsUser());
        OptionalLong gid = first(own == null ? null : own.getRunAsGroup(),
                common == null ? null : common.getRunAsGroup());
        Boolean nonRoot = common == null ? null : common.getRunAsNonRoot();
        if (own != null && own.getRunAsNonRoot() != null) {
            nonRoot = own.getRunAsNonRoot();
        }
        if (Boolean.TRUE.equals(nonRoot) && uid.isPresent() && uid.getAsLong() == 0) {
            throw new StartRefused("CreateContainerConfigError", "container's runAsUser breaks non-root policy");
        }
        if (Boolean.TRUE.equals(nonRoot) && uid.isEmpty() && imageUser.isPresent()) {
            // A name could stand for any ID.
            if (!imageUser.get().matches("0*[1-9][0-9]*")) {
                throw new StartRefused("CreateContainerConfigError",
                        "container has runAsNonRoot and its image's user is \""
                                + imageUser.get() + "\"; expected a number other than 0, or runAsUser");
            }
        } else if (Boolean.TRUE.equals(nonRoot) && uid.isEmpty() && "root".equals(System.getProperty("user.name"))) {
            throw new StartRefused("CreateContainerConfigError",
                    "container has runAsNonRoot and would run as root, the user of this node; set runAsUser");
        }
        List<Long> groups = new ArrayList<>();
        if (common != null) {
            groups.addAll(common.getSupplementalGroups() == null ? List.of() : common.getSupplementalGroups());
            if (common.getFsGroup() != null) {
                groups.add(common.getFsGroup());
            }
        }
        boolean noNew = own != null && Boolean.FALSE.equals(own.getAllowPrivilegeEscalation());
        return new RunAs(uid, gid, groups, noNew);
    }

    /** Returns a container's memory and CPU limits and its CPU request. A limit that it lacks is that of its pod. */
    static Limits limits(Container container, Map<String, Quantity> podLimits) {
        ResourceRequirements resources = Objects.requireNonNullElseGet(container.getResources(),
                ResourceRequirements::new);
        Map<String, Quantity> limits = new HashMap<>(podLimits);
        if (resources.getLimits() != null) {
            resources.getLimits().forEach((name, limit) -> {
                if (limit.getNumericalAmount().signum() > 0) {
                    limits.put(name, limit);
                }
            });
        }
        Map<String, Quantity> requests = resources.getRequests() == null ? Map.of() : resources.getRequests();
        return new Limits(amount(limits.get("memory"), BigDecimal.ONE),
                amount(limits.get("cpu"), BigDecimal.valueOf(1000)),
                amount(requests.get("cpu"), BigDecimal.valueOf(1000)));
    }

    private static long amount(@Nullable Quantity quantity, BigDecimal times) {
        return quantity == null
                ? 0
                : Quantity.getAmountInBytes(quantity).multiply(times).setScale(0, RoundingMode.CEILING).longValue();
    }

    private static OptionalLong first(@Nullable Long own, @Nullable Long common) {
        Long chosen = own != null ? own : common;
        return chosen == null ? OptionalLong.empty() : OptionalLong.of(chosen);
    }

    private static Map<String, String> labels(Pod pod) {
        return pod.getMetadata().getLabels() == null ? Map.of() : pod.getMetadata().getLabels();
    }
}
