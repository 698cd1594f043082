package dev.highlander.controlplane.node.runtime;

import java.util.List;
import java.util.Map;

/**
 * What a pod's containers have in common on the network.
 *
 * @param hostName    their host name
 * @param ofMachine   whether they use the machine's network
 * @param hosts       further names that they know, each as {@code NAME:ADDRESS}
 * @param nameServers whom they ask for names; empty: whom the machine asks
 * @param searches    domains that names may stand in
 * @param hostIpc     whether they use the machine's IPC namespace
 * @param sysctls     kernel parameters of their network and IPC namespaces
 */
public record PodNetwork(String hostName, boolean ofMachine, List<String> hosts, List<String> nameServers,
        List<String> searches, boolean hostIpc, Map<String, String> sysctls) {
    /** Copies the lists. */
    public PodNetwork {
        hosts = List.copyOf(hosts);
        nameServers = List.copyOf(nameServers);
        searches = List.copyOf(searches);
        sysctls = Map.copyOf(sysctls);
    }

    /** With an IPC namespace of their own and default kernel parameters. */
    public PodNetwork(String hostName, boolean ofMachine, List<String> hosts, List<String> nameServers,
            List<String> searches) {
        this(hostName, ofMachine, hosts, nameServers, searches, false, Map.of());
    }
}
