package dev.highlander.resources;

import dev.highlander.resources.internal.Copies;
import dev.highlander.resources.placement.Affinity;
import dev.highlander.resources.placement.Toleration;
import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Probe;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields that all kinds of workload share, most of which describe its pods.
 *
 * @param image empty if {@code template} supplies it, and for a host program
 * @param script instead of {@code command} and {@code args}
 * @param env overrides {@code envFrom}
 * @param restartPolicy its default depends on the kind
 * @param suspend whether the workload is stopped; its stored data is kept
 */
public record PodTemplate(
        @Field(doc = "Image of the main container. A process or cron job without one is a host program: a plain process of a machine that runs `highlander up`.", unless = "template", format = Format.IMAGE) String image,
        @Field(doc = "What the main container runs, as shell commands.") Optional<Script> script,
        @Field(doc = "The main container's command, where there is no script; the image's entry point by default.", max = 1000) List<String> command,
        @Field(doc = "The command's arguments.", max = 1000) List<String> args,
        @Field(doc = "Environment variables of the main container.", names = Format.VARIABLE) Map<String, String> env,
        @Field(doc = "ConfigMaps and Secrets whose entries are environment variables of the main container.", max = 100) List<EnvSource> envFrom,
        @Field(doc = "CPU and memory of the main container.") ResourceAmounts resources,
        @Field(doc = "ConfigMaps, each mounted at /etc/config/NAME.", format = Format.SUBDOMAIN, max = 100) List<String> configMaps,
        @Field(doc = "Secrets, each mounted at /etc/secrets/NAME.", format = Format.SUBDOMAIN, max = 100) List<String> secrets,
        @Field(doc = "Additional labels of the pods.", names = Format.LABEL_NAME, format = Format.LABEL_VALUE) Map<String, String> labels,
        @Field(doc = "Annotations of the pods.", names = Format.LABEL_NAME) Map<String, String> annotations,
        @Field(doc = "Labels that a node must have.", names = Format.LABEL_NAME, format = Format.LABEL_VALUE) Map<String, String> nodeSelector,
        @Field(doc = "Whether the kubelet restarts a container that has exited. The default is Never for a process. For a cron job it is OnFailure, which applies only to pods with init containers, an emptyDir or an ephemeral volume. Other kinds always restart.") Optional<RestartPolicy> restartPolicy,
        @Field(doc = "Ports of the main container.", max = 100, listKey = "name") List<Port> ports,
        @Field(doc = "Additional containers.", max = 20, listKey = "name") List<Sidecar> sidecars,
        @Field(doc = "The time between the stop signal and SIGKILL.", byDefault = "30s", format = Format.DURATION, aliases = "gracePeriod") Duration terminationGracePeriod,
        @Field(doc = "The main container's security context.") Optional<SecurityContext> securityContext,
        @Field(doc = "ServiceAccount of the pods; the namespace's default one if unset.", format = Format.SUBDOMAIN) Optional<String> serviceAccountName,
        @Field(doc = "Secrets with credentials for the image registries.", max = 100, listKey = "name") List<PullSecret> imagePullSecrets,
        @Field(doc = "Node taints that the pods tolerate.", max = 100) List<Toleration> tolerations,
        @Field(doc = "Node affinity, pod affinity and pod anti-affinity.") Optional<Affinity> affinity,
        @Field(doc = "Whether the workload is suspended.", byDefault = "false") boolean suspend,
        @Field(doc = "A whole PodTemplateSpec. The short fields are merged over it; the main container is the one named main, else the first.") Optional<PodTemplateSpec> template,
        @Field(doc = "Makes the workload hold a lease itself, so that it fails over from a lost node and never runs twice.") Optional<Guard> guard,
        @Field(doc = "Whether its pods are replaced when a ConfigMap that they use changes; false by default. Cron runs always see the current content.") Optional<Boolean> restartOnChange,
        @Field(doc = "The account that a host program runs as; that of `highlander up` by default.", format = Format.USER) Optional<String> user,
        @Field(doc = "A file of a host program's variables, in the syntax of systemd's EnvironmentFile. It is read at each start, and `env` overrides it.", format = Format.ABSOLUTE_PATH) Optional<String> envFile,
        @Field(doc = "The directory in which the program starts; by default the image's, or the home of a host program's account.", format = Format.ABSOLUTE_PATH) Optional<String> workingDir,
        @Field(doc = "Lets a host program run on any live server of a shared store, and never on two at once. It is stopped when it cannot prove that it is the only copy.") Optional<Boolean> failover,
        @Field(doc = "The server of a host program. With `failover` it runs elsewhere while that server is away; otherwise it waits.", format = Format.SUBDOMAIN) Optional<String> server,
        @Field(doc = "The main container's liveness probe. If it fails, the program is stopped and restarted.") Optional<Probe> livenessProbe,
        @Field(doc = "The main container's readiness probe. The workload is healthy only while it passes.") Optional<Probe> readinessProbe,
        @Field(doc = "The main container's startup probe. The other probes wait until it has passed.") Optional<Probe> startupProbe,
        @Field(doc = "The main container's `postStart` and `preStop` hooks, and its `stopSignal`, such as SIGQUIT.") Optional<Lifecycle> lifecycle) {
    /** Returns the main container of {@code template}: the one named {@code main}, else the first. */
    public Optional<Container> mainContainer() {
        List<Container> containers = template.map(PodTemplateSpec::getSpec).map(PodSpec::getContainers)
                .orElse(List.of());
        return containers.stream().filter(container -> "main".equals(container.getName())).findFirst()
                .or(() -> containers.stream().findFirst());
    }

    /**
     * Returns whether the workload is a host program, which means that neither {@code image} nor the main container of
     * {@code template} names an image.
     */
    public boolean isHostProgram() {
        return image.isEmpty() && mainContainer().map(Container::getImage).isEmpty();
    }

    /** Returns whether it has {@code failover: true}, which only a host program can. */
    public boolean failsOver() {
        return failover.orElse(false);
    }

    /** Returns whether it is a host program that no {@code guard} turns into a container. */
    public boolean isPlainProcess() {
        return isHostProgram() && (failsOver() || guard.map(Guard::optsOut).orElse(true));
    }

    /** Returns whether it says what to run, rather than leaving that to its image. */
    boolean hasCommand() {
        return script.isPresent() || !command.isEmpty()
                || mainContainer().filter(main -> !main.getCommand().isEmpty()).isPresent();
    }

    /** Returns {@code restartPolicy} if it is set, and otherwise the restart policy in {@code template}. */
    public Optional<RestartPolicy> effectiveRestartPolicy() {
        return restartPolicy.or(() -> template.map(PodTemplateSpec::getSpec).map(PodSpec::getRestartPolicy)
                .flatMap(name -> Stream.of(RestartPolicy.values()).filter(policy -> policy.name().equals(name))
                        .findFirst()));
    }

    /** Returns the first of {@code ports}, or else the first port of the main container in {@code template}. */
    public Optional<Integer> firstPort() {
        return ports.stream().findFirst().map(Port::containerPort)
                .or(() -> mainContainer().flatMap(main -> main.getPorts().stream().findFirst())
                        .map(ContainerPort::getContainerPort));
    }

    /**
     * Returns a copy with another {@code suspend} value and additional annotations.
     *
     * @param more annotations that override existing ones
     */
    public PodTemplate with(boolean stopped, Map<String, String> more) {
        Map<String, String> together = new TreeMap<>(annotations);
        together.putAll(more);
        return copy(changes -> {
            changes.suspend = stopped;
            changes.annotations = together;
        });
    }

    /** Returns a copy without {@code failover}, and therefore without a preferred server and a guard. */
    PodTemplate withoutFailover() {
        return copy(changes -> {
            changes.failover = Optional.empty();
            changes.server = Optional.empty();
            changes.guard = Optional.empty();
        });
    }

    /** Returns a copy with another guard, or none. */
    public PodTemplate withGuard(Optional<Guard> other) {
        return copy(changes -> changes.guard = other);
    }

    /** Returns the template of one of the {@code copies} of the process with this name. */
    PodTemplate asCopy(String name, int number) {
        return copy(changes -> {
            changes.env = plus(env, Copies.VARIABLE, Integer.toString(number));
            changes.labels = plus(labels, Copies.LABEL, name);
        });
    }

    /** A view, so that all copies share the entries of a large map. */
    private static Map<String, String> plus(Map<String, String> map, String key, String value) {
        return new AbstractMap<>() {
            @Override
            public @Nullable String get(Object name) {
                return key.equals(name) ? value : map.get(name);
            }

            @Override
            public Set<Entry<String, String>> entrySet() {
                Map<String, String> more = new LinkedHashMap<>(map);
                more.put(key, value);
                return Collections.unmodifiableMap(more).entrySet();
            }
        };
    }

    /** The only place that copies a template. An older constructor would compile here too, so SpecCopyTest checks it. */
    private PodTemplate copy(Consumer<Changes> edit) {
        Changes changes = new Changes(this);
        edit.accept(changes);
        return new PodTemplate(image, script, command, args, changes.env, envFrom, resources, configMaps, secrets,
                changes.labels,
                changes.annotations, nodeSelector, restartPolicy, ports, sidecars, terminationGracePeriod,
                securityContext, serviceAccountName, imagePullSecrets, tolerations, affinity, changes.suspend, template,
                changes.guard, restartOnChange, user, envFile, workingDir, changes.failover, changes.server,
                livenessProbe, readinessProbe, startupProbe, lifecycle);
    }

    /** The components in which a copy can differ. */
    private static final class Changes {
        Map<String, String> env;
        Map<String, String> labels;
        Map<String, String> annotations;
        boolean suspend;
        Optional<Guard> guard;
        Optional<Boolean> failover;
        Optional<String> server;

        Changes(PodTemplate original) {
            env = original.env;
            labels = original.labels;
            annotations = original.annotations;
            suspend = original.suspend;
            guard = original.guard;
            failover = original.failover;
            server = original.server;
        }
    }
}
