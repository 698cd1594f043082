package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.internal.pod.FlatTemplate;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps a pod that an unfinished update has left behind from starting an older image than the program has run. It concerns the pods of a workload with
 * standbys, except those in a standby object, for which {@link StandbyPolicy} decides. Thread-safe.
 *
 * <ol>
 * <li>A pod whose image is the last that has served may start. So the old revision comes back after a broken update.
 * <li>A pod with the present template of its Deployment or StatefulSet may start. So an update or an undo always has a pod that may. The pod may also
 * start if that object is gone, or if the agent has a Role of 0.5.0 or earlier, which does not allow reading it.
 * <li>The leader creates a process's pods from its present spec. So such a pod may start unless it is older than the pod that has served last.
 * </ol>
 */
final class OutdatedPodCheck {
    /** The annotation of a declared workload's pods with a digest of their image name, command and environment. */
    private static final String PROGRAM = "highlander.plexobject.io/program";

    private final String namespace;
    private final Consumer<String> log;
    private final AtomicBoolean wasOutdated = new AtomicBoolean();

    OutdatedPodCheck(String namespace, Consumer<String> log) {
        this.namespace = namespace;
        this.log = log;
    }

    /** Whether the pod must not start the program. Makes no request if its image has served last. */
    boolean isOutdated(PodView own, LeaseRecord lease, KubernetesApi api) throws IOException {
        String served = lease.get(Field.SERVED_REVISION);
        boolean outdated = !own.isInStandbyObject() && !served.endsWith("," + own.mainImage())
                && (own.has(Variable.GUARD_LABELS_HOLDER)
                        ? hasOldTemplate(own, api)
                        : own.created().toString().compareTo(served.split(",", -1)[0]) < 0); // these times sort as text
        if (!wasOutdated.getAndSet(outdated) && outdated) {
            log.accept("this pod does not take over, because its image could be older than the last that has served;"
                    + " let the update finish, or undo it image=" + own.mainImage() + " served="
                    + served.substring(served.indexOf(',') + 1));
        }
        return outdated;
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
                && Stream.of(StandbyObject.REVISION, PROGRAM)
                        .allMatch(name -> own.annotation(name).equals(template.annotation(name)));
    }
}
