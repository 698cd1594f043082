package dev.highlander.app.controller.console;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.console.model.EventView;
import dev.highlander.console.model.GuardView;
import dev.highlander.console.model.PauseView;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.host.ProgramRef;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.internal.SpecWarnings;
import dev.highlander.resources.schema.RecordWriter;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.RunPolicy;
import dev.highlander.workloads.controller.WorkloadInspection;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.cron.rules.ShownRuns;
import dev.highlander.workloads.guard.failover.Switchover;
import dev.highlander.workloads.guard.holders.Tenure;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns what a controller knows of one workload into what the console shows. */
public final class WorkloadDetails {
    private static final String HIDDEN = "<hidden>";

    private WorkloadDetails() {}

    /**
     * The detail of a workload.
     *
     * @param shown its status in the list, which is unknown while the caches may be stale
     * @param events finds the events about some objects, the newest first
     * @param stale why the caches may be out of date, if they may
     */
    public static WorkloadDetail of(WorkloadStatusView shown, WorkloadInspection seen, String cluster,
            Function<Predicate<ObjectReference>, List<EventView>> events, Optional<String> stale) {
        WorkloadStatus status = seen.report().status();
        boolean guarded = seen.spec().flatMap(spec -> spec.template().guard()).map(guard -> !guard.optsOut())
                .orElseGet(() -> !injected(seen.report()).isEmpty()
                        || seen.pods().stream().anyMatch(Switchover::isAtGate));
        Set<String> holders = seen.holders().tenures().stream()
                .filter(tenure -> tenure.state() == Tenure.State.ONGOING).map(Tenure::pod).collect(Collectors.toSet());
        boolean hostProgram = seen.spec().filter(spec -> spec.template().isHostProgram()).isPresent();
        return new WorkloadDetail(cause(shown, status), guarded, hostProgram,
                status.conditions().stream()
                        .map(condition -> new WorkloadDetail.Condition(condition.type(), condition.status().name(),
                                condition.reason(), condition.message(),
                                Timestamps.parse(condition.lastTransitionTime())))
                        .toList(),
                seen.spec().map(WorkloadDetails::spec).orElseGet(() -> injected(seen.report())),
                seen.pods().stream()
                        .sorted(Comparator.comparing((Pod pod) -> Timestamps
                                .orEpoch(pod.getMetadata().getCreationTimestamp())).reversed()
                                .thenComparing(pod -> pod.getMetadata().getName()))
                        .map(pod -> pod(pod, guarded, holders)).toList(),
                events.apply(concerning(seen)), seen.cron().map(WorkloadDetails::cron),
                Timelines.of(seen.holders(), cluster, guarded,
                        !guarded && seen.spec().filter(WorkloadDetails::isConcurrent).isPresent(), stale),
                lastExit(seen.lastExit()),
                seen.spec().stream().flatMap(spec -> SpecWarnings.of(spec).stream())
                        .map(SpecWarnings.Warning::toString).toList());
    }

    /** Converts a workload's status to the console's model. */
    public static WorkloadStatusView view(WorkloadReport report) {
        WorkloadStatus status = report.status();
        return new WorkloadStatusView(kind(report.key().kind()), report.key().namespace(), report.key().name(),
                status.active(), status.healthy(), status.phase().name(), status.restarts(),
                Timestamps.parse(status.lastTransitionTime()), status.lastError(), report.origin(), report.details(),
                guard(report));
    }

    /** Converts a pause to the console's model. */
    public static PauseView view(Pause pause) {
        return new PauseView(Timestamps.parse(pause.since()), pause.reason());
    }

    /** Converts an event to the console's model, with the given time. That of a host program names its workload and run. */
    public static EventView view(Event event, Instant at) {
        ObjectReference about = event.getInvolvedObject();
        String place = about.getNamespace() == null || about.getNamespace().isEmpty() ? "" : about.getNamespace() + "/";
        String subject = requireNonNullElse(about.getKind(), "") + " " + place
                + requireNonNullElse(about.getName(), "");
        String message = requireNonNullElse(event.getMessage(), "");
        ProgramRef program = ProgramRef.carriedBy(event).orElse(null);
        if (program != null) {
            subject = program.workload();
            // The controller's messages name their run themselves.
            if (!program.run().isEmpty() && !isFromController(event)) {
                message = "run " + program.run() + ": " + message;
            }
        }
        return new EventView(at, "Warning".equals(event.getType()), requireNonNullElse(event.getReason(), ""), subject,
                message, Math.max(1, requireNonNullElse(event.getCount(), 1)), isOwn(event));
    }

    /** Converts a workload's key to the console's model. */
    public static WorkloadControl.Name name(WorkloadKey key) {
        return new WorkloadControl.Name(kind(key.kind()), key.namespace(), key.name());
    }

