package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.env.PodFields;
import dev.highlander.controlplane.node.plan.Obstacle;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.internal.MachineFaults;
import dev.highlander.controlplane.node.volume.VolumeUnavailable;
import dev.highlander.controlplane.node.volume.Volumes;
import dev.highlander.host.StartFailure;
import dev.highlander.ownership.internal.ExponentialBackoff;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up a pod's volumes before its first container starts, and refreshes them when their sources change. */
final class PodVolumes implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PodVolumes.class);
    private static final ExponentialBackoff BACKOFF = ExponentialBackoff.doubling(Duration.ofSeconds(1),
            Duration.ofSeconds(64));

    private final ContainerRuntime runtime;
    private final Volumes volumes;
    private final ClientReferences references;
    private final ClientTokens tokens;
    private final PodReports reports;
    private final StartHealth health;
    private final InstantSource clock;
    private final String address;
    private final Map<String, Quantity> allocatable;

    PodVolumes(ContainerRuntime runtime, ClientReferences references, ClientTokens tokens, PodReports reports,
            StartHealth health, InstantSource clock, String address, Map<String, Quantity> allocatable) {
        this.runtime = runtime;
        this.volumes = new Volumes(references, tokens);
        this.references = references;
        this.tokens = tokens;
        this.reports = reports;
        this.health = health;
        this.clock = clock;
        this.address = address;
        this.allocatable = allocatable;
    }

    /** Returns the pod's downward API values. */
    PodFields fields(Pod pod) {
        String own = runtime.address(new PodUid(pod.getMetadata().getUid())).orElse(address);
        return new PodFields(pod, own, address, allocatable);
    }

    /**
     * Sets up or refreshes the volumes.
     *
     * @return what blocks the pod's first start, if anything
     */
    Optional<Obstacle> prepare(PodUid uid, Pod pod, PodState work) {
        boolean over = pod.getMetadata().getDeletionTimestamp() != null;
        if (runtime.virtual() || over) {
            return Optional.empty();
        }
        Obstacle before = work.preparation;
        if (before != null && clock.instant().isBefore(before.end(work.deadlines, clock.instant())) && !work.stale) {
            return Optional.of(before);
        }
        if (work.volumes != null && !work.stale && !tokens.hasTokens(uid.value())) {
            return Optional.empty();
        }
        work.stale = false; // Reset first, so that a concurrent change is not lost.
        references.follow(uid, pod);
        try {
            Map<String, Path> known = work.volumes == null ? Map.of() : work.volumes;
            work.volumes = volumes.prepare(fields(pod), runtime.volumes(uid), known);
            if (work.preparation != null) {
                work.machineFault = "";
            }
            work.preparation = null;
            work.preparationFailures = 0;
            return Optional.empty();
        } catch (IOException e) {
            if (work.volumes == null) {
                health.failed(work, e);
            }
            return hindered(pod, work, MachineFaults.describe(e));
        } catch (VolumeUnavailable e) {
            return hindered(pod, work, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            log.error("cannot set up the volumes of pod {}", uid, e);
            return hindered(pod, work, StartFailure.describe(e));
        }
    }

    /** Drops a deleted pod's watches and tokens. */
    void forget(PodUid uid) {
        references.unfollow(uid);
        tokens.forget(uid.value());
    }

    @Override
    public void close() {
        references.close();
    }

    private Optional<Obstacle> hindered(Pod pod, PodState work, String message) {
        reports.warn(pod, null, "FailedMount", message);
        if (work.volumes != null) {
            return Optional.empty(); // restarting containers can keep using the existing volumes
        }
        Duration wait = BACKOFF.delay(++work.preparationFailures);
        Obstacle obstacle = new Obstacle("ContainerCreating", message, clock.instant().plus(wait));
        work.preparation = obstacle;
        return Optional.of(obstacle);
    }
}
