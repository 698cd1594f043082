package dev.highlander.controlplane.conformance;

import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** Edits objects that controllers write concurrently. */
final class RetryingEdits {
    private static final Duration BOUND = Duration.ofSeconds(60);

    private RetryingEdits() {}

    /** Updates an object, retrying on conflict. */
    static <T> T edited(Resource<T> object, UnaryOperator<T> change) {
        return withoutConflict(() -> object.edit(change));
    }

    /** Updates an object's status, retrying on conflict. */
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