    /** The status alone cannot tell a workload without a guard from one whose lease nobody has taken yet. */
    private static Optional<GuardView> guard(WorkloadReport report) {
        return Optional.of(report.status().guard()).filter(_ -> Boolean.TRUE.equals(report.details().get("guarded")))
                .map(guard -> new GuardView(guard.holder(), guard.epoch(), guard.standbys(),
                        GuardView.Protection.of(guard.protection()), GuardView.Failover.of(guard.lastFailoverTime(),
                                guard.lastFailoverCause(), guard.lastFailoverGapMillis())));
    }

    /** The controller's events about a process of the config file are on its pod. Jobs and ReplicaSets report each pod that they create. */
    private static boolean isOwn(Event event) {
        if (isFromController(event)) {
            return true;
        }
        return switch (requireNonNullElse(event.getInvolvedObject().getKind(), "")) {
            case "Pod" -> false;
            case "Job", "ReplicaSet" -> "Warning".equals(event.getType());
            default -> true;
        };
    }

    private static boolean isFromController(Event event) {
        return event.getSource() != null && Marks.MANAGER.equals(event.getSource().getComponent());
    }

    /** A pod's phase, or a more specific state: what a container waits for, or that the pod is terminating. */
    public static String state(Pod pod) {
        if (pod.isMarkedForDeletion()) {
            return "Terminating";
        }
        return Stream.ofNullable(pod.getStatus()).flatMap(status -> status.getContainerStatuses().stream())
                .flatMap(container -> Optional.ofNullable(container.getState()).map(ContainerState::getWaiting)
                        .map(ContainerStateWaiting::getReason).stream())
                .findFirst().orElseGet(new PodFacts(pod)::phase);
    }

    private static WorkloadStatusView.Kind kind(WorkloadKind kind) {
        return switch (kind) {
            case PROCESS -> WorkloadStatusView.Kind.PROCESS;
            case CRON_JOB -> WorkloadStatusView.Kind.CRON_JOB;
            case SERVICE -> WorkloadStatusView.Kind.SERVICE;
            case PERSISTENT -> WorkloadStatusView.Kind.PERSISTENT;
        };
    }

    /** The summary that an injected workload shows instead of a spec; empty for other workloads. */
    private static Map<String, Object> injected(WorkloadReport report) {
        Map<String, Object> settings = new LinkedHashMap<>();
        if (report.details().get(InjectedWorkload.DETAIL) instanceof Map<?, ?> map) {
            map.forEach((name, value) -> settings.put(String.valueOf(name), value));
        }
        return settings;
    }

    private static WorkloadDetail.Cause cause(WorkloadStatusView shown, WorkloadStatus status) {
        Optional<Condition> health = status.condition(Condition.HEALTHY);
        if (health.isEmpty() || (shown.phase().equals(Phase.Unknown.name()) && status.phase() != Phase.Unknown)) {
            return WorkloadDetail.of(shown).cause();
        }
        String message = health.get().message();
        String error = status.healthy() || message.contains(status.lastError()) ? "" : status.lastError();
        return new WorkloadDetail.Cause(health.get().reason(), error.contains(message)
                ? error
                : error.isEmpty() ? message : message + "; last error: " + error);
    }

    private static boolean isConcurrent(WorkloadSpec spec) {
        return (spec instanceof ServiceSpec service && service.replicas() > 1)
                || (spec instanceof CronJobSpec cron && cron.concurrencyPolicy() == ConcurrencyPolicy.Allow);
    }

    static Map<String, Object> spec(WorkloadSpec spec) {
        ObjectNode tree = RecordWriter.write((Record) spec);
        Stream.of("env", "httpHeaders").flatMap(name -> tree.findValues(name).stream())
                .forEach(WorkloadDetails::hideValues);
        Map<String, Object> fields = new LinkedHashMap<>();
        tree.properties().forEach(field -> fields.put(field.getKey(), field.getValue()));
        return fields;
    }

    /** The short form is a map; a pod template has a list of names with a value or a reference to one. */
    private static void hideValues(JsonNode variables) {
        if (variables instanceof ObjectNode map) {
            map.properties().stream().map(Map.Entry::getKey).toList().forEach(name -> map.put(name, HIDDEN));
            return;
        }
        for (JsonNode item : variables) {
            if (item instanceof ObjectNode variable && variable.has("value")) {
                variable.put("value", HIDDEN);
            }
        }
    }

    private static WorkloadDetail.Pod pod(Pod pod, boolean guarded, Set<String> holders) {
        PodFacts facts = new PodFacts(pod);
        String name = pod.getMetadata().getName();
        String role = guarded && holders.contains(name) ? "holder" : Switchover.isAtGate(pod) ? "standby" : "";
        PodStatus status = requireNonNullElse(pod.getStatus(), new PodStatus());
        // Such a pod waits at the gate of an init container, which its kubelet reports as initialising.
        boolean waits = role.equals("standby") && facts.phase().equals("Pending");
        return new WorkloadDetail.Pod(name, waits ? "WaitingForLease" : state(pod),
                requireNonNullElse(pod.getSpec().getNodeName(), ""), role,
                facts.ready(), facts.restartsInPlace(), Timestamps.parse(pod.getMetadata().getCreationTimestamp()),
                facts.ready() ? "" : facts.lastError(),
                Stream.concat(status.getContainerStatuses().stream(), status.getInitContainerStatuses().stream())
                        .sorted(Comparator.comparing(container -> !facts.mainName().equals(container.getName())))
                        .map(WorkloadDetails::container).toList());
    }

