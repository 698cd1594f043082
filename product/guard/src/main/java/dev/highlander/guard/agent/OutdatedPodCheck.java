package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.internal.pod.FlatTemplate;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.LeaseRecord;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The rule for the old pods of a workload with standbys: a pod may start the program only if it runs what has served last, or is up to date. So the old
 * revision comes back after a broken update, and an update or an undo always has a pod that may start. Thread-safe. A pod is up to date:
 *
 * <ul>
 * <li>in a Deployment or StatefulSet, if it has the present template. Also if that object is gone, or the agent's Role of 0.5.0 may not read it;
 * <li>in a standby object, if it has the present template of the primary;
 * <li>in a process, unless it is older than the pod that has served last, because the leader creates pods from the present spec.
 * </ul>
 */
final class OutdatedPodCheck {
    private final String namespace;
    private final Consumer<String> log;
    private final AtomicBoolean wasOutdated = new AtomicBoolean();

    OutdatedPodCheck(String namespace, Consumer<String> log) {
        this.namespace = namespace;
        this.log = log;
    }

    /**
     * Whether the pod must not start the program. Makes no request if it runs what has served last.
     *
     * @param primary present for a pod of a standby object
     */
    boolean isOutdated(PodView own, Optional<StandbyObject.Primary> primary, LeaseRecord lease, KubernetesApi api)
            throws IOException {
        ServedRevision served = ServedRevision.in(lease);
        // No rollout replaces a standby object that was left behind, so there the image alone is not enough.
        boolean servedLast = primary.isPresent()
                ? served.equals(ServedRevision.of(own))
                : served.image().equals(own.mainImage());
        boolean outdated = !servedLast && !isUpToDate(own, primary, served, api);
        if (!wasOutdated.getAndSet(outdated) && outdated) {
            log.accept("this pod does not take over, because its image could be older than the last that has served;"
                    + " let the update finish, or undo it image=" + own.mainImage() + " served=" + served.image());
        }
        return outdated;
    }

    private boolean isUpToDate(PodView own, Optional<StandbyObject.Primary> primary, ServedRevision served,
            KubernetesApi api) throws IOException {
        if (primary.isPresent()) {
            // After both objects were given a new image they are equal, but an old pod still has its own.
            return StandbyPolicy.Standing.of(own, primary.get()) == StandbyPolicy.Standing.CURRENT
                    && own.mainImage().equals(primary.get().images().get(own.mainName()));
        }
        return own.has(Variable.GUARD_LABELS_HOLDER)
                ? !hasOldTemplate(own, api)
                : !ServedRevision.of(own).isOlderThan(served);
    }

    /** Does not read from a cache, whose template could be older than the Lease. */
    private boolean hasOldTemplate(PodView own, KubernetesApi api) throws IOException {
        Optional<String> owner = own.owner();
        return owner.isPresent() && FlatTemplate.read(api, "/apis/apps/v1/namespaces/" + namespace + "/" + owner.get())
                .filter(template -> !matches(own, template)).isPresent();
    }

    /** The images' names are not compared, because a webhook may rewrite them in each pod. */
    private static boolean matches(PodView own, FlatTemplate template) {
        String image = template.images().getOrDefault(own.mainName(), "");
        return (!image.contains("@") || own.mainImage().endsWith(image.substring(image.indexOf('@'))))
                && Stream.of(StandbyObject.REVISION, FlatTemplate.PROGRAM)
                        .allMatch(name -> own.annotation(name).equals(template.annotation(name)));
    }
}
