package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.env.ConfigurationMissing;
import dev.highlander.controlplane.node.env.Environment;
import dev.highlander.controlplane.node.env.References;
import dev.highlander.controlplane.node.network.HostsFile;
import dev.highlander.controlplane.node.network.PodNetwork;
import dev.highlander.controlplane.node.plan.Action;
import dev.highlander.controlplane.node.plan.EphemeralContainers;
import dev.highlander.controlplane.node.plan.Obstacle;
import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.controlplane.node.probe.Hooks;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.Image;
import dev.highlander.controlplane.node.runtime.ImageState;
import dev.highlander.controlplane.node.runtime.Lack;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Mount;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.controlplane.node.runtime.internal.MachineFaults;
import dev.highlander.controlplane.node.volume.VolumeUnavailable;
import dev.highlander.controlplane.node.volume.Volumes;
import dev.highlander.host.HostProgram;
import dev.highlander.host.StartFailure;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts containers, and records the waiting reason when it cannot. */
final class ContainerStarter {
    private static final Logger log = LoggerFactory.getLogger(ContainerStarter.class);
    /** The polling interval during an image pull, in case no notification arrives. */
    private static final Duration PULL_POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofSeconds(10);
    /** The directory for DNS files. It is not a valid volume name, so it cannot clash. */
    private static final String NAMES = ".names";
    /** The timeout of a postStart hook. Kubernetes has none. */
    private static final Duration HOOK_TIMEOUT = Duration.ofMinutes(10);
    /** A hook dies with its program, whose exit the runtime reports within this time. */
    private static final Duration EXIT_DELAY = Duration.ofSeconds(1);

    private final ContainerRuntime runtime;
    private final References references;
    private final PodNetwork network;
    private final PodVolumes volumes;
    private final PodLocks locks;
    private final PodReports reports;
    private final StartHealth health;
    private final Hooks hooks;
    private final InstantSource clock;
    private final String home;
    private final Consumer<Attempt> changed;

    ContainerStarter(ContainerRuntime runtime, References references, PodNetwork network, PodVolumes volumes,
            PodLocks locks,
            PodReports reports, StartHealth health, Hooks hooks, InstantSource clock, String home,
            Consumer<Attempt> changed) {
        this.runtime = runtime;
        this.references = references;
        this.network = network;
        this.volumes = volumes;
        this.locks = locks;
        this.reports = reports;
        this.health = health;
        this.hooks = hooks;
        this.clock = clock;
        this.home = home;
        this.changed = changed;
    }

