package dev.highlander.app.operate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.ConsoleException;
import dev.highlander.app.cli.UserError;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.guard.lease.LeasePauses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Begins or ends a pause of workloads or of the tenant. An injected workload that no controller shows is reached through its Lease. */
public abstract class PauseCommand extends ConsoleCommand {
    @Parameters(arity = "0..*", paramLabel = "NAME", description = "The workloads, as queue or default/queue. A process with copies, or NAMESPACE/*, means all that it has now.")
    List<String> names = new ArrayList<>();

    @Option(names = "--all", description = "The whole tenant, including workloads that are added later.")
    boolean all;

    @Mixin
    WorkloadChoice choice = new WorkloadChoice();

    /** The parameters of the request, beside those that choose the workload. */
    Map<String, String> parameters() {
        return Map.of();
    }

    /** Changes the Leases directly, without a controller, and returns a message for the user. */
    abstract String onLeases(LeasePauses pauses, WorkloadKey key, List<String> leases) throws IOException;

    @Override
    final int ask(ConsoleClient console) throws IOException, InterruptedException {
        if (all != names.isEmpty()) {
            throw new UserError("give either the names of workloads, or --all for the whole tenant");
        }
        if (all && (choice.namespace.explicit().isPresent() || choice.kind != null)) {
            throw new UserError("--all covers the whole tenant, so it takes neither --namespace nor --kind");
        }
        names.forEach(WorkloadGroups::checked);
        if (all) {
            out().println(send(console, "api/", Map.of()));
        }
        for (String name : names) {
            out().println(WorkloadGroups.isWildcard(name)
                    ? sendToEach(console, WorkloadGroups.find(console, choice, name))
                    : workload(console, name));
        }
        return ExitCode.OK;
    }

    private String workload(ConsoleClient console, String name) throws IOException, InterruptedException {
        try {
            console.connect();
        } catch (UserError noController) {
            return inCluster(noController, name);
        }
        try {
            return send(console, "api/workloads/" + name + "/", choice.query(name));
        } catch (ConsoleException e) {
            List<JsonNode> copies = e.code() == 400 ? WorkloadGroups.find(console, choice, name) : List.of();
            if (!copies.isEmpty()) {
                return sendToEach(console, copies);
            }
            if (e.code() != 404) {
                throw e;
            }
            return inCluster(WorkloadChoice.unknown(console, name, String.valueOf(e.getMessage())), name);
        }
    }

    private String sendToEach(ConsoleClient console, List<JsonNode> workloads)
            throws IOException, InterruptedException {
        List<String> messages = new ArrayList<>();
        for (WorkloadGroups.Member member : WorkloadGroups.singly(workloads)) {
            messages.add(send(console, "api/workloads/" + member.name() + "/", member.query()));
        }
        return String.join("\n", messages);
    }

    private String send(ConsoleClient console, String prefix, Map<String, String> chosen)
            throws IOException, InterruptedException {
        Map<String, String> query = new LinkedHashMap<>(chosen);
        query.putAll(parameters());
        try {
            return console.order(prefix + spec.name(), spec.name(), query).path("message").asText();
        } catch (ConsoleException e) {
            if (e.code() == 405) {
                throw new UserError("the controller is too old for this command; upgrade it");
            }
            throw e;
        }
    }

    private String inCluster(UserError failure, String name) {
        return target.inCluster(failure, name, choice, (cluster, workload) -> {
            WorkloadKey key = workload.key();
            LeasePauses pauses = new LeasePauses(cluster.client());
            try {
                return onLeases(pauses, key, pauses.leasesOf(key));
            } catch (IOException e) {
                throw new ConsoleException(409,
                        "cannot " + spec.name() + " " + key + ": " + e.getMessage());
            }
        });
    }

    /** {@code highlander pause}. */
    @Command(name = "pause", mixinStandardHelpOptions = true, description = {
        "Keeps Highlander from moving or replacing workloads. Their programs run on.",
        "Failovers, restarts and rollouts wait until the unpause. To stop a program, use suspend."}, footer = {"",
            "Examples:", "  highlander pause queue", "  highlander pause --all --reason \"etcd maintenance\"", "",
            "Exit code 0 once it is stored, 1 if that was refused, 2 for a usage error or an unreachable controller."})
    public static final class Pause extends PauseCommand {
        @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for whoever finds the pause; one line of at most 200 characters.")
        String reason = "";

        @Override
        Map<String, String> parameters() {
            return reason.isEmpty() ? Map.of() : Map.of("reason", reason);
        }

        @Override
        String onLeases(LeasePauses pauses, WorkloadKey key, List<String> leases) throws IOException {
            if (leases.isEmpty()) {
                throw new IOException("it has no Lease yet; try again when a pod of it has started");
            }
            boolean already = true;
            for (String lease : leases) {
                already &= LeasePauses.isDirect(pauses.add(key.namespace(), lease));
            }
            return key + (already
                    ? " was paused already"
                    : " is paused on its Lease: its program runs on, and no standby takes over until `highlander unpause "
                            + key.namespace() + "/" + key.name() + "`")
                    + (reason.isEmpty() ? "" : "; without a controller the reason is not kept");
        }
    }

    /** {@code highlander unpause}. */
    @Command(name = "unpause", mixinStandardHelpOptions = true, description = {
        "Ends a pause, so that failovers and changes that have waited go ahead.",
        "The tenant's pause and those of single workloads end separately."}, footer = {"", "Examples:",
            "  highlander unpause queue", "  highlander unpause --all", "",
            "Exit code 0 once it is stored, 1 if that was refused, 2 for a usage error or an unreachable controller."})
    public static final class Unpause extends PauseCommand {
        @Override
        String onLeases(LeasePauses pauses, WorkloadKey key, List<String> leases) throws IOException {
            boolean removed = false;
            for (String lease : leases) {
                String before = pauses.remove(key.namespace(), lease);
                if (!before.isEmpty() && !LeasePauses.isDirect(before)) {
                    throw new IOException("a controller keeps the " + before
                            + "'s pause, so unpause it there; if none is left, run `kubectl annotate -n "
                            + key.namespace() + " lease " + lease + " " + LeaseRecord.Field.PAUSED.annotation() + "-`");
                }
                removed |= !before.isEmpty();
            }
            return key + (removed ? " is unpaused: a standby may take over again" : " was not paused");
        }
    }
}
