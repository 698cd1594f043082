package dev.highlander.app.raft;

import dev.highlander.app.cli.Table;
import dev.highlander.app.cli.UserError;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.raft.RaftAdmin;
import dev.highlander.ownership.raft.RaftException;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.raft.RaftRecovery;
import dev.highlander.ownership.raft.RaftStatus;
import dev.highlander.ownership.raft.membership.GroupReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code highlander raft}: inspects and administers a Raft group. */
@Command(name = "raft", mixinStandardHelpOptions = true, description = "Shows and changes the members of a Raft group.", footer = {
    "", "Examples:",
    "  highlander raft status                     the controllers of \"up --controllers 3\" on this machine",
    "  highlander raft status --config my.yaml    those of a configuration",
    "  kubectl exec my-operator-0 -- highlander raft members",
    "  highlander raft transfer b                 transfers leadership to b", "",
    "\"highlander raft COMMAND --help\" shows the details."}, subcommands = {RaftCommand.Status.class,
        RaftCommand.Members.class,
        RaftCommand.Add.class, RaftCommand.Remove.class, RaftCommand.Transfer.class, RaftCommand.Snapshot.class,
        RaftCommand.Backup.class, RestoreCommand.class, RaftCommand.Recover.class, CertificatesCommand.class})
public final class RaftCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }

    /** The base of subcommands that send a request to the group and print its result. */
    abstract static class Request implements Callable<Integer> {
        @Mixin
        RaftTarget target = new RaftTarget();

        @Spec
        CommandSpec spec;

        @Override
        public final Integer call() throws InterruptedException {
            return target.ask(admin -> carryOut(admin, spec.commandLine().getOut(), spec.commandLine().getErr()));
        }

        /** Returns the exit code. */
        abstract int carryOut(RaftAdmin admin, PrintWriter out, PrintWriter err) throws InterruptedException;
    }

    /** Prints each member's status. */
    @Command(name = "status", mixinStandardHelpOptions = true, description = {"Shows each Raft member's role.",
        "SILENT is the time since its last response to the leader, BEHIND its lag in log entries."}, footer = {"",
            "Examples:",
            "  highlander raft status", "  highlander raft status --config my.yaml", "",
            "Exit code 0, 1 if there is no leader, 2 if no node is reachable."})
    static final class Status extends Request {
        @Override
        int carryOut(RaftAdmin admin, PrintWriter out, PrintWriter err) throws InterruptedException {
            List<RaftAdmin.MemberStatus> answers = admin.status();
            Optional<RaftStatus> leader = leader(answers);
            Table table = new Table(
                    List.of("NODE", "ADDRESS", "ROLE", "TERM", "COMMITTED", "APPLIED", "BEHIND", "SILENT", ""));
            answers.forEach(answer -> table.row(row(answer, leader)));
            table.print(out);
            if (leader.isEmpty()) {
                err.println("highlander: there is no leader");
                return answers.stream().anyMatch(answer -> answer.status() != null)
                        ? ExitCode.SOFTWARE
                        : ExitCode.USAGE;
            }
            return ExitCode.OK;
        }

        private static List<String> row(RaftAdmin.MemberStatus answer, Optional<RaftStatus> leader) {
            RaftStatus status = answer.status();
            if (status == null) {
                return List.of(answer.id(), answer.address(), "-", "-", "-", "-", "-", "-", switch (answer.report()) {
                    case GroupReport.Unknown(String reason) -> "does not answer: " + reason;
                    default -> "not in the group: waiting for the other members, or removed";
                });
            }
            Optional<RaftStatus.Peer> known = leader.stream().flatMap(it -> it.members().stream())
                    .filter(peer -> peer.id().equals(answer.id())).findFirst();
            String behind = leader.isEmpty()
                    ? "-"
                    : Long.toString(Math.max(0, leader.get().committed() - status.applied()));
            String silent = known.filter(peer -> peer.silentMillis() >= 0)
                    .map(peer -> peer.silentMillis() + " ms").orElse("-");
            return List.of(answer.id(), answer.address(),
                    status.role().name().toLowerCase(Locale.ROOT), Long.toString(status.term()),
                    Long.toString(status.committed()), Long.toString(status.applied()), behind, silent, "");
        }
    }

    /** Lists the members. */
    @Command(name = "members", mixinStandardHelpOptions = true, description = "Lists the group's members, as its leader sees them.", footer = {
        "", "Examples:", "  highlander raft members", "", "Exit code 0, 1 if there is no leader."})
    static final class Members extends Request {
        @Override
        int carryOut(RaftAdmin admin, PrintWriter out, PrintWriter err) throws InterruptedException {
            RaftStatus leader = leader(admin.status()).orElse(null);
            if (leader == null) {
                err.println("highlander: there is no leader; see \"highlander raft status\"");
                return ExitCode.SOFTWARE;
            }
            Table table = new Table(List.of("NODE", "ADDRESS", "VOTES"));
            leader.members().forEach(member -> table
                    .row(List.of(member.id(), member.address(), member.votes() ? "yes" : "not yet: learns")));
            table.print(out);
            return ExitCode.OK;
        }
    }

    /** Adds a member. */
    @Command(name = "add", mixinStandardHelpOptions = true, description = {
        "Adds a member, which votes once it has caught up. An existing member keeps its vote, and gets the given address.",
        "The node must be running, with some existing members in raft.members; it then also asks to join automatically."}, footer = {
            "",
            "Examples:", "  highlander raft add d=10.0.0.4:7070 --config my.yaml", "",
            "Exit code 0 once the change is committed, 2 if it is not."})
    static final class Add extends Request {
        @Parameters(index = "0", paramLabel = "ID=HOST:PORT", description = "The node.")
        String member = "";

        @Override
        int carryOut(RaftAdmin admin, PrintWriter out, PrintWriter err) throws InterruptedException {
            RaftMember added;
            try {
                added = RaftMember.parse(member);
            } catch (IllegalArgumentException e) {
                throw new UserError(String.valueOf(e.getMessage()));
            }
            admin.add(added);
            out.println(added.id() + " is a member at " + added.address() + "; a new one votes once it has caught up");
            return ExitCode.OK;
        }
    }

    /** Removes a member. */
    @Command(name = "remove", mixinStandardHelpOptions = true, description = {
        "Removes a member that is permanently gone.",
        "A member that still runs discards its log and leaves; it rejoins when it is restarted."}, footer = {
            "", "Examples:", "  highlander raft remove c", "",
            "Exit code 0 once it is no member, 2 if the change is not committed."})
    static final class Remove extends Request {
        @Parameters(index = "0", paramLabel = "ID", description = "The node.")
        String member = "";

        @Override
        int carryOut(RaftAdmin admin, PrintWriter out, PrintWriter err) throws InterruptedException {
            Optional<List<String>> members = leader(admin.status())
                    .map(status -> status.members().stream().map(RaftStatus.Peer::id).toList());
            if (members.isPresent() && !members.get().contains(member)) {
                out.println(member + " is not a member; the members are " + String.join(", ", members.get()));
                return ExitCode.OK;
            }
            admin.remove(member);
            out.println(member + " is no longer a member");
            return ExitCode.OK;
        }
    }

    /** Transfers the leadership. */
    @Command(name = "transfer", mixinStandardHelpOptions = true, description = "Transfers Raft leadership, and with it the lease, to another member.", footer = {
        "", "Examples:", "  highlander raft transfer b", "", "Exit code 0 once it leads, 2 if it can't."})
    static final class Transfer extends Request {
        @Parameters(index = "0", paramLabel = "ID", description = "The new leader.")
        String member = "";

        @Override
        int carryOut(RaftAdmin admin, PrintWriter out, PrintWriter err) throws InterruptedException {
            admin.transfer(member);
            out.println(member + " leads");
            return ExitCode.OK;
        }
    }

    /** Takes a snapshot, which compacts the log. */
    @Command(name = "snapshot", mixinStandardHelpOptions = true, description = "Makes nodes take a snapshot and truncate their logs. They do so automatically every 4,096 entries or 4 MiB.", footer = {
        "", "Examples:", "  highlander raft snapshot        every node", "  highlander raft snapshot b", "",
        "Exit code 0, 2 if a node can't."})
    static final class Snapshot extends Request {
        @Parameters(index = "0", arity = "0..1", paramLabel = "ID", description = "The node. Default: all that respond.")
        @Nullable
        String member;

        @Override
        int carryOut(RaftAdmin admin, PrintWriter out, PrintWriter err) throws InterruptedException {
            List<String> asked = member != null
                    ? List.of(member)
                    : admin.status().stream().filter(answer -> answer.status() != null).map(RaftAdmin.MemberStatus::id)
                            .toList();
            if (asked.isEmpty()) {
                throw new RaftException("no node answers");
            }
            for (String each : asked) {
                out.println(each + " has a snapshot up to entry " + admin.snapshot(each));
            }
            return ExitCode.OK;
        }
    }

    /** Saves the replicated state. */
    @Command(name = "backup", mixinStandardHelpOptions = true, description = "Saves a running group's leases and replicated map to a file.", footer = {
        "", "Examples:", "  highlander raft backup raft.backup --config my.yaml", "",
        "Exit code 0, 2 if there is no quorum or the file cannot be written."})
    static final class Backup extends Request {
        @Parameters(index = "0", paramLabel = "FILE", description = "The backup. An existing one is replaced atomically.")
        Path file = Path.of("");

        @Override
        int carryOut(RaftAdmin admin, PrintWriter out, PrintWriter err) throws InterruptedException {
            try {
                out.println("saved everything up to entry " + admin.backup(file) + " in " + file);
                return ExitCode.OK;
            } catch (IOException e) {
                throw new UserError("cannot write " + file + ": " + reason(e));
            }
        }
    }

    /** Recovers a stopped node when the group cannot recover by itself. */
    @Command(name = "recover", mixinStandardHelpOptions = true, description = {
        "Recovers a stopped node when the group cannot recover by itself.",
        "Use --forget if this node's log is damaged and the others have a quorum: it rejoins at its next start.",
        "Use --alone if the quorum is permanently lost: this node continues as the only member, and what only the others had is lost. Run --forget on each of them before it starts again.",
        "Of a damaged log, --alone keeps the readable part and a copy of the files, and prints what it drops."}, footer = {
            "", "Examples:", "  highlander raft recover --forget --data-dir /var/lib/highlander/raft",
            "  highlander raft recover --alone --data-dir /var/lib/highlander/raft --self a=10.0.0.1:7070", "",
            "Exit code 0, 2 if the node runs or has no log."})
    static final class Recover implements Callable<Integer> {
        @Option(names = "--forget", description = "Discard the log; it is moved aside.")
        boolean forget;

        @Option(names = "--alone", description = "Make this node the only member.")
        boolean alone;

        @Option(names = "--data-dir", required = true, paramLabel = "DIR", description = "The directory of the node's log (raft.dataDir; in memory: /dev/shm/highlander-raft-ID-PORT).")
        Path folder = Path.of("");

        @Option(names = "--group", paramLabel = "NAME", defaultValue = "default", description = "The tenant. Default: default.")
        String group = "default";

        @Option(names = "--self", paramLabel = "ID=HOST:PORT", description = "With --alone: this node's id and address.")
        @Nullable
        String self;

        @Option(names = "--above-epoch", paramLabel = "EPOCH", description = "With --alone: grant only higher epochs. Needed without a fence, as lost entries may have granted some.")
        long above;

        @Spec
        CommandSpec spec;

        @Override
        public Integer call() {
            if (forget == alone) {
                throw new UserError("expected one of --forget and --alone; see \"highlander raft recover --help\"");
            }
            if (!Files.isDirectory(folder)) {
                throw new UserError("--data-dir " + folder + ": no such directory");
            }
            try {
                if (forget) {
                    Path aside = RaftRecovery.forget(folder, group);
                    spec.commandLine().getOut().println("discarded; the log is in " + aside
                            + " now and may be deleted. The node joins the others again when it is started");
                } else {
                    if (self == null) {
                        throw new UserError("--alone needs --self ID=HOST:PORT");
                    }
                    RaftMember member = RaftMember.parse(self);
                    RaftRecovery.alone(folder, group, member, epoch(above))
                            .forEach(spec.commandLine().getOut()::println);
                    spec.commandLine().getOut().println(member.id()
                            + " is the only member when it is started. Run \"highlander raft recover --forget\" on every other node before you start that node");
                }
                return ExitCode.OK;
            } catch (IOException | IllegalArgumentException e) {
                throw new UserError(reason(e));
            }
        }
    }

    static Epoch epoch(long above) {
        if (above < 0) {
            throw new UserError("--above-epoch " + above + ": expected 0 or more");
        }
        return new Epoch(above);
    }

    static String reason(Exception failure) {
        return failure.getMessage() + switch (failure) {
            case NoSuchFileException _ -> ": no such file or directory";
            case AccessDeniedException _ -> ": permission denied";
            default -> "";
        };
    }

    private static Optional<RaftStatus> leader(List<RaftAdmin.MemberStatus> answers) {
        return answers.stream().map(RaftAdmin.MemberStatus::status)
                .filter(status -> status != null && status.role() == RaftStatus.Role.LEADER)
                .map(Optional::ofNullable).flatMap(Optional::stream)
                .max(Comparator.comparingLong(RaftStatus::term));
    }
}