    void start(Pod pod, Action.Start start, PodState work) throws InterruptedException {
        Container container = start.container();
        boolean spawnedBefore = work.programSpawned;
        Map<String, Integer> claimedBefore = work.claimed;
        work.machineFault = "";
        try {
            if (!runtime.virtual() && !provide(pod, start, work)) {
                return;
            }
            Launch launch = runtime.virtual() ? Launches.virtual(pod, start) : resolve(pod, start, work);
            switch (locks.takeForStart(pod, start.attempt(), work).orElse(null)) {
                case null -> {
                }
                case ProgramLocks.Result.Taken lock -> launch = Launches.underLock(launch, lock);
                case ProgramLocks.Result.Waiting waiting -> {
                    work.obstacles.put(container.getName(), locks.obstacle(waiting));
                    return;
                }
                case ProgramLocks.Result.Completed(String byPod) -> {
                    runtime.skip(start.attempt(), "it was not started, because " + byPod + " has completed this work");
                    return;
                }
            }
            if (!StartClaims.claimAttempt(pod, start.attempt(), work, reports)) {
                work.obstacles.put(container.getName(),
                        new Obstacle("ContainerCreating", "", clock.instant().plus(PodReconciler.AFTER_CONFLICT)));
                return;
            }
            LifecycleHandler hook = container.getLifecycle() == null ? null : container.getLifecycle().getPostStart();
            boolean hooked = hook != null && !runtime.virtual();
            if (hooked) {
                work.postStart.put(start.attempt(), Optional.empty());
            }
            work.programSpawned |= !start.init();
            runtime.start(launch,
                    runtime.logArchive()
                            .flatMap(archive -> archive.folderFor(pod, container, start.attempt().number())));
            work.obstacles.remove(container.getName());
            work.limits.put(container.getName(), launch.limits());
            if (!launch.isPlainProcess()) {
                reports.tell(pod, container, "Created", "Created container: " + container.getName());
            }
            Optional<String> error = runtime.runsImages() ? startError(start.attempt()) : Optional.empty();
            if (error.isPresent()) {
                work.postStart.remove(start.attempt());
                reports.warn(pod, container, "Failed", "Error: " + error.get());
                return;
            }
            reports.tell(pod, container, "Started",
                    HostProgram.isIn(pod.getSpec())
                            ? "started the program"
                            : "Started container " + container.getName());
            if (hook != null && hooked) {
                Thread.ofVirtual().name("node-poststart-" + start.attempt())
                        .start(() -> runHook(pod, container, hook, start.attempt(), work));
            }
        } catch (StartRefused e) {
            work.programSpawned = spawnedBefore;
            work.claimed = claimedBefore;
            if (e.reason().equals(MachineFaults.REASON) && e.getCause() instanceof IOException fault) {
                health.failed(work, fault);
            }
            recordFailure(pod, start, work, e.reason(), String.valueOf(e.getMessage()));
        } catch (ConfigurationMissing e) {
            recordFailure(pod, start, work, "CreateContainerConfigError", String.valueOf(e.getMessage()));
        } catch (VolumeUnavailable e) {
            recordFailure(pod, start, work, "CreateContainerConfigError", String.valueOf(e.getMessage()));
        } catch (IOException e) {
            health.failed(work, e);
            recordFailure(pod, start, work, MachineFaults.REASON, MachineFaults.describe(e));
        } catch (KubernetesClientException e) {
            recordFailure(pod, start, work, "RunContainerError", String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            failUnexpectedly(pod, start, work, e);
        }
    }

    /** The runtime may have no attempt to report, so the pod fails. One that restarts for ever shows the error and retries. */
    private void failUnexpectedly(Pod pod, Action.Start start, PodState work, RuntimeException error) {
        log.error("cannot start container {}", start.attempt(), error);
        String message = StartFailure.describe(error);
        if (!"Always".equals(pod.getSpec().getRestartPolicy())) {
            work.eviction = Optional.of(new Refusal(StartFailure.UNEXPECTED, message));
            changed.accept(start.attempt());
        }
        recordFailure(pod, start, work, "CreateContainerError", message);
    }

    /** Reports that the files which a pod needs before its first container cannot be written. */
    Obstacle cannotOpen(Pod pod, PodState work, IOException fault) {
        String cause = MachineFaults.describe(fault);
        if (!cause.equals(work.machineFault)) {
            reports.warn(pod, null, "Failed", "Error: " + cause);
        }
        health.failed(work, fault);
        return new Obstacle(MachineFaults.REASON, cause, clock.instant().plus(RETRY));
    }

    /** Docker reports a failed start as a container that has exited. */
    private Optional<String> startError(Attempt attempt) throws IOException {
        ContainerHistory history = runtime.observe(attempt.pod()).map(pod -> pod.containers().get(attempt.container()))
                .orElse(null);
        if (history != null && history.current() instanceof ContainerState.Exited exited
                && exited.reason().equals("StartError")) {
            return Optional.of(exited.message());
        }
        return Optional.empty();
    }

    /**
     * Sets up the network and pulls the image; returns whether both are ready. They come first, because the environment
     * may contain the pod IP and the command may come from the image.
     */
    private boolean provide(Pod pod, Action.Start start, PodState work)
            throws ConfigurationMissing, IOException, InterruptedException {
        Container container = start.container();
        Optional<String> refusal = runtime.refusesImages() ? UserImages.refusal(pod, container) : Optional.empty();
        if (refusal.isPresent()) {
            recordFailure(pod, start, work, "ErrImageNeverPull", refusal.get());
            return false;
        }
        runtime.openNetwork(start.attempt().pod(), Launches.network(pod));
        Image image = Launches.image(container, credentials(pod));
        switch (runtime.image(start.attempt(), image)) {
            case ImageState.Ready(String event) -> {
                if (!event.isEmpty()) {
                    reports.tell(pod, container, "Pulled", event);
                }
                return true;
            }
            case ImageState.Underway(boolean begun) -> {
                if (begun) {
                    reports.tell(pod, container, "Pulling", "Pulling image \"" + image.reference() + "\"");
                }
                work.obstacles.put(container.getName(),
                        new Obstacle("ContainerCreating", "", clock.instant().plus(PULL_POLL_INTERVAL)));
            }
            case ImageState.Missing(String reason, String message) -> recordFailure(pod, start, work, reason, message);
        }
        return false;
    }

    /** Reads the pod's imagePullSecrets. Missing ones are skipped, as in the kubelet. */
    private List<String> credentials(Pod pod) throws ConfigurationMissing {
        List<String> found = new ArrayList<>();
        List<LocalObjectReference> secrets = pod.getSpec().getImagePullSecrets();
        for (LocalObjectReference reference : secrets == null ? List.<LocalObjectReference>of() : secrets) {
            references.secret(pod.getMetadata().getNamespace(), reference.getName()).map(Secret::getData)
                    .map(data -> data.get(".dockerconfigjson"))
                    .ifPresent(text -> found.add(new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8)));
        }
        return found;
    }

