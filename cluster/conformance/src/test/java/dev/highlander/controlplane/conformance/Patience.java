package dev.highlander.controlplane.conformance;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** Waits for what a cluster does by itself. */
final class Patience {
    private static final Duration BOUND = Duration.ofSeconds(30);

    private Patience() {}

    /** Changes an object that controllers write too: read and changed again when one of them came in between. */
    static <T> T edited(Resource<T> object, UnaryOperator<T> change) {
        return withoutConflict(() -> object.edit(change));
    }

    /** The same for its status. */
    static <T> T statusEdited(Resource<T> object, UnaryOperator<T> change) {
        return withoutConflict(() -> object.editStatus(change));
    }

    private static <T> T withoutConflict(Callable<T> readAndWrite) {
        return await().atMost(BOUND).pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsMatching(
                        e -> e instanceof KubernetesClientException refusal && refusal.getCode() == 409)
                .until(readAndWrite, _ -> true);
    }
}
