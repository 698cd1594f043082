package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Console;
import dev.highlander.controlplane.node.runtime.GateOptions;
import dev.highlander.controlplane.node.runtime.Image;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Limits;
import dev.highlander.controlplane.node.runtime.Mount;
import dev.highlander.controlplane.node.runtime.Program;
import dev.highlander.controlplane.node.runtime.Rights;
import dev.highlander.controlplane.node.runtime.RunAs;
import dev.highlander.controlplane.node.runtime.Sharing;
import dev.highlander.host.HostProgram;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A launch builder with test defaults. */
final class LaunchBuilder {
    private Attempt attempt;
    private final List<String> command;
    private Map<String, String> environment = Map.of("PATH", Machine.PATH);
    private Optional<String> workingDirectory = Optional.empty();
    private List<Mount> mounts = List.of();
    private RunAs runAs = RunAs.AGENT;
    private Rights rights = Rights.USUAL;
    private Limits limits = Limits.NONE;
    private Optional<Attempt> companion = Optional.empty();
    private Console console = Console.NONE;
    private Optional<HostProgram> host = Optional.empty();
    private GateOptions gate = GateOptions.DEFAULT;

    LaunchBuilder(Attempt attempt, List<String> command) {
        this.attempt = attempt;
        this.command = command;
    }

    LaunchBuilder attempt(Attempt other) {
        attempt = other;
        return this;
    }

    LaunchBuilder environment(Map<String, String> variables) {
        environment = variables;
        return this;
    }

    LaunchBuilder workingDirectory(String path) {
        workingDirectory = Optional.of(path);
        return this;
    }

    LaunchBuilder mounts(List<Mount> list) {
        mounts = list;
        return this;
    }

    LaunchBuilder runAs(RunAs who) {
        runAs = who;
        return this;
    }

    LaunchBuilder rights(Rights wanted) {
        rights = wanted;
        return this;
    }

    LaunchBuilder limits(Limits bounds) {
        limits = bounds;
        return this;
    }

    LaunchBuilder companion(Attempt other) {
        companion = Optional.of(other);
        return this;
    }

    LaunchBuilder console(Console wanted) {
        console = wanted;
        return this;
    }

    LaunchBuilder host(HostProgram program) {
        host = Optional.of(program);
        return this;
    }

    LaunchBuilder gate(GateOptions options) {
        gate = options;
        return this;
    }

    Launch build() {
        return new Launch(attempt, 0, "web", Map.of(),
                new Program(Image.named("none"), command, List.of(), environment, workingDirectory), mounts, runAs,
                rights, limits, new Sharing(false, false, companion), console, host, gate);
    }
}
