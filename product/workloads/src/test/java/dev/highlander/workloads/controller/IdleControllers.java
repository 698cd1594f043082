package dev.highlander.workloads.controller;

import static org.awaitility.Awaitility.await;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.workloads.guard.lease.LeaseWatch;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tells when a test may advance the clock. A controller times a Lease or a pod from the moment at which it sees a change. If the clock jumps
 * before that moment, the timer starts after the jump and never expires.
 */
final class IdleControllers {
    private IdleControllers() {}

    /** Whether the controllers have the latest version of each Lease and pod that they follow, and have reconciled it. */
    static boolean areIdle(List<WorkloadController> controllers, KubernetesClient client) {
        if (!controllers.stream().allMatch(WorkloadController::isIdle)) {
            return false;
        }
        Versions stored = Versions.read(client);
        for (WorkloadController controller : controllers) {
            if (!hasLeases(controller.context(), stored.leases)
                    || !stored.pods.entrySet().containsAll(versionsByName(controller.queries().pods()).entrySet())
                    || !controller.isIdle()) {
                return false;
            }
        }
        // A reconciliation that ended during this check may have written something.
        return stored.equals(Versions.read(client));
    }

    /** Has these leaders reconcile every workload once more, so that a test can check what they did not do. */
    static void reconcileAll(KubernetesClient client, WorkloadController... controllers) {
        for (WorkloadController controller : controllers) {
            await("its caches are synced").until(controller.queries()::synced);
            controller.tasks().recheck(_ -> true);
        }
        await("the controllers are idle").until(() -> areIdle(List.of(controllers), client));
    }

    private record Versions(Map<String, String> leases, Map<String, String> pods) {
        static Versions read(KubernetesClient client) {
            return new Versions(
                    versionsByName(
                            client.leases().inAnyNamespace().withLabel(LeaseRecord.LABEL, "true").list().getItems()),
                    versionsByName(client.pods().inAnyNamespace().list().getItems()));
        }
    }

    /** The replay waits for a delivery in progress, so the work queue has been notified of every version that it shows. */
    private static boolean hasLeases(ControllerContext context, Map<String, String> stored) {
        Map<String, String> cached = new ConcurrentHashMap<>();
        LeaseWatch.Listener collector = (name, lease, _) -> lease.ifPresent(found -> cached.put(name, found.version()));
        context.leases.subscribeAndReplay(collector);
        context.leases.unsubscribe(collector);
        return Stream.concat(stored.keySet().stream(), cached.keySet().stream()).filter(context.holders::follows)
                .allMatch(name -> Objects.equals(stored.get(name), cached.get(name)));
    }

    private static Map<String, String> versionsByName(List<? extends HasMetadata> objects) {
        Map<String, String> versions = new HashMap<>();
        for (HasMetadata object : objects) {
            versions.put(NamespacedName.of(object).toString(), object.getMetadata().getResourceVersion());
        }
        return versions;
    }
}
