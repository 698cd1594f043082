package dev.highlander.workloads.controller;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.guard.lease.LeasePauses;
import dev.highlander.workloads.guard.lease.LeaseWatch;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.desired.DesiredState;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Overrides;
import dev.highlander.workloads.pipeline.status.StatusCache;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Carries out the {@link WorkloadOrders} that pause a workload or the tenant. */
final class PauseOrders {
    private static final int MAX_REASON_LENGTH = 200;
    private static final int MAX_NAMED = 5;

    private final ControllerContext context;
    private final KubernetesClient client;
    private final DesiredStates desiredStates;
    private final Overrides overrides;
    private final InjectedReports injected;
    private final LeaseWatch leases;
    private final InstantSource clock;
    private final String tenant;
    /** Whether the tenant's ConfigMap is out of reach, so that only a workload's status shows a pause. */
    private final boolean observer;

    PauseOrders(ControllerContext context) {
        this.context = context;
        this.client = context.client;
        this.desiredStates = context.desired;
        this.overrides = context.overrides;
        this.injected = context.injectedReports;
        this.leases = context.leases;
        this.clock = context.clock;
        this.tenant = context.settings.identity().tenant();
        this.observer = context.access != ControllerContext.Access.CLUSTER;
    }

    String pause(WorkloadKey key, String reason) {
        if (desiredStates.declared(key) instanceof DesiredState.Absent && injected.of(key).isEmpty()) {
            throw new OrderRefusedException("nobody wants " + key);
        }
        Optional<Pause> earlier = addPause(Optional.of(key), reason);
        if (earlier.isPresent()) {
            return key + describeEarlierPause(earlier.get());
        }
        return key + " is paused: its program runs on, and it is not failed over, replaced or rolled out until `"
                + unpauseCommand(key) + "`; to stop it, suspend it";
    }

    String pauseTenant(String reason) {
        Optional<Pause> earlier = addPause(Optional.empty(), reason);
        if (earlier.isPresent()) {
            return tenant() + describeEarlierPause(earlier.get());
        }
        return tenant()
                + " is paused: its programs run on, and none is failed over, replaced or rolled out until `highlander unpause --all`";
    }

    String unpause(WorkloadKey key) {
        Overrides.Removal removal = overrides.removePause(Optional.of(key));
        boolean removed = removal.removed();
        LeasePauses pauses = new LeasePauses(client);
        try {
            for (String lease : pauses.leasesOf(key)) {
                removed |= LeasePauses.isDirect(pauses.remove(key.namespace(), lease));
            }
        } catch (IOException | KubernetesClientException e) {
            throw new OrderRefusedException(
                    key + " has no pause in the tenant's ConfigMap now, but one on its Lease may remain: "
                            + e.getMessage());
        }
        if (removal.tenantPaused()) {
            return key + (removed ? " has no pause of its own any more" : " has no pause of its own")
                    + ", but stays paused with " + tenant() + " until `highlander unpause --all`";
        }
        return key + (removed ? " is unpaused: failovers and changes that have waited go ahead" : " was not paused");
    }

    String unpauseTenant() {
        Overrides.Removal removal = overrides.removePause(Optional.empty());
        String result = tenant()
                + (removal.removed()
                        ? " is unpaused: failovers and changes that have waited go ahead"
                        : " was not paused");
        List<WorkloadKey> left = removal.pausedWorkloads();
        if (left.isEmpty()) {
            return result;
        }
        List<String> named = left.stream().limit(MAX_NAMED).map(WorkloadKey::toString).toList();
        String more = left.size() > MAX_NAMED ? " and " + (left.size() - MAX_NAMED) + " more" : "";
        return result + "; still paused by name: " + String.join(", ", named) + more;
    }

    void refuseRestartIfPaused(WorkloadKey key) {
        Optional<Pause> pause = overrides.storedPause(key);
        boolean onLease = isPausedOnLease(key);
        boolean inStatus = observer && isPausedInStatus(key);
        if (pause.isPresent() || onLease || inStatus) {
            boolean withTenant = pause.isPresent() && pause.get().tenant();
            String command = withTenant ? "highlander unpause --all" : unpauseCommand(key);
            throw new OrderRefusedException(
                    key + " is paused, so it is not restarted; first run `" + command + "`");
        }
    }

    /** Returns the earlier pause, if there is one. */
    private Optional<Pause> addPause(Optional<WorkloadKey> key, String reason) {
        if (reason.codePointCount(0, reason.length()) > MAX_REASON_LENGTH
                || reason.chars().anyMatch(Character::isISOControl)) {
            throw new OrderRefusedException("the reason must be one line of at most " + MAX_REASON_LENGTH
                    + " characters; nothing was paused");
        }
        return overrides.addPause(key, clock.instant().truncatedTo(ChronoUnit.SECONDS), reason.strip());
    }

    private static String describeEarlierPause(Pause pause) {
        String since = pause.since().isEmpty() ? "" : ", since " + pause.since();
        String reason = pause.reason().isEmpty() ? "" : ": " + pause.reason();
        return " was paused already" + since + reason;
    }

    private boolean isPausedOnLease(WorkloadKey key) {
        for (Pod pod : context.podsOf(key)) {
            Optional<String> lease = GuardedPod.lease(pod);
            Optional<LeaseWatch.Seen> seen = lease.flatMap(name -> leases.latest(key.namespace() + "/" + name));
            if (seen.isPresent() && LeasePauses.isDirect(seen.get().record().get(LeaseRecord.Field.PAUSED))) {
                return true;
            }
        }
        return false;
    }

    private boolean isPausedInStatus(WorkloadKey key) {
        Optional<WorkloadStatus> status = desiredStates.resource(key).flatMap(StatusCache::stored);
        return status.isPresent() && status.get().condition(Condition.PAUSED).isPresent();
    }

    private static String unpauseCommand(WorkloadKey key) {
        return "highlander unpause " + key.namespace() + "/" + key.name();
    }

    private String tenant() {
        return "tenant " + tenant;
    }
}
