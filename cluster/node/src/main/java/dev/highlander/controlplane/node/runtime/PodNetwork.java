package dev.highlander.controlplane.node.runtime;

import java.util.List;
import java.util.Map;

/**
 * A pod's sandbox configuration.
 *
 * @param ofMachine {@code hostNetwork}
 * @param hosts the host aliases, each as {@code NAME:ADDRESS}
 * @param nameServers the DNS servers; empty for the host's
 * @param searches the DNS search domains
 * @param hostIpc whether to use the host's IPC namespace
 * @param sysctls the kernel parameters of the network and IPC namespaces
 */
public record PodNetwork(String hostName, boolean ofMachine, List<String> hosts, List<String> nameServers,
        List<String> searches, boolean hostIpc, Map<String, String> sysctls) {
    public PodNetwork {
        hosts = List.copyOf(hosts);
        nameServers = List.copyOf(nameServers);
        searches = List.copyOf(searches);
        sysctls = Map.copyOf(sysctls);
    }

    /** Uses a private IPC namespace and no sysctls. */
    public PodNetwork(String hostName, boolean ofMachine, List<String> hosts, List<String> nameServers,
            List<String> searches) {
        this(hostName, ofMachine, hosts, nameServers, searches, false, Map.of());
    }
}
