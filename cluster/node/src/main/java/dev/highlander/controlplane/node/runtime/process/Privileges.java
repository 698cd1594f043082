package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Rights;
import dev.highlander.controlplane.node.runtime.RunAs;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the {@code setpriv} command that gives a program its user and capabilities. Pure. */
final class Privileges {
    private Privileges() {}

    /** The command prefix that changes to a user whom {@link LaunchResolver} has resolved; empty for the node's own. */
    static List<String> changeUser(RunAs runAs, Machine machine) {
        if (!runAs.changesIdentity()) {
            return List.of();
        }
        String groups = runAs.groups().stream().map(String::valueOf).collect(Collectors.joining(","));
        return List.of(machine.tools().setpriv(), "--reuid=" + runAs.uid().orElseThrow(),
                "--regid=" + runAs.gid().orElseThrow(),
                groups.isEmpty() ? "--clear-groups" : "--groups=" + groups);
    }

    /** The command prefix that changes user and capabilities; empty if nothing changes. */
    static List<String> drop(Launch launch, Isolation isolation, Machine machine) {
        List<String> options = new ArrayList<>();
        if (isolation.ownUser()) {
            // These capabilities were needed for mounting.
            options.addAll(List.of("--inh-caps=-all", "--ambient-caps=-all"));
        }
        if (machine.root() && !machine.tools().setpriv().isEmpty() && !launch.rights().dropped().isEmpty()) {
            options.addAll(List.of("--bounding-set=" + capabilities(launch.rights()), "--inh-caps=-all"));
        }
        if (launch.runAs().noNewPrivileges()) {
            options.add("--no-new-privs");
        }
        List<String> words = new ArrayList<>(changeUser(launch.runAs(), machine));
        if (words.isEmpty() && !options.isEmpty()) {
            words.add(machine.tools().setpriv());
        }
        words.addAll(options);
        return words;
    }

    /** Formats the dropped and then the added capabilities for setpriv. */
    private static String capabilities(Rights rights) {
        return Stream.concat(rights.dropped().stream().map(name -> "-" + capability(name)),
                rights.added().stream().map(name -> "+" + capability(name))).collect(Collectors.joining(","));
    }

    private static String capability(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.startsWith("cap_") ? lower.substring(4) : lower;
    }
}
