package dev.highlander.resources;

import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.NearestName;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.internal.Retries;
import dev.highlander.resources.internal.SpecWarnings;
import dev.highlander.resources.placement.Toleration;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.schema.Spans;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Validates the rules of a workload's spec that involve more than one field. */
final class SpecRules {
    /** Labels by which the controller finds its objects: a workload cannot set them. */
    private static final Set<String> OUR_LABELS = Set.of("app", "managed-by", "controller-id", "cluster-name");
    private static final String OUR_PREFIX = "highlander.plexobject.io/";

    private final Value value;
    private final String path;
    private final Problems problems;
    private boolean fine = true;

    SpecRules(Value value, String path, Problems problems) {
        this.value = value;
        this.path = path;
        this.problems = problems;
    }

    /** Whether the spec is consistent; every fault is reported. */
    boolean check(String name, WorkloadSpec spec) {
        PodTemplate template = spec.template();
        HostProgramRules.check(spec, this::refuse);
        new ProbeRules(this::refuse).check(template);
        checkPodTemplate(template);
        checkLabels(template);
        template.template().map(PodTemplateSpec::getMetadata).ifPresent(pod -> checkPodLabels(pod.getLabels(), name));
        checkAmounts(template.resources(), "resources");
        checkSecurity(template.securityContext(), "securityContext");
        checkEnvSources(template);
        checkTolerations(template);
        checkPorts(template);
        checkDoubles("configMaps", template.configMaps());
        checkDoubles("secrets", template.secrets());
        List<PersistentVolume> volumes = spec instanceof PersistentSpec persistent
                ? persistent.persistentVolumes()
                : List.of();
        checkVolumes(volumes);
        for (int i = 0; i < template.sidecars().size(); i++) {
            checkSidecar(template, volumes, template.sidecars().get(i), "sidecars[" + i + "]");
        }
        checkRestartPolicy(spec);
        GuardRules.of(spec).forEach(obstacle -> refuse(obstacle.field(), obstacle.found(), obstacle.expected()));
        switch (spec) {
            case ServiceSpec service -> {
                checkHealth(template, service.healthCheckPath(), service.healthCheckPort());
                checkStrategy(service);
            }
            case PersistentSpec persistent ->
                checkHealth(template, persistent.healthCheckPath(), persistent.healthCheckPort());
            case ProcessSpec process -> checkProcess(process);
            case CronJobSpec cron -> checkRuns(cron);
        }
        if (fine) {
            SpecWarnings.of(spec).forEach(warning -> problems
                    .add(Problem.warning(at(warning.field()), path + "." + warning.field(), warning.message())));
        }
        return fine;
    }

    private void checkProcess(ProcessSpec process) {
        if (!process.template().isPlainProcess()) {
            String expected = "only for a host program, which has neither `image` nor `guard`; remove it";
            if (process.stopAsGroup().orElse(false)) {
                refuse("stopAsGroup", "true", expected);
            }
            if (process.stdin().orElse(false)) {
                refuse("stdin", "true", expected + ", or set it on the container in `template`");
            }
        }
        Duration delay = process.restartDelay().orElse(null);
        if (delay == null) {
            return;
        }
        if (delay.compareTo(Duration.ofSeconds(1)) < 0) {
            refuse("restartDelay", Spans.format(delay), "expected at least `1s`");
        } else if (!process.template().isHostProgram() && process.restartPolicy() != RestartPolicy.Never) {
            refuse("restartDelay", Spans.format(delay), "with `restartPolicy: " + process.restartPolicy()
                    + "` a container restarts in place, with Kubernetes' own delays; remove one of the two");
        }
    }

    private void checkRuns(CronJobSpec cron) {
        ParameterRules.check(cron, this::refuse);
        if (cron.catchUpPolicy().equals(Optional.of(CatchUpPolicy.All))
                && cron.concurrencyPolicy() == ConcurrencyPolicy.Replace) {
            refuse("catchUpPolicy", "All",
                    "each run would replace the one before; set concurrencyPolicy to Forbid or Allow");
        }
        if (cron.concurrencyGroup().isPresent() && cron.concurrencyPolicy() != ConcurrencyPolicy.Forbid) {
            refuse("concurrencyPolicy", cron.concurrencyPolicy().name(),
                    "expected `Forbid` with a concurrencyGroup, whose runs wait for each other");
        }
        if (cron.retryDelay().isPresent() && Retries.areInPlace(cron)) {
            refuse("retryDelay", Spans.format(cron.retryDelay().get()),
                    "a pod with init containers, an emptyDir or an ephemeral volume restarts in place, with Kubernetes'"
                            + " own delays; set `restartPolicy: Never` to give each attempt a new pod");
        }
        if (cron.jitter().isPresent() && cron.schedule().equals(CrontabSyntax.MANUAL)) {
            refuse("jitter", Spans.format(cron.jitter().get()),
                    "a job with `@manual` has no scheduled time to delay; remove it");
        }
        cron.jitter().ifPresent(jitter -> CrontabSyntax.shortestInterval(cron.schedule())
                .filter(interval -> jitter.compareTo(interval) >= 0)
                .ifPresent(interval -> refuse("jitter", Spans.format(jitter),
                        "expected less than " + Spans.format(interval) + ", the shortest interval of the schedule")));
    }