    private static WorkloadDetail.Container container(ContainerStatus status) {
        ContainerState state = requireNonNullElse(status.getState(), new ContainerState());
        Optional<ContainerStateWaiting> waiting = Optional.ofNullable(state.getWaiting());
        Optional<ContainerStateTerminated> exit = Optional.ofNullable(state.getTerminated());
        return new WorkloadDetail.Container(status.getName(), requireNonNullElse(status.getImage(), ""),
                exit.isPresent() ? "terminated" : state.getRunning() != null ? "running" : "waiting",
                waiting.map(ContainerStateWaiting::getReason).or(() -> exit.map(ContainerStateTerminated::getReason))
                        .orElse(""),
                waiting.map(ContainerStateWaiting::getMessage).or(() -> exit.map(ContainerStateTerminated::getMessage))
                        .orElse(""),
                requireNonNullElse(status.getRestartCount(), 0),
                exit.or(() -> Optional.ofNullable(status.getLastState()).map(ContainerState::getTerminated))
                        .map(ContainerStateTerminated::getExitCode));
    }

    private static WorkloadDetail.Cron cron(CronState state) {
        boolean suspended = RunPolicy.isSuspended(state.cron());
        return new WorkloadDetail.Cron(CrontabSyntax.forUsers(state.cron().getSpec().getSchedule()),
                requireNonNullElse(state.cron().getSpec().getTimeZone(), state.defaultZone().getId()), suspended,
                state.nextTime().filter(_ -> !suspended),
                state.runs().reversed().stream().map(run -> run(run, state)).toList(),
                BacklogViews.of(state.history().backlog(), suspended));
    }

    private static WorkloadDetail.Run run(Run run, CronState state) {
        Run.Summary job = run.summary();
        RecordedRun shown = ShownRuns.of(run.recorded(), Optional.of(state));
        boolean waits = shown.result() == RunResult.Waiting;
        // The later Jobs of a retried run have starts of their own.
        Optional<Instant> start = run.name().equals(shown.name())
                ? Timestamps.parse(shown.startedAt())
                : job.startedAt();
        return new WorkloadDetail.Run(job.job(), job.scheduledAt(), waits ? Optional.empty() : start, job.finishedAt(),
                waits ? shown.result().name() : job.result(), shown.message(), shown.result().name(),
                shown.attemptCount(), shown.startedBy(), shown.stoppedBy());
    }

    private static Optional<WorkloadDetail.Exit> lastExit(RunHistory.Exit exit) {
        return Optional.of(exit).filter(saved -> !saved.id().isEmpty())
                .map(saved -> new WorkloadDetail.Exit(saved.pod(), saved.exitCode(), Timestamps.parse(saved.time()),
                        withoutTimes(saved.log()),
                        saved.message()));
    }

    /** Only a line feed is followed by a time. Each frame of a progress bar then becomes a line. */
    private static List<String> withoutTimes(String log) {
        return log.replaceAll("(?dm)^[^ \n]* ", "").lines().toList();
    }

    /** Matches objects by name, because events outlive them. */
    private static Predicate<ObjectReference> concerning(WorkloadInspection seen) {
        WorkloadKey key = seen.report().key();
        Set<String> pods = Stream.concat(seen.pods().stream().map(pod -> pod.getMetadata().getName()),
                seen.holders().tenures().stream().map(Tenure::pod)).collect(Collectors.toSet());
        String name = Pattern.quote(key.name());
        Pattern objects = Pattern.compile(key.kind().resourceKind() + " " + name + "|" + switch (key.kind()) {
            case PROCESS -> "Pod %s-pod(-[0-9]+)?".formatted(name);
            case CRON_JOB -> "CronJob %1$s|Job %1$s-[^-]+".formatted(name);
            case SERVICE -> "(Deployment|Service) %1$s|ReplicaSet %1$s-[^-]+".formatted(name);
            case PERSISTENT -> "StatefulSet %1$s|Pod %1$s-[0-9]+".formatted(name);
        });
        Set<String> claims = seen.pods().stream().flatMap(pod -> pod.getSpec().getVolumes().stream())
                .flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
                .map(claim -> claim.getClaimName()).collect(Collectors.toSet());
        return about -> key.namespace().equals(about.getNamespace())
                && (("Pod".equals(about.getKind()) && pods.contains(about.getName()))
                        || ("PersistentVolumeClaim".equals(about.getKind()) && claims.contains(about.getName()))
                        || objects.matcher(about.getKind() + " " + about.getName()).matches());
    }
}
