package dev.highlander.app.shards;

import dev.highlander.app.cli.Ages;
import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.Table;
import dev.highlander.app.cli.Watch;
import dev.highlander.app.controller.shards.Division;
import dev.highlander.app.controller.shards.DivisionViews;
import dev.highlander.console.Json;
import dev.highlander.console.model.DivisionView;
import dev.highlander.console.model.DivisionView.Shard;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists how keys are divided. */
@Command(name = "get", mixinStandardHelpOptions = true, description = "Lists ShardConfigs and their shards: holder, share of the ring, load, dead letters and the oldest waiting object.", footer = {
    "", "Examples:", "  highlander shards get", "  highlander shards get orders -n shop -o wide",
    "  highlander shards get --watch                a line for each change",
    "  highlander shards get -A -o json | jq '.[].shards[].load'", "",
    "SPREAD is the largest share of the ring divided by the mean.",
    "Exit code 0, 1 if the API server does not respond, 2 for a usage or configuration error."})
final class GetCommand extends ClusterCommand {
    private static final List<String> CONFIGS = List.of("CONFIG", "STRATEGY", "WORKERS", "LOAD", "KEYS", "MOVES",
            "SPREAD", "STATE", "DEAD LETTERS");
    private static final List<String> SHARDS = List.of("SHARD", "STATE", "HOLDER", "SHARE", "KEYS", "LOAD", "QUEUE",
            "HEARTBEAT");
    private static final int LETTERS_SHOWN = 5;
    private static final List<String> WIDE = List.of("ZONE", "EPOCH", "DONE", "FAILED", "DEAD LETTERS");

    @Parameters(arity = "0..*", paramLabel = "CONFIG", description = "Only these ShardConfigs.")
    List<String> names = new ArrayList<>();

    @Option(names = {"-A", "--all-namespaces"}, description = "List all namespaces.")
    boolean everywhere;

    @Mixin
    OutputOptions output = new OutputOptions();

    @Option(names = {"-w",
        "--watch"}, description = "Keep printing a line for each shard that changes, until Ctrl-C. Routine changes, such as less than 0.1 of load, are skipped.")
    boolean watch;

    private final InstantSource clock = InstantSource.system();

    @Override
    int ask(KubernetesClient client) throws IOException, InterruptedException {
        List<DivisionView> divisions = wanted(client);
        if (watch) {
            follow(client);
        } else if (output.form() == OutputOptions.Form.name) {
            divisions.forEach(division -> division.shards()
                    .forEach(shard -> out().println(division.namespace() + "/" + shard.name())));
        } else if (!output.printed(Json.tree(divisions), out())) {
            print(divisions);
        }
        return ExitCode.OK;
    }

    private List<DivisionView> wanted(KubernetesClient client) {
        String namespace = target.namespace(client);
        List<Division> all = read(() -> everywhere ? divisions(client) : divisions(client, namespace));
        names.forEach(name -> choose(all, name, namespace));
        return all.stream().filter(division -> names.isEmpty() || names.contains(division.name()))
                .map(DivisionViews::view).toList();
    }

    private void print(List<DivisionView> divisions) {
        if (divisions.isEmpty()) {
            printProgress("no ShardConfigs" + (everywhere ? "" : " in this namespace")
                    + "; examples/shards/quickstart.yaml is one to begin with");
            return;
        }
        Table configs = new Table(head(CONFIGS));
        divisions.forEach(division -> configs.row(row(division, config(division))));
        configs.print(out());
        divisions.stream().filter(division -> !division.trouble().isEmpty())
                .forEach(division -> out().println("\n" + division.name() + ": " + division.trouble()));
        if (divisions.stream().anyMatch(division -> !division.shards().isEmpty())) {
            out().println();
            Table shards = new Table(shardsHead());
            divisions.forEach(division -> division.shards()
                    .forEach(shard -> shards.row(row(division, shard(shard, clock.instant())))));
            shards.print(out());
        }
        divisions.forEach(this::printUndone);
    }