    /** What merging relies on. The API server validates the rest when the object is written. */
    private void checkPodTemplate(PodTemplate template) {
        template.template().map(PodTemplateSpec::getSpec).ifPresent(pod -> {
            checkContainers(pod.getInitContainers(), "template.spec.initContainers", template);
            checkContainers(pod.getContainers(), "template.spec.containers", template);
            if (pod.getRestartPolicy() != null && template.effectiveRestartPolicy().isEmpty()) {
                refuse("template.spec.restartPolicy", pod.getRestartPolicy(),
                        "expected one of Always, OnFailure, Never");
            }
        });
    }

    private void checkContainers(List<Container> containers, String field, PodTemplate template) {
        Set<String> names = new HashSet<>();
        for (int i = 0; i < containers.size(); i++) {
            Container container = containers.get(i);
            String here = field + "[" + i + "]";
            String name = Objects.requireNonNullElse(container.getName(), "");
            if (!Format.NAME.accepts(name)) {
                refuse(here + ".name", name, Format.NAME.expected());
            } else if (!names.add(name)) {
                refuse(here + ".name", name, "expected each name once");
            }
            boolean merged = template.mainContainer().equals(Optional.of(container))
                    || template.sidecars().stream().anyMatch(sidecar -> sidecar.name().equals(name));
            if (container.getImage() == null && !merged) {
                refuse(here + ".image", "nothing", Format.IMAGE.expected());
            }
            if (container.getPorts().stream().anyMatch(port -> port.getContainerPort() == null)) {
                refuse(here + ".ports", "a port without a number", "expected `containerPort` in each port");
            }
        }
    }

    private void checkLabels(PodTemplate template) {
        for (String name : template.labels().keySet()) {
            if (OUR_LABELS.contains(name) || name.startsWith(OUR_PREFIX)) {
                problems.add(Problem.warning(at("labels"), path + ".labels." + name,
                        "this label is the controller's own; the value here is ignored"));
            }
        }
        for (String name : template.annotations().keySet()) {
            if (name.startsWith(OUR_PREFIX)) {
                problems.add(Problem.warning(at("annotations"), path + ".annotations." + name,
                        "this annotation is the controller's own; the value here is ignored"));
            }
        }
    }

    private void checkPodLabels(Map<String, String> labels, String name) {
        labels.forEach((key, text) -> {
            boolean isApp = key.equals("app");
            if (isApp ? !name.equals(text) : OUR_LABELS.contains(key) || key.startsWith(OUR_PREFIX)) {
                problems.add(Problem.warning(at("template.metadata.labels"), path + ".template.metadata.labels." + key,
                        "the pod label `" + key + ": " + text + "` is replaced by "
                                + (isApp ? "`app: " + name + "`" : "the controller's own")
                                + "; let any NetworkPolicy, Service, PodDisruptionBudget, affinity rule or monitor that selects it use another label"));
            }
        });
    }

    private void checkAmounts(ResourceAmounts amounts, String field) {
        checkAmount(amounts.cpuRequest(), amounts.cpuLimit(), field + ".cpuRequest", "cpuLimit");
        checkAmount(amounts.memoryRequest(), amounts.memoryLimit(), field + ".memoryRequest", "memoryLimit");
    }

    private void checkAmount(Optional<String> request, Optional<String> limit, String field, String limitName) {
        if (request.isPresent() && limit.isPresent()
                && new Quantity(request.get()).getNumericalAmount()
                        .compareTo(new Quantity(limit.get()).getNumericalAmount()) > 0) {
            refuse(field, request.get(), "expected not more than " + limitName + ", which is `" + limit.get() + "`");
        }
    }

    private void checkPorts(PodTemplate template) {
        Set<Integer> seen = new HashSet<>();
        Set<Integer> seenInService = new HashSet<>();
        for (int i = 0; i < template.ports().size(); i++) {
            Port port = template.ports().get(i);
            if (!seen.add(port.containerPort())) {
                refuse("ports[" + i + "].containerPort", Integer.toString(port.containerPort()),
                        "expected each port once");
            }
            if (!seenInService.add(port.servicePort().orElse(port.containerPort()))) {
                refuse("ports[" + i + "].servicePort",
                        Integer.toString(port.servicePort().orElse(port.containerPort())),
                        "expected each port of the Service once");
            }
        }
    }

