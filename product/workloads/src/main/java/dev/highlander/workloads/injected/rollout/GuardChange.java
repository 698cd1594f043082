package dev.highlander.workloads.injected.rollout;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.rollout.BlockedRollout;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.PagedList;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.placement.NodeFit;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves on a rollout in which an object gains or loses its guard. The scheduler keeps guarded and unguarded pods apart meanwhile.
 *
 * <ol>
 * <li>An unguarded object loses its standbys: its standby object is scaled to 0, and its Services no longer select the holder.
 * <li>The old pod of a {@link BlockedRollout} is stopped.
 * <li>When the guarded pods are gone, the unguarded one that they have kept from being scheduled is replaced. The scheduler would take up to five minutes
 * to try it again.
 * </ol>
 *
 * <p>A pause holds back whatever would stop a guarded pod, and so does a lost pod with an unfenced volume.
 */
record GuardChange(LeaderApi leader) {
    static final String FIELD_MANAGER = "highlander-guard";
    private static final Logger log = LoggerFactory.getLogger(GuardChange.class);

    /** Takes the steps that are due. Returns false after an error, which must not hold up the object's other repairs. */
    boolean proceed(ObjectName name, GuardTarget target, GuardReport guard) {
        boolean mayStopPods = mayStopPods(target, guard);
        try {
            Subject subject = leader.reader().get(name).map(Subject::new).orElse(null);
            if (subject != null && subject.isUnguarded()) {
                // With several replicas, the user has asked for several unguarded pods.
                if (mayStopPods && subject.replicas() <= 1) {
                    removeStandbys(name, subject);
                }
                if (target.hasVanished()) {
                    leader.reader().client().pods().inNamespace(name.namespace()).withLabelSelector(subject.selector())
                            .list().getItems().stream().filter(pod -> NodeFit.isUnschedulable(pod) && subject.owns(pod))
                            .forEach(leader.api()::delete);
                }
            }
            if (mayStopPods && name.type() == Deployment.class && !target.hasVanished()) {
                stopBlockers(name);
            }
            return true;
        } catch (KubernetesClientException | IOException e) {
            if (e instanceof KubernetesClientException conflict && ApiErrors.isConflict(conflict)) {
                throw conflict;
            }
            leader.events().warning(
                    new EventSubject(target.key(), Optional.empty(), target.injected().orElseThrow().object()),
                    Reason.WriteFailed, "its rollout cannot be finished: " + e.getMessage());
            return false;
        }
    }

    static boolean mayStopPods(GuardTarget target, GuardReport guard) {
        return target.podsByLease().isEmpty()
                || (guard.under(target.pause()).pause().isEmpty() && !guard.waitsForUnfencedVolume());
    }

    private void removeStandbys(ObjectName name, Subject subject) {
        subject.standbys(leader.reader()).ifPresent(this::scaleToZero);
        for (Service service : PagedList.filter(leader.reader().client().services().inNamespace(name.namespace()),
                (Service each) -> selectsHolderOf(each, subject))) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.withObject("/spec/selector").putNull(PodLayout.ROLE_LABEL);
            leader.api().patch(service, patch);
        }
    }

    private void stopBlockers(ObjectName name) throws IOException {
        Optional<BlockedRollout> rollout = BlockedRollout
                .read(new ClientApi(leader.reader().client(), ApiReader.LEASE_TIMEOUT), name.namespace(), name.name());
        if (rollout.isPresent()) {
            for (BlockedRollout.Blocker set : rollout.get().blockers()) {
                leader.api().stopReplicaSet(name.namespace(), set.name(), set.version());
                log.info("stopping the old pod, which blocks the rollout object=\"{}\" replicaSet={}", name,
                        set.name());
            }
        }
    }

    private void scaleToZero(Deployment standbys) {
        leader.api().scale(standbys, 0, FIELD_MANAGER);
        log.info("scaled to 0, because the injected guard was removed object=\"{}\"", ObjectName.of(standbys));
    }

    /** No unguarded pod gets the holder's label, and {@code kubectl rollout undo} restores no Service. */
    private static boolean selectsHolderOf(Service service, Subject subject) {
        Map<String, String> selector = new HashMap<>(service.getSpec().getSelector());
        return selector.remove(PodLayout.ROLE_LABEL) != null && !selector.isEmpty()
                && subject.pod().getMetadata().getLabels().entrySet().containsAll(selector.entrySet());
    }
}
