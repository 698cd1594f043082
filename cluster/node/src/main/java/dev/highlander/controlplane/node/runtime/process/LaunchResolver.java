package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.internal.CallerLocale;
import dev.highlander.controlplane.node.runtime.Lack;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Program;
import dev.highlander.controlplane.node.runtime.RunAs;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.host.HostProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes a launch with what only this machine knows: its account's groups and home, and a host program's variables. */
record LaunchResolver(Machine machine, Supplier<Map<String, String>> inherited) {
    private static final Logger log = LoggerFactory.getLogger(LaunchResolver.class);
    /** Debian's place, and systemd's. */
    private static final List<Path> LOCALE_FILES = List.of(Path.of("/etc/default/locale"), Path.of("/etc/locale.conf"));

    Launch resolve(Launch launch) throws StartRefused, LaunchFailure, IOException, InterruptedException {
        if (launch.host().isEmpty() && !launch.runAs().changesIdentity()) {
            return launch;
        }
        Account account = account(launch);
        RunAs runAs = runAs(launch.runAs(), account);
        if (runAs.changesIdentity() && machine.lacks().contains(Lack.USERS)) {
            String cause = machine.root() ? "the program setpriv is missing" : "Highlander does not run as root";
            if (launch.host().isPresent()) {
                throw new LaunchFailure(
                        "this node cannot run a program as the user " + account.name() + " (" + cause + ")");
            }
            throw new StartRefused("CreateContainerConfigError",
                    "this node cannot run containers as another user (" + cause + ")");
        }

        Program program = launch.program();
        Map<String, String> variables = new LinkedHashMap<>(Map.of("HOME", account.home()));
        if (launch.host().isPresent()) {
            variables.putAll(hostVariables(launch.host().get(), inherited.get(), account, runAs));
        }
        variables.putAll(program.environment());
        variables.keySet().removeAll(HostProgram.VARIABLES);
        Optional<String> directory = program.workingDirectory();
        if (directory.isEmpty() && launch.host().isPresent()) {
            // System accounts often have a home that does not exist.
            directory = Optional.of(
                    account.home().startsWith("/") && new File(account.home()).isDirectory() ? account.home() : "/");
        }
        return launch.with(new Program(program.image(), program.command(), program.arguments(), variables, directory),
                runAs);
    }

    private Account account(Launch launch) throws LaunchFailure, IOException, InterruptedException {
        Account own = machine.account();
        String user = launch.host().map(HostProgram::user).orElse("");
        if (user.isEmpty()) {
            long uid = launch.runAs().uid().orElse(own.uid());
            return uid == own.uid() ? own : Account.find(Long.toString(uid)).orElse(Account.unnamed(uid, "/"));
        }
        return user.equals(own.name())
                ? own
                : Account.find(user).orElseThrow(() -> new LaunchFailure(
                        "the user " + user + " does not exist on this machine; create the account, or correct `user`"));
    }

    private RunAs runAs(RunAs wanted, Account account) {
        long gid = wanted.gid().orElse(account.gid());
        if (account.equals(machine.account()) && gid == account.gid()
                && account.groups().containsAll(wanted.groups())) {
            return new RunAs(OptionalLong.empty(), OptionalLong.empty(), List.of(), wanted.noNewPrivileges());
        }
        Set<Long> groups = new LinkedHashSet<>(account.groups());
        if (gid != account.gid()) {
            groups.remove(account.gid());
        }
        groups.addAll(wanted.groups());
        return new RunAs(OptionalLong.of(account.uid()), OptionalLong.of(gid), List.copyOf(groups),
                wanted.noNewPrivileges());
    }

    private Map<String, String> hostVariables(HostProgram host, Map<String, String> ofNode, Account account,
            RunAs runAs)
            throws LaunchFailure, IOException, InterruptedException {
        Map<String, String> variables = locale();
        variables.put("PATH", Machine.PATH);
        variables.putAll(ofNode);
        variables.put("SHELL", "/bin/sh");
        variables.put("USER", account.name());
        variables.put("LOGNAME", account.name());
        if (!host.envFile().isEmpty()) {
            variables.putAll(
                    EnvFile.read(Path.of(host.envFile()), account.name(), Privileges.changeUser(runAs, machine)));
        }
        return variables;
    }

    /** The machine's locale, or the node's own if the machine has none. */
    private static Map<String, String> locale() {
        Map<String, String> variables = CallerLocale.restore(System.getenv());
        for (Path file : LOCALE_FILES) {
            try {
                if (Files.exists(file)) {
                    variables = EnvFileParser.parse(file.toString(), Files.readString(file));
                    break;
                }
            } catch (IOException | LaunchFailure e) {
                log.warn("cannot read the machine's locale from {}: {}", file, e.getMessage());
            }
        }
        variables.keySet()
                .removeIf(name -> !name.equals("LANG") && !name.equals("LANGUAGE") && !name.startsWith("LC_"));
        return variables;
    }
}