    private void checkDoubles(String field, List<String> names) {
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            if (!seen.add(name)) {
                refuse(field, name, "expected each name once");
            }
        }
    }

    private void checkSidecar(PodTemplate template, List<PersistentVolume> volumes, Sidecar sidecar, String field) {
        if (sidecar.name().equals("main")
                || template.mainContainer().map(Container::getName).equals(Optional.of(sidecar.name()))) {
            refuse(field + ".name", sidecar.name(),
                    "expected another name: `" + sidecar.name() + "` is the workload's own container");
        }
        checkAmounts(sidecar.resources(), field + ".resources");
        List<String> known = new ArrayList<>(template.configMaps());
        known.addAll(template.secrets());
        template.template().map(PodTemplateSpec::getSpec).ifPresent(
                pod -> pod.getVolumes().stream().map(Volume::getName).filter(Objects::nonNull).forEach(known::add));
        volumes.forEach(volume -> known.add(volume.name()));
        for (int i = 0; i < sidecar.volumeMounts().size(); i++) {
            String name = sidecar.volumeMounts().get(i).name();
            if (!known.contains(name)) {
                fine = false;
                problems.add(Problem.error(at("sidecars"), path + "." + field + ".volumeMounts[" + i + "].name", name,
                        "expected a name in configMaps, secrets or persistentVolumes")
                        .hinting(NearestName.hint(name, known)));
            }
        }
        checkSecurity(sidecar.securityContext(), field + ".securityContext");
    }

    private void checkSecurity(Optional<SecurityContext> security, String field) {
        if (security.flatMap(SecurityContext::runAsNonRoot).orElse(false)
                && security.flatMap(SecurityContext::runAsUser).orElse(1L) == 0) {
            refuse(field + ".runAsUser", "0", "expected another user: runAsNonRoot is true");
        }
        security.flatMap(SecurityContext::seccompProfile).ifPresent(profile -> {
            boolean local = profile.type() == SecurityContext.SeccompProfile.Type.Localhost;
            if (local != profile.localhostProfile().isPresent()) {
                refuse(field + ".seccompProfile.localhostProfile", profile.localhostProfile().orElse(""),
                        local ? "expected a file, as type is Localhost" : "expected none, as type is not Localhost");
            }
        });
    }

    private void checkEnvSources(PodTemplate template) {
        for (int i = 0; i < template.envFrom().size(); i++) {
            EnvSource source = template.envFrom().get(i);
            if (source.configMapRef().isPresent() == source.secretRef().isPresent()) {
                refuse("envFrom[" + i + "]", source.configMapRef().isPresent() ? "both" : "neither",
                        "expected one of configMapRef and secretRef");
            }
        }
    }

    private void checkTolerations(PodTemplate template) {
        for (int i = 0; i < template.tolerations().size(); i++) {
            Toleration toleration = template.tolerations().get(i);
            String field = "tolerations[" + i + "]";
            boolean exists = toleration.operator().equals(Optional.of(Toleration.Operator.Exists));
            if (exists && !toleration.value().orElse("").isEmpty()) {
                refuse(field + ".value", toleration.value().orElse(""), "expected none with operator Exists");
            }
            if (!exists && toleration.key().isEmpty()) {
                refuse(field + ".operator", toleration.operator().map(Enum::toString).orElse(""),
                        "expected Exists where there is no key");
            }
            if (toleration.tolerationSeconds().isPresent()
                    && !toleration.effect().equals(Optional.of(Toleration.Effect.NoExecute))) {
                refuse(field + ".effect", toleration.effect().map(Enum::toString).orElse(""),
                        "expected NoExecute, as there are tolerationSeconds");
            }
        }
    }

    /** Rejects volume names that are reserved for ConfigMaps and Secrets, such as {@code config-0}. */
    private void checkVolumes(List<PersistentVolume> volumes) {
        for (int i = 0; i < volumes.size(); i++) {
            String name = volumes.get(i).name();
            if (name.matches("(config|secret)-[0-9]+")) {
                refuse("persistentVolumes[" + i + "].name", name,
                        "expected another name: those of this form are for configMaps and secrets");
            }
        }
    }

    private void checkStrategy(ServiceSpec service) {
        if (service.replicas() == 1 && service.strategy() == UpdateStrategy.RollingUpdate) {
            problems.add(Problem.warning(at("updateStrategy"), path + ".updateStrategy",
                    "with RollingUpdate two pods run at once while the service is updated"));
        }
    }

    private void checkRestartPolicy(WorkloadSpec spec) {
        if (spec instanceof CronJobSpec
                && spec.template().effectiveRestartPolicy().equals(Optional.of(RestartPolicy.Always))) {
            refuse("restartPolicy", "Always", "expected OnFailure or Never, which are what a job can have");
        }
    }

    private void checkHealth(PodTemplate template, Optional<String> checkPath, Optional<Integer> checkPort) {
        if (checkPath.isPresent() && checkPort.isEmpty() && template.firstPort().isEmpty()) {
            refuse("healthCheckPath", checkPath.get(), "expected healthCheckPort or a port beside it");
        }
    }

    private void refuse(String field, String found, String expected) {
        fine = false;
        problems.add(Problem.error(at(field), path + "." + field, found, expected));
    }

    /** Where the first field of a path is written. */
    Location at(String field) {
        String first = field.replaceFirst("[.\\[].*", "");
        Value.Member member = value instanceof Value.Mapping mapping ? mapping.members().get(first) : null;
        return member == null ? value.at() : member.value().at();
    }
}
