package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.network.LoopbackAddresses.NotAllowedException;
import dev.highlander.controlplane.node.network.dns.Questions;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The service {@code kube-dns}, which says at which address the cluster's name server is.
 *
 * @param address its cluster address
 */
record NameService(String address) {
    private static final String NAMESPACE = "kube-system";
    private static final String NAME = "kube-dns";
    private static final int PORT = 53;

    /**
     * Finds the service, or makes it: at the usual address, unless another cluster on this machine has that.
     *
     * @throws NotAllowedException the machine may not have its address
     */
    static NameService find(KubernetesClient client, LoopbackAddresses addresses, ServiceRange range)
            throws NotAllowedException, InterruptedException {
        Service found = client.services().inNamespace(NAMESPACE).withName(NAME).get();
        if (found == null) {
            found = create(client, isFree(range.nameServer()) ? range.nameServer() : null);
        }
        String address = found.getSpec().getClusterIP();
        addresses.add(address);
        return new NameService(address);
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
                return create(client, null); // another service has got it by chance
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

    /** Whether whoever listens there does so for the cluster of that identity. */
    boolean answersFor(String identity) {
        return Questions.identityAt(address, PORT).filter(identity::equals).isPresent();
    }
}
