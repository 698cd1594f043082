package dev.highlander.app.shards;

import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.Table;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.controller.shards.Division;
import dev.highlander.app.controller.shards.DivisionViews;
import dev.highlander.app.controller.shards.Plan;
import dev.highlander.console.Json;
import dev.highlander.console.model.DivisionView.Span;
import dev.highlander.resources.shard.LoadBalanceStrategy;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints which slots a change would move. */
@Command(name = "plan", mixinStandardHelpOptions = true, description = {
    "Shows which parts of the ring would move, and why: now, or if workers joined or left. Changes nothing.",
    "It applies the manager's algorithm to the cluster's current state."}, footer = {"", "Examples:",
        "  highlander shards plan                       what would move now",
        "  highlander shards plan orders --add 2        if two workers joined",
        "  highlander shards plan orders --remove orders-1",
        "  highlander shards plan orders --strategy bounded-hash -o wide      with the slots themselves", "",
        "Exit code 0, 1 if the API server does not respond, 2 for a usage or configuration error."})
final class PlanCommand extends ClusterCommand {
    private static final int SPANS_SHOWN = 6;

    @Parameters(arity = "0..1", paramLabel = "CONFIG", description = "The ShardConfig. Default: the only one.")
    String name = "";

    @Option(names = "--add", paramLabel = "N", description = "Assume that this many workers join.")
    int added;

    @Option(names = "--remove", paramLabel = "SHARD", description = "Assume that this shard's worker leaves; repeatable.")
    Set<String> removed = new TreeSet<>();

    @Option(names = "--strategy", paramLabel = "NAME", completionCandidates = StrategyNames.class, description = "Assume this strategy: ${COMPLETION-CANDIDATES}.")
    @Nullable
    String strategy;

    @Option(names = "--dry-run", description = "Has no effect: a plan never changes anything. Use \"highlander shards rebalance\" for that.")
    boolean dryRun;

    @Mixin
    OutputOptions output = new OutputOptions();

    @Override
    int ask(KubernetesClient client) {
        String namespace = target.namespace(client);
        Division division = choose(read(() -> divisions(client, namespace)), name, namespace);
        check(division);
        ShardConfigSpec wanted = strategy == null
                ? StrategyNames.spec(division)
                : StrategyNames.spec(division, StrategyNames.parse(strategy));
        Plan plan = Plan.of(division, wanted, new Plan.Change(added, removed));
        if (!output.printed(Json.tree(document(division, plan)), out())) {
            print(division, plan);
        }
        return ExitCode.OK;
    }

    private void check(Division division) {
        if (added < 0 || added > ShardConfigSpec.MOST_SHARDS) {
            throw new UserError("--add " + added + ": expected 0 to " + ShardConfigSpec.MOST_SHARDS);
        }
        for (String shard : removed) {
            if (division.shard(shard).isEmpty()) {
                throw new UserError("--remove " + shard + ": " + division.fullName() + " has no such shard; it has "
                        + division.shards().stream().map(one -> one.getMetadata().getName())
                                .collect(Collectors.joining(", ")));
            }
        }
    }

    private static Map<String, Object> document(Division division, Plan plan) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("config", division.fullName());
        document.put("strategy", plan.strategy().toString());
        document.put("workersBefore", plan.before());
        document.put("workersAfter", plan.after());
        document.put("slots", SlotSet.SLOTS);
        document.put("moved", plan.moved());
        document.put("peakToMeanBefore", plan.peakBefore());
        document.put("peakToMeanAfter", plan.peakAfter());
        document.put("moves", plan.moves().stream().map(move -> {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("from", move.from());
            one.put("to", move.to());
            one.put("slots", move.slots().size());
            one.put("why", move.why());
            one.put("ranges", move.slots().ranges());
            return one;
        }).toList());
        return document;
    }

    private void print(Division division, Plan plan) {
        boolean wide = output.form() == OutputOptions.Form.wide;
        if (!plan.moves().isEmpty()) {
            List<String> head = new ArrayList<>(List.of("FROM", "TO", "SLOTS", "SHARE", "KEYS", "WHY"));
            if (wide) {
                head.add("WHICH");
            }
            Table table = new Table(head);
            for (Plan.Move move : plan.moves()) {
                List<String> row = new ArrayList<>(List.of(move.from().isEmpty() ? "-" : move.from(), move.to(),
                        String.format(Locale.ROOT, "%,d", move.slots().size()), percent(move.slots().size()),
                        keys(division, move),
                        move.why()));
                if (wide) {
                    row.add(spans(DivisionViews.spans(move.slots().ranges())));
                }
                table.row(row);
            }
            table.print(out());
            out().println();
        }
        out().println(summary(division, plan));
    }

    /** An estimate, which assumes that keys are spread evenly over their shard's slots. */
    private static String keys(Division division, Plan.Move move) {
        int slots = division.held(move.from()).size();
        return slots == 0
                ? "-"
                : String.format(Locale.ROOT, "%,d",
                        division.shard(move.from()).map(shard -> shard.statusOrSilent().keys()).orElse(0)
                                * (long) move.slots().size() / slots);
    }

    private static String percent(int slots) {
        return String.format(Locale.ROOT, "%.1f %%", 100.0 * slots / SlotSet.SLOTS);
    }

    private static String spans(List<Span> spans) {
        String first = spans.stream().limit(SPANS_SHOWN)
                .map(span -> span.first() == span.last() ? "" + span.first() : span.first() + "-" + span.last())
                .collect(Collectors.joining(","));
        return spans.size() > SPANS_SHOWN ? first + " and " + (spans.size() - SPANS_SHOWN) + " more" : first;
    }

    private static String summary(Division division, Plan plan) {
        String rule = division.fullName() + ", " + plan.strategy() + ", "
                + (plan.before() == plan.after()
                        ? plan.before() + " workers"
                        : plan.before() + " workers, then " + plan.after())
                + ": ";
        if (plan.after() == 0) {
            return rule + "no worker is available";
        }
        String spread = String.format(Locale.ROOT, "the largest share is %.2f times the mean", plan.peakAfter());
        if (plan.moves().isEmpty()) {
            return rule + "nothing would move; " + spread;
        }
        return rule + percent(plan.moved()) + " of the ring would move; " + spread
                + (plan.peakBefore() > 0 ? String.format(Locale.ROOT, ", now %.2f", plan.peakBefore()) : "")
                + (plan.strategy() == LoadBalanceStrategy.LEAST_LOADED
                        ? ". Rebalancing by load then continues in small steps"
                        : "");
    }
}
