package dev.highlander.app.controller.admission;

import dev.highlander.app.cli.Periodic;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.injected.label.LabelWebhooks;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One controller's part of the label's webhooks, behind the chart's Service. It needs neither a leader nor the lease store. */
public final class ServiceWebhook implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceWebhook.class);
    private static final Duration ROUND = Duration.ofSeconds(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    /** For the API server and kube-proxy to learn that this pod has left the Service. */
    private static final Duration DRAIN = Duration.ofSeconds(2);

    private final Informers informers = new Informers();
    private final WebhookCertificate certificate;
    private final WebhookServer server;
    private final Informer<Pod> controllers;
    private final Optional<CaBundles> bundles;
    private final WebhookEndpoints endpoints;
    private final Periodic rounds;
    // Guarded by this.
    private boolean closed;

    /**
     * The webhook's Service and pod.
     *
     * @param namespace the namespace of the Service and of the controllers' pods
     * @param tlsDir has {@code tls.crt} and {@code tls.key}; if empty, the controller makes its own certificate
     */
    public record Place(String namespace, String service, String pod, String tenant, InetSocketAddress address,
            Optional<Path> tlsDir) {
        /** The name of both webhook configurations. */
        String configuration() {
            return service + "." + namespace + ".highlander.plexobject.io";
        }
    }

    /** Listens, and joins the Service in the background. */
    public ServiceWebhook(KubernetesClient client, Place place, LabelWebhooks admission, TimeSource time,
            InstantSource clock)
            throws IOException {
        ClientApi api = new ClientApi(client, REQUEST_TIMEOUT);
        this.certificate = place.tlsDir.isPresent()
                ? WebhookCertificate.Mounted.read(place.tlsDir.get())
                : new WebhookCertificate.Own(place.pod, place.service + "." + place.namespace + ".svc", clock);
        this.server = WebhookServer.startPerCaller(place.address, certificate.current(), false, admission::respond);
        LabelWebhooks.warmUp();
        this.controllers = informers.watch(client, Pod.class).inNamespace(place.namespace)
                .withLabel("highlander.plexobject.io/controls", place.tenant).start();
        this.bundles = certificate.authority().map(own -> new CaBundles(informers, api, place.configuration(), own));
        this.endpoints = new WebhookEndpoints(api, place.namespace, place.pod,
                address -> WebhookEndpoints.probe(address, server.port()));
        this.rounds = Periodic.start("webhook", ROUND, time, this::round);
        // At once, so that the label works by the time that `helm install --wait` returns.
        var _ = informers.whenSynced().thenRunAsync(this::round, Thread.ofVirtual().name("webhook")::start)
                .exceptionally(e -> {
                    LOG.debug("the webhook's first round has failed, and is repeated", e);
                    return null;
                });
    }

    int port() {
        return server.port();
    }

    synchronized void round() {
        if (closed || !informers.synced()) {
            return;
        }
        List<Pod> pods = controllers.list();
        try {
            server.use(certificate.current());
            endpoints.removeSilent(pods);
            if (bundles.isEmpty() || bundles.get()
                    .publish(pods.stream().map(pod -> pod.getMetadata().getName()).collect(Collectors.toSet()))) {
                endpoints.join(pods);
            }
        } catch (IOException e) {
            throw new KubernetesClientException(e.getMessage(), e);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        rounds.close();
        informers.close();
        try {
            endpoints.leave();
            Thread.sleep(DRAIN);
        } catch (IOException e) {
            LOG.warn("cannot leave the webhook's Service; another controller will remove this one error=\"{}\"",
                    e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            server.close();
        }
    }
}
