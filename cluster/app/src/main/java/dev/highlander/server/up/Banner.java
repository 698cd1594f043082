package dev.highlander.server.up;

import dev.highlander.app.cli.Version;
import dev.highlander.app.controller.RunningController;
import dev.highlander.controlplane.apiserver.internal.version.KubernetesVersion;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.server.processes.ChildProcesses;
import dev.highlander.server.store.DataDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What {@code up} prints once it runs: where its parts are, and which commands to try.
 *
 * @param file the config file, if there is one
 * @param controller the controller, if it runs in this process
 * @param processes the controllers, if they are child processes
 */
record Banner(HighlanderConfig config, Optional<Path> file, DataDirectory directory, EmbeddedCluster cluster,
        Optional<RunningController> controller, Optional<ChildProcesses> processes) {
    private static final String NO_CONTROLLER = "none, as there is no controller";

    String text() {
        boolean hostOnly = !config.workloads().isEmpty() && controller.isPresent()
                && controller.get().hasOnlyHostPrograms();
        return """
                Highlander %s: %s

                  console      %s
                  workloads    %s
                  %-12s %s
                  data         %s%s
                  API server   %s  (Kubernetes %s)
                  kubeconfig   %s

                Try, in another terminal in this directory:
                %s
                Ctrl-C stops everything. What happens:
                """.formatted(Version.text(),
                hostOnly ? "this server's jobs and workers" : "a cluster in one process, and its singletons",
                console(),
                workloads(),
                hostOnly ? "server" : "nodes", hostOnly ? cluster.nodeName() : cluster.nodes(),
                directory.path(), directory.isTemporary() ? "  (gone when this ends)" : "",
                cluster.address(), KubernetesVersion.RELEASE,
                cluster.kubeconfig(),
                String.join("\n", commands(hostOnly)).indent(2));
    }

    private String console() {
        if (controller.isPresent()) {
            return controller.get().consoleUrl();
        }
        if (processes.isPresent()) {
            return ChildProcesses.aligned(processes.get().table());
        }
        return NO_CONTROLLER;
    }

    private String workloads() {
        if (controller.isEmpty() && processes.isEmpty()) {
            return NO_CONTROLLER;
        }
        return config.workloads().size() + " from " + file.map(Path::toString).orElse("no file");
    }

    private List<String> commands(boolean hostOnly) {
        Hints hints = Hints.ofThisProcess();
        List<String> commands = new ArrayList<>();
        if (controller.isPresent()) {
            commands.addAll(hints.console(controller.get().consoleUrl(), config));
            commands.add("# or open " + controller.get().consoleUrl() + " in a browser");
        } else if (processes.isPresent()) {
            commands.add("# kill -9 the process that leads, and see another take over");
        } else {
            commands.add(hints.controller(file, cluster.kubeconfig()));
        }
        // The quick start shows all that there is, but a team that runs its own host programs needs no kubectl.
        if (!hostOnly || file.filter(Quickstart::isDefault).isPresent()) {
            commands.add(Hints.kubectl(cluster.kubeconfig()));
        }
        return commands;
    }
}
