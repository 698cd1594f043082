package dev.highlander.app;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;

/** Lists the commands by what they are for. A group without an installed command is left out. */
final class GroupedHelp implements IHelpSectionRenderer {
    private static final List<Group> GROUPS = List.of(
            new Group("Run jobs and workers on servers",
                    List.of("up", "import", "validate", "reload", "run", "runs", "logs", "stop", "notify", "servers",
                            "store", "lock")),
            new Group("Inspect, on servers or Kubernetes",
                    List.of("status", "workloads", "describe", "events", "pods", "doctor")),
            new Group("Operate workloads, on servers or Kubernetes",
                    List.of("restart", "signal", "suspend", "resume", "pause", "unpause")),
            new Group("Guard workloads on Kubernetes", List.of("inject", "uninject", "switchover", "drill")),
            new Group("Run controllers, mostly on Kubernetes",
                    List.of("controller", "leader", "history", "step-down", "epoch", "raft", "shards")),
            new Group("Run the embedded Kubernetes in parts",
                    List.of("apiserver", "scheduler", "controller-manager", "node", "kubeconfig", "envtest")));

    private record Group(String title, List<String> commands) {}

    @Override
    public String render(Help help) {
        Map<String, Help> rest = new LinkedHashMap<>(help.subcommands());
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            Map<String, Help> commands = new LinkedHashMap<>();
            group.commands.stream().filter(rest::containsKey).forEach(name -> commands.put(name, rest.remove(name)));
            text.append(section(help, group.title, commands));
        }
        return text + section(help, "Other commands", rest);
    }

    private static String section(Help help, String title, Map<String, Help> commands) {
        return commands.isEmpty() ? "" : "%n%s:%n%s".formatted(title, help.commandList(commands));
    }
}
