package dev.highlander.app.controller.config;

import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.LoadedConfig;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Supplies the workloads of the controller's own files. */
public final class LocalWorkloads implements WorkloadSupply {
    private static final Logger LOG = LoggerFactory.getLogger(LocalWorkloads.class);

    private final Consumer<HighlanderConfig> prepare;
    private volatile WorkloadSet current;
    private volatile Consumer<WorkloadSet> controller = _ -> {};

    private LocalWorkloads(HighlanderConfig config, Consumer<HighlanderConfig> prepare) {
        this.current = WorkloadSet.of(config);
        this.prepare = prepare;
    }

    public static LocalWorkloads of(HighlanderConfig config) {
        return new LocalWorkloads(config, _ -> {});
    }

    /** The same for {@code up}, which also creates their namespaces. */
    public static LocalWorkloads creatingNamespaces(HighlanderConfig config, KubernetesClient client) {
        ConfigNamespaces namespaces = new ConfigNamespaces(client, config.namespace());
        try {
            namespaces.create(config.workloads());
        } catch (KubernetesClientException e) {
            // The other workloads must also run with a full disk.
            LOG.warn("cannot create a namespace; `highlander reload` tries again error=\"{}\"", e.getMessage());
        }
        return new LocalWorkloads(config, next -> namespaces.create(next.workloads()));
    }

    @Override
    public WorkloadSet current() {
        return current;
    }

    @Override
    public void connect(Consumer<WorkloadSet> controller, Runnable stepDown) {
        this.controller = controller;
    }

    @Override
    public void accept(LoadedConfig files) {
        prepare.accept(files.config());
        current = WorkloadSet.of(files.config());
        controller.accept(current);
    }
}
