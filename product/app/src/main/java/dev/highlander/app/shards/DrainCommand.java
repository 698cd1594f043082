package dev.highlander.app.shards;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.controller.shards.Division;
import dev.highlander.resources.document.NearestName;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Drains or undrains shards, by a label that their manager reads. */
abstract class DrainCommand extends ClusterCommand {
    @Parameters(arity = "1..*", paramLabel = "SHARD", description = "The shards, as \"highlander shards get\" names them.")
    List<String> names = new ArrayList<>();

    @Mixin
    Progress progress = new Progress();

    /** Whether the shards must give up their keys. */
    abstract boolean drains();

    /** The progress of one shard. */
    abstract Progress.State progressOf(Division division, ShardInstance shard);

    @Override
    final int ask(KubernetesClient client) throws InterruptedException {
        progress.check();
        String namespace = target.namespace(client);
        List<Division> before = read(() -> divisions(client, namespace));
        names.forEach(name -> find(before, name));
        for (String name : names) {
            // Patches only the label, because worker and manager update the object constantly.
            read(() -> client.resources(ShardInstance.class).inNamespace(namespace).withName(name)
                    .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":{\"labels\":{\"" + ShardNames.DRAIN
                            + "\":" + (drains() ? "\"true\"" : "null") + "}}}"));
            printProgress(name + (drains() ? " is being drained" : " may own keys"));
        }
        boolean done = true;
        for (String name : names) {
            done &= !progress.isWanted() || progress.follow(() -> {
                List<Division> now = divisions(client, namespace);
                return progressOf(division(now, name), find(now, name));
            }, this::printProgress);
        }
        if (!done) {
            printProgress("highlander: not done within " + progress.timeout
                    + "; the move continues, and highlander shards get shows its progress");
        }
        return done ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static Division division(List<Division> all, String shard) {
        return all.stream().filter(division -> division.shard(shard).isPresent()).findFirst().orElseThrow();
    }

    private static ShardInstance find(List<Division> all, String name) {
        return all.stream().flatMap(division -> division.shard(name).stream()).findFirst().orElseThrow(() -> {
            List<String> known = all.stream().flatMap(division -> division.shards().stream())
                    .map(shard -> shard.getMetadata().getName()).toList();
            return new UserError("there is no shard " + name
                    + NearestName.of(name, known).map(meant -> "; did you mean " + meant + "?")
                            .orElse(known.isEmpty()
                                    ? " in this namespace"
                                    : "; there are " + String.join(", ", known)));
        });
    }

    private static String left(int slots) {
        return String.format(Locale.ROOT, "%,d of %,d slots", slots, SlotSet.SLOTS);
    }

    /** {@code highlander shards drain}. */
    @Command(name = "drain", mixinStandardHelpOptions = true, description = {
        "Moves all keys of a shard to other workers, and waits for that. Its worker keeps running without keys.",
        "No key has two owners meanwhile; each pauses for milliseconds, or until the tasks of its slot have ended."}, footer = {
            "", "Examples:",
            "  highlander shards drain orders-2",
            "  highlander shards drain orders-2 orders-3 --timeout 0      without waiting",
            "  highlander shards undrain orders-2                         gives it keys again", "",
            "Exit code 0 once nothing is left there, 1 if that takes longer than --timeout, 2 for a usage or",
            "configuration error."})
    static final class Drain extends DrainCommand {
        @Override
        boolean drains() {
            return true;
        }

        @Override
        Progress.State progressOf(Division division, ShardInstance shard) {
            String name = shard.getMetadata().getName();
            int held = division.held(name).size();
            int leaving = shard.getSpec().leaving().stream().mapToInt(one -> SlotSet.of(one.hashRanges()).size()).sum();
            if (held + leaving == 0) {
                return new Progress.State(name + " is drained", true);
            }
            return new Progress.State(name + " has " + left(held) + (leaving > 0 ? ", and is releasing " + leaving : "")
                    + (division.members().isEmpty() ? "; there is no other worker that could take them" : ""), false);
        }
    }

    /** {@code highlander shards undrain}. */
    @Command(name = "undrain", mixinStandardHelpOptions = true, description = "Makes a drained shard own keys again, and waits until it does.", footer = {
        "", "Examples:", "  highlander shards undrain orders-2", "",
        "Exit code 0 once it has its part of the ring, 1 if that takes longer than --timeout, 2 for a usage or",
        "configuration error."})
    static final class Undrain extends DrainCommand {
        @Override
        boolean drains() {
            return false;
        }

        @Override
        Progress.State progressOf(Division division, ShardInstance shard) {
            String name = shard.getMetadata().getName();
            int held = division.held(name).size();
            boolean settled = held > 0 && shard.getSpec().arriving().isEmpty() && shard.getSpec().leaving().isEmpty();
            return new Progress.State(name + " has " + left(held)
                    + (division.isMember(shard) ? "" : "; it has no worker"), settled);
        }
    }
}