    private void printUndone(DivisionView division) {
        String config = everywhere ? division.namespace() + "/" + division.name() : division.name();
        division.shards().stream().filter(shard -> shard.waitingSince().isPresent())
                .min(Comparator.comparing(shard -> shard.waitingSince().orElseThrow()))
                .ifPresent(
                        shard -> out().println("\n" + config + ": the oldest waiting object is " + shard.oldestWaiting()
                                + ", for " + Ages.since(shard.waitingSince().orElseThrow().toString(), clock.instant())
                                + " on " + shard.name()));
        List<String> letters = division.shards().stream().flatMap(shard -> shard.givenUp().stream())
                .limit(output.form() == OutputOptions.Form.wide ? Long.MAX_VALUE : LETTERS_SHOWN).toList();
        if (!letters.isEmpty()) {
            out().println("\n" + config + ": dead letters, which highlander shards retry tries again:");
            // A reason is a processor's output, and may hold line breaks and escape sequences.
            letters.forEach(letter -> out().println("  " + letter.replaceAll("\\p{Cc}+", " ")));
            long more = division.shards().stream().mapToLong(Shard::deadLetterCount).sum() - letters.size();
            if (more > 0) {
                out().println(String.format(Locale.ROOT, "  and %,d more", more));
            }
        }
    }

    private void follow(KubernetesClient client) throws IOException, InterruptedException {
        Table table = new Table(Stream.concat(Stream.of("TIME"), shardsHead().stream()).toList());
        Map<String, String> seen = new HashMap<>();
        Watch.everySecond(err(), () -> {
            Set<String> there = wanted(client).stream().flatMap(division -> division.shards().stream().map(shard -> {
                String name = division.namespace() + "/" + shard.name();
                if (!essence(shard).equals(seen.put(name, essence(shard)))) {
                    table.row(Stream.concat(Stream.of(Ages.local(clock.instant().toString())),
                            row(division, shard(shard, clock.instant())).stream()).toList());
                }
                return name;
            })).collect(Collectors.toSet());
            seen.keySet().retainAll(there);
            table.print(out());
        });
    }

    private static String essence(Shard shard) {
        return shard.state() + shard.holder() + shard.epoch() + " " + shard.keys() + " " + Math.round(10 * shard.load())
                + " " + shard.deadLetterCount() + shard.givenUp();
    }

    private List<String> head(List<String> columns) {
        return everywhere ? Stream.concat(Stream.of("NAMESPACE"), columns.stream()).toList() : columns;
    }

    private List<String> shardsHead() {
        return head(output.form() == OutputOptions.Form.wide
                ? Stream.concat(SHARDS.stream(), WIDE.stream()).toList()
                : SHARDS);
    }

    private List<String> row(DivisionView division, List<String> cells) {
        return everywhere ? Stream.concat(Stream.of(division.namespace()), cells.stream()).toList() : cells;
    }

    private static List<String> config(DivisionView division) {
        long acting = division.shards().stream().filter(shard -> !shard.holder().isEmpty()).count();
        return List.of(division.name(), dash(division.strategy()), acting + "/" + division.wanted(),
                percent(division.load()), String.format(Locale.ROOT, "%,d", division.keys()),
                Integer.toString(division.moves().size()),
                division.peakToMean() == 0 ? "-" : String.format(Locale.ROOT, "%.2f", division.peakToMean()),
                division.state(),
                String.format(Locale.ROOT, "%,d", division.shards().stream().mapToLong(Shard::deadLetterCount).sum()));
    }

    private List<String> shard(Shard shard, Instant now) {
        List<String> cells = new ArrayList<>(List.of(shard.name(), shard.state(), dash(shard.holder()),
                String.format(Locale.ROOT, "%.1f %%", 100 * shard.share()),
                String.format(Locale.ROOT, "%,d", shard.keys()),
                percent(shard.load()), Integer.toString(shard.queued()),
                shard.heartbeat().map(at -> Ages.since(at.toString(), now)).orElse("-")));
        if (output.form() == OutputOptions.Form.wide) {
            cells.addAll(List.of(dash(shard.zone()), Long.toString(shard.epoch()), Long.toString(shard.processed()),
                    Long.toString(shard.failed()), Integer.toString(shard.deadLetterCount())));
        }
        return cells;
    }

    private static String dash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    private static String percent(double part) {
        return String.format(Locale.ROOT, "%.0f %%", 100 * part);
    }
}
