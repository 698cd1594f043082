package dev.highlander.controlplane.client;

import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.http.Handler;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Creates fabric8 clients that call an API server in the same JVM, each as a given user.
 *
 * <p>The clients ignore the environment and kubeconfig files, and neither throttle nor retry requests. Closing a client
 * ends its watches. All clients of one instance share the serialization, which is expensive to create.
 */
public final class LocalClients {
    /** A backstop against hanging requests, longer than the server's own timeout of 60 s. */
    private static final int REQUEST_MILLIS = (int) TimeUnit.SECONDS.toMillis(70);
    private static final int UNLIMITED = 1_000_000;

    private final Handler handler;
    private final KubernetesSerialization serialization;

    public LocalClients(Handler handler) {
        this(handler, new KubernetesSerialization());
    }

    /** Uses the given serialization for all clients. */
    public LocalClients(Handler handler, KubernetesSerialization serialization) {
        this.handler = handler;
        this.serialization = serialization;
    }

    /** Creates a single client with its own serialization. */
    public static KubernetesClient create(Handler handler, TrustedUser user) {
        return new LocalClients(handler).client(user);
    }

    /** Creates a client that acts as the user, in the namespace {@code default}. The caller must close it. */
    public KubernetesClient client(TrustedUser user) {
        return client(user, Map.of());
    }

    /** Like {@link #client(TrustedUser)}, and adds the headers to every request. */
    public KubernetesClient client(TrustedUser user, Map<String, String> headers) {
        return new KubernetesClientBuilder().withConfig(config(user, headers))
                .withKubernetesSerialization(serialization)
                .withHttpClientFactory(new LocalHttpClientFactory(handler, user))
                .withTaskExecutorSupplier(new Tasks()).build();
    }

    private static Config config(TrustedUser user, Map<String, String> headers) {
        return new ConfigBuilder(Config.empty()).withMasterUrl("http://local/").withUsername(user.name())
                .withNamespace("default").withCustomHeaders(headers).withRequestTimeout(REQUEST_MILLIS)
                .withRequestRetryBackoffLimit(0)
                .withMaxConcurrentRequests(UNLIMITED).withMaxConcurrentRequestsPerHost(UNLIMITED)
                .withWatchReconnectInterval(200).withWatchReconnectLimit(-1).withUserAgent("highlander").build();
    }

    /** The executor for fabric8's informers and watches. */
    private static final class Tasks implements KubernetesClientBuilder.ExecutorSupplier {
        private final ExecutorService threads = Executors
                .newThreadPerTaskExecutor(Thread.ofVirtual().name("local-client-", 0).factory());

        @Override
        public ExecutorService get() {
            return threads;
        }

        @Override
        public void onClose(java.util.concurrent.Executor executor) {
            // Do not await termination: a task that closes its own client would deadlock.
            threads.shutdownNow();
        }
    }
}
