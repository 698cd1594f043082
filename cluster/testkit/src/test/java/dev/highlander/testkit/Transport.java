package dev.highlander.testkit;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;

/** A cluster and a transport to it, over which the client contracts run. */
interface Transport extends AutoCloseable {
    TestCluster cluster();

    KubernetesClient client();

    /** Drops all connections, so that every watch restarts. */
    void cut();

    /** Drops all connections and refuses new ones, if the transport can. */
    void sever();

    /** Accepts new connections again; earlier ones stay closed. */
    void heal() throws IOException;

    @Override
    void close();
}
