package dev.highlander.app.shards;

import dev.highlander.app.controller.shards.Division;
import dev.highlander.app.controller.shards.Plan;
import dev.highlander.resources.shard.LoadBalanceStrategy;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Rebalances the ring. */
@Command(name = "rebalance", mixinStandardHelpOptions = true, description = {
    "Waits until the ring matches the config's strategy, and reports its balance.",
    "The manager rebalances automatically. If the strategy itself is uneven, "
            + "--strategy writes another into the config, and the keys move."}, footer = {"", "Examples:",
                "  highlander shards rebalance",
                "  highlander shards plan orders --strategy bounded-hash            first see what would move",
                "  highlander shards rebalance orders --strategy bounded-hash", "",
                "Exit code 0 once nothing moves any more, 1 if that takes longer than --timeout, 2 for a usage or",
                "configuration error."})
final class RebalanceCommand extends ClusterCommand {
    /** Above this peak-to-mean ratio, the command suggests another strategy. */
    private static final double UNEVEN = 1.1;

    @Parameters(arity = "0..1", paramLabel = "CONFIG", description = "The ShardConfig. Default: the only one.")
    String name = "";

    @Option(names = "--strategy", paramLabel = "NAME", completionCandidates = StrategyNames.class, description = "Write this strategy into the config first: ${COMPLETION-CANDIDATES}.")
    @Nullable
    String strategy;

    @Mixin
    Progress progress = new Progress();

    @Override
    int ask(KubernetesClient client) throws InterruptedException {
        progress.check();
        String namespace = target.namespace(client);
        Division before = choose(read(() -> divisions(client, namespace)), name, namespace);
        StrategyNames.spec(before);
        if (strategy != null) {
            LoadBalanceStrategy wanted = StrategyNames.parse(strategy);
            read(() -> client.resources(ShardConfig.class).inNamespace(namespace).withName(before.name())
                    .patch(PatchContext.of(PatchType.JSON_MERGE),
                            "{\"spec\":{\"" + StrategyNames.FIELD + "\":\"" + wanted + "\"}}"));
            printProgress(before.fullName() + " is divided by " + wanted + " from now on");
        }
        boolean done = !progress.isWanted()
                || progress.follow(() -> progressOf(choose(divisions(client, namespace), before.name(), namespace)),
                        this::printProgress);
        Division after = choose(divisions(client, namespace), before.name(), namespace);
        advice(after).forEach(out()::println);
        return done ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static Progress.State progressOf(Division division) {
        long moving = division.shards().stream()
                .filter(shard -> !shard.getSpec().leaving().isEmpty() || !shard.getSpec().arriving().isEmpty()).count();
        Plan plan = Plan.of(division, StrategyNames.spec(division), Plan.Change.NONE);
        boolean done = moving == 0 && plan.moves().isEmpty();
        return new Progress.State(done
                ? division.fullName() + ": everything is where " + plan.strategy() + " wants it"
                : String.format(Locale.ROOT, "%s: %.1f %% of the ring has yet to move, %d shards are moving keys",
                        division.fullName(), 100.0 * plan.moved() / SlotSet.SLOTS, moving),
                done);
    }

    private static List<String> advice(Division division) {
        Plan now = Plan.of(division, StrategyNames.spec(division), Plan.Change.NONE);
        List<String> lines = new ArrayList<>();
        lines.add(String.format(Locale.ROOT, "the largest of %d shares is %.2f times the mean", now.before(),
                now.peakBefore()));
        boolean hashed = now.strategy() == LoadBalanceStrategy.CONSISTENT_HASH
                || now.strategy() == LoadBalanceStrategy.BOUNDED_HASH;
        if (hashed && now.peakBefore() > UNEVEN) {
            Plan even = Plan.of(division, StrategyNames.spec(division, LoadBalanceStrategy.ROUND_ROBIN),
                    Plan.Change.NONE);
            lines.add(String.format(Locale.ROOT,
                    "round-robin would make it %.2f by moving %.1f %% of the ring; bounded-hash keeps it below maxLoadFactor",
                    even.peakAfter(), 100.0 * even.moved() / SlotSet.SLOTS));
        }
        return lines;
    }
}
