package dev.highlander.e2e;

import java.util.List;

/** The processes of a cluster with one node, by their ids. */
final class NodeProcesses {
    private NodeProcesses() {}

    /** The JVM, which is a child of the watchdog. */
    static String agentOf(Cluster cluster, String namespace, String pod) {
        String id = cluster.client().pods().inNamespace(namespace).withName(pod).require().getStatus()
                .getInitContainerStatuses().stream()
                .filter(container -> container.getName().equals("highlander-guard")).findFirst().orElseThrow()
                .getContainerID();
        return Long.toString(
                cluster.firstProcess(Cluster.NODE, id).orElseThrow().children().findFirst().orElseThrow().pid());
    }

    static void signal(String name, List<String> processes) {
        processes.forEach(pid -> Command.run("", List.of("bash", "-c", "kill -" + name + " " + pid)).succeeded());
    }
}