    private Launch resolve(Pod pod, Action.Start start, PodState work)
            throws StartRefused, ConfigurationMissing, VolumeUnavailable, IOException, InterruptedException {
        Container container = start.container();
        PodLimits.mark(pod, start.attempt(), runtime);
        var made = work.volumes == null ? Map.<String, Path>of() : work.volumes;
        if (HostProgram.of(pod.getSpec(), container).filter(host -> host.mode().isPlainProcess()).isPresent()) {
            Environment own = Environment.of(container, volumes.fields(pod), references);
            return Launches.launch(pod, start, own, Volumes.mounts(pod, container, made, own),
                    Optional.empty(), home, Optional.empty());
        }
        Environment environment = Environment.of(container, volumes.fields(pod), references, network.variables(pod));
        return Launches.launch(pod, start, environment,
                mounts(pod, start, Volumes.mounts(pod, container, made, environment)),
                companion(pod, container), home, runtime.imageUser(Launches.image(container, List.of())));
    }

    /** Returns the container's mounts, plus the node's files for paths that it does not mount itself. */
    private List<Mount> mounts(Pod pod, Action.Start start, List<Mount> own) throws IOException, InterruptedException {
        if (runtime.lacks().contains(Lack.MOUNTS)) {
            return own;
        }
        PodUid uid = start.attempt().pod();
        Path directory = runtime.volumes(uid).resolve(NAMES);
        List<Mount> provided = new ArrayList<>();
        Optional<String> address = runtime.address(uid);
        if (address.isPresent()) {
            provided.add(HostsFile.write(pod, address.get(), !runtime.runsImages(), directory));
        }
        provided.addAll(network.names(pod, directory));
        new TerminationMessages(runtime).create(start.container(), start.attempt()).ifPresent(provided::add);
        List<Mount> all = new ArrayList<>(own);
        for (Mount file : provided) {
            if (all.stream().noneMatch(mount -> mount.target().equals(file.target()))) {
                all.add(file);
            }
        }
        return all;
    }

    /** Returns the running attempt of an ephemeral container's target, if it has one. */
    private Optional<Attempt> companion(Pod pod, Container container) throws StartRefused, IOException {
        Optional<String> target = EphemeralContainers.target(pod, container.getName());
        if (target.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(runtime.observe(new PodUid(pod.getMetadata().getUid()))
                .flatMap(observed -> Optional.ofNullable(observed.containers().get(target.get())))
                .map(ContainerHistory::current).filter(ContainerState.Running.class::isInstance)
                .map(ContainerState::attempt).orElseThrow(() -> new StartRefused("CreateContainerError",
                        "target container \"" + target.get() + "\" is not running")));
    }

    private void recordFailure(Pod pod, Action.Start start, PodState work, String reason, String message) {
        work.postStart.remove(start.attempt());
        Obstacle before = work.obstacles.put(start.container().getName(),
                new Obstacle(reason, message, clock.instant().plus(RETRY)));
        if (before == null || !before.message().equals(message)) {
            reports.warn(pod, start.container(), "Failed", "Error: " + message);
        }
    }

    private void runHook(Pod pod, Container container, LifecycleHandler hook, Attempt attempt, PodState work) {
        try {
            Optional<String> failure = findHookFailure(container, hook, attempt);
            if (failure.isEmpty()) {
                work.postStart.remove(attempt);
            } else {
                String message = StartFailure.HOOK + (failure.get().isBlank() ? "" : ": " + failure.get());
                reports.warn(pod, container, "FailedPostStartHook", message);
                work.postStart.replace(attempt, Optional.of(message));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        changed.accept(attempt);
    }

    /** A program that has ended by itself before its hook keeps its own outcome. */
    private Optional<String> findHookFailure(Container container, LifecycleHandler hook, Attempt attempt)
            throws InterruptedException {
        try {
            Optional<String> failure = hooks.run(attempt, container, hook, HOOK_TIMEOUT);
            if (failure.isPresent() && runtime.awaitExit(attempt, EXIT_DELAY)) {
                log.info("container {} has ended before its postStart hook could succeed", attempt);
                return Optional.empty();
            }
            return failure;
        } catch (IOException | RuntimeException e) {
            log.error("cannot run the postStart hook of container {}", attempt, e);
            return Optional.of(e.toString());
        }
    }
}
