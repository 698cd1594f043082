package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.network.LoopbackAddresses.NotAllowedException;
import dev.highlander.controlplane.node.network.dns.Questions;
import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The {@code kube-dns} Service, which defines the cluster DNS address.
 *
 * @param address its cluster IP
 */
record KubeDnsService(String address) {
    private static final String NAMESPACE = "kube-system";
    private static final String NAME = "kube-dns";
    private static final int PORT = 53;
    static final NamespacedName KEY = NamespacedName.of(NAMESPACE, NAME);

    /**
     * Finds or creates the Service. It gets the conventional address, unless another cluster on this machine uses that.
     *
     * @throws NotAllowedException if the address cannot be added to loopback
     */
    static KubeDnsService find(KubernetesClient client, LoopbackAddresses addresses, ServiceRange range)
            throws NotAllowedException, InterruptedException {
        Service found = client.services().inNamespace(NAMESPACE).withName(NAME).get();
        if (found == null) {
            found = create(client, isFree(range.nameServer()) ? range.nameServer() : null);
        }
        String address = found.getSpec().getClusterIP();
        addresses.add(address);
        return new KubeDnsService(address);
    }

    private static Service create(KubernetesClient client, @Nullable String address) {
        Service service = new ServiceBuilder().withNewMetadata().withNamespace(NAMESPACE).withName(NAME)
                .addToLabels("k8s-app", NAME).addToLabels("kubernetes.io/cluster-service", "true").endMetadata()
                .withNewSpec().withClusterIP(address)
                .addNewPort().withName("dns").withPort(PORT).withProtocol("UDP").endPort()
                .addNewPort().withName("dns-tcp").withPort(PORT).withProtocol("TCP").endPort()
                .endSpec().build();
        try {
            return client.resource(service).create();
        } catch (KubernetesClientException e) {
            if (address != null && e.getCode() == 422) {
                return create(client, null); // the address is already allocated to another Service
            }
            throw e;
        }
    }

    private static boolean isFree(String address) {
        try (DatagramSocket trial = new DatagramSocket(new InetSocketAddress(address, PORT))) {
            return trial.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the DNS server at this address serves the cluster with the given identity. */
    boolean answersFor(String identity) {
        return Questions.identityAt(address, PORT).filter(identity::equals).isPresent();
    }
}
