package dev.highlander.bench.workloads;

import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.resources.Workload;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.ControllerEnvironment;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A singleton controller with connections of its own, whose requests are counted. It leads without an election. */
final class BenchController implements AutoCloseable {
    final RequestCount count;
    final Milestones milestones;
    final KubernetesClient client;
    final WorkloadController controller;
    private final TimeSource time;

    BenchController(String id, List<Workload> workloads, Path kubeconfig, TimeSource time, InstantSource clock) {
        this.time = time;
        count = new RequestCount(time);
        milestones = new Milestones(workloads.size());
        Config config = new ConfigBuilder(Kubeconfigs.read(kubeconfig)).withRequestRetryBackoffLimit(0)
                .build();
        client = new KubernetesClientBuilder().withConfig(config).withHttpClientFactory(count.factory()).build();
        controller = WorkloadController.start(client,
                WorkloadSettings.of(new RenderIdentity(id, "bench", "bench"), "default", false), workloads,
                ControllerEnvironment.of(clock, time),
                milestones);
    }

    void awaitSync() throws InterruptedException {
        while (!controller.queries().synced()) {
            Meters.pause(time, Duration.ofMillis(50));
        }
    }

    void lead(long epoch) {
        controller.lead(new Owner(epoch));
    }

    @Override
    public void close() {
        controller.close();
        client.close();
    }

    private record Owner(long epoch) implements Authority {
        @Override
        public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
            return action.run();
        }
    }
}
