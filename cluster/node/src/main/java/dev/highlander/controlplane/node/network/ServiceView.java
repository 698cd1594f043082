package dev.highlander.controlplane.node.network;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.node.network.Frontend.Backend;
import dev.highlander.controlplane.node.network.Frontend.Listen;
import dev.highlander.controlplane.node.network.Frontend.Protocol;
import dev.highlander.controlplane.node.network.dns.ClusterZone;
import dev.highlander.reconcile.NamespacedName;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The informer caches of Services, EndpointSlices and Namespaces. Thread-safe. */
final class ServiceView implements ClusterZone.Directory {
    private static final String OWNER = "kubernetes.io/service-name";
    private static final String BY_SERVICE = "service";
    private static final String BY_ADDRESS = "address";
    static final NamespacedName API = NamespacedName.of("default", "kubernetes");

    private final Informer<Service> services;
    private final Informer<EndpointSlice> slices;
    private final Informer<Namespace> namespaces;

    ServiceView(KubernetesClient client, Informers informers) {
        this.services = informers.watch(client, Service.class).index(BY_ADDRESS,
                service -> Frontend.hasAddress(service) ? List.of(service.getSpec().getClusterIP()) : List.of())
                .start();
        this.slices = informers.watch(client, EndpointSlice.class).index(BY_SERVICE,
                slice -> ownerOf(slice).stream().map(NamespacedName::toString).toList()).start();
        this.namespaces = informers.watch(client, Namespace.class).start();
    }

    /** Reports each Service whose spec or endpoints change. */
    void follow(Consumer<NamespacedName> changed) {
        services.feed(service -> List.of(NamespacedName.of(service)), changed);
        slices.feed(ServiceView::ownerOf, changed);
    }

    /** Runs an action once, as soon as there is a Service other than the cluster's own two. */
    void onFirstUserService(Runnable action) {
        AtomicBoolean hasRun = new AtomicBoolean();
        services.feed(service -> List.of(NamespacedName.of(service)), name -> {
            if (!name.equals(API) && !name.equals(KubeDnsService.KEY) && hasRun.compareAndSet(false, true)) {
                action.run();
            }
        });
    }

    Collection<Service> services() {
        return services.list();
    }

    @Nullable
    Service service(NamespacedName name) {
        return services.get(name.toString());
    }

    @Override
    public @Nullable Service service(String namespace, String name) {
        return services.get(namespace + "/" + name);
    }

    @Override
    public @Nullable Service at(String address) {
        return services.byIndex(BY_ADDRESS, address).stream().findFirst().orElse(null);
    }

    @Override
    public List<EndpointSlice> slices(Service service) {
        return slices.byIndex(BY_SERVICE, NamespacedName.of(service).toString());
    }

    @Override
    public boolean hasNamespace(String name) {
        return namespaces.get(name) != null;
    }

    /** Returns the cluster's identity: the UID of {@code kube-system}. */
    String identity() {
        Namespace system = namespaces.get("kube-system");
        return system == null ? "unknown" : system.getMetadata().getUid();
    }

    /** Returns the address of the {@code kubernetes} Service, if it exists. */
    Optional<Listen> apiServer() {
        Service service = service(API);
        return service == null || !Frontend.hasAddress(service) || service.getSpec().getPorts().isEmpty()
                ? Optional.empty()
                : Optional.of(new Listen(Protocol.TCP, service.getSpec().getClusterIP(),
                        service.getSpec().getPorts().getFirst().getPort()));
    }

    /** Returns the API server's real endpoint. */
    Optional<Backend> apiServerItself() {
        Service service = service(API);
        return service == null
                ? Optional.empty()
                : Frontend.of(service, slices(service), "").stream().flatMap(front -> front.backends().stream())
                        .findFirst();
    }

    private static List<NamespacedName> ownerOf(EndpointSlice slice) {
        String owner = requireNonNullElse(slice.getMetadata().getLabels(), Map.<String, String>of()).get(OWNER);
        return owner == null || owner.isEmpty()
                ? List.of()
                : List.of(NamespacedName.of(slice.getMetadata().getNamespace(), owner));
    }
}
