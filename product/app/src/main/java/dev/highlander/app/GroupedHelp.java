package dev.highlander.app;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;

/** Lists the commands by what they are for. A group without an installed command is left out. */
final class GroupedHelp implements IHelpSectionRenderer {
    private static final List<Group> GROUPS = List.of(
            new Group("Run jobs",
                    List.of("up", "import", "validate", "reload", "run", "runs", "logs", "stop", "notify", "servers")),
            new Group("Inspect", List.of("status", "workloads", "describe", "events", "pods", "doctor")),
            new Group("Operate workloads", List.of("restart", "signal", "suspend", "resume", "pause", "unpause")),
            new Group("Guard workloads", List.of("inject", "uninject", "switchover", "drill", "lock")),
            new Group("Run controllers",
                    List.of("controller", "leader", "history", "step-down", "epoch", "raft", "shards")),
            new Group("Run the embedded cluster",
                    List.of("apiserver", "scheduler", "controller-manager", "node", "kubeconfig", "store", "envtest")));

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
