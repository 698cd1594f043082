package dev.highlander.app.shards;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.PartOptions;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.sharding.labels.LabelSharder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Labels each object with the replica that reconciles it. */
@Command(name = "labels", mixinStandardHelpOptions = true, description = {
    "Assigns a ShardConfig's objects, by labels, to the replicas of an operator in any language.",
    "Of several instances, one leads and the others are standbys."}, footer = {"",
        "Each replica renews a Lease, watches its label, and releases objects on request; see docs/shards/operators.md.",
        "", "Examples:", "  highlander shards labels --config sites --kubeconfig labels.kubeconfig",
        "  highlander shards labels --config sites --kubeconfig labels.kubeconfig --webhook 127.0.0.1:9443",
        "                                                  also labels objects as they are created"})
public final class ShardLabelsCommand implements Callable<Integer> {
    private static final Pattern ADDRESS = Pattern.compile("([A-Za-z0-9.-]{1,253}):([0-9]{1,5})");
    private static final int LAST_PORT = 65_535;

    @Option(names = "--config", required = true, paramLabel = "NAME", description = "The ShardConfig that selects the objects.")
    String config = "";

    @Option(names = {"-n",
        "--namespace"}, paramLabel = "NAME", defaultValue = "default", description = "Its namespace, which also has the replicas' Leases. Default: ${DEFAULT-VALUE}.")
    String namespace = "default";

    @Option(names = "--webhook", paramLabel = "HOST:PORT", description = "The address at which the API server reaches this process's admission webhook, which labels objects at creation. Default: none; they are labelled a moment later.")
    @Nullable
    String webhook;

    @Mixin
    PartOptions options = new PartOptions();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Matcher address = webhook == null ? null : ADDRESS.matcher(webhook);
        if (address != null && (!address.matches() || Integer.parseInt(address.group(2)) > LAST_PORT)) {
            throw new UserError("--webhook `" + webhook + "`: expected HOST:PORT, such as 10.0.0.7:9443");
        }
        options.check(this::read);
        return options.run("shard-labels-" + namespace + "-" + config, new Output(spec.commandLine().getOut()),
                (client, time, clock) -> start(client, address, time, clock));
    }

    private AutoCloseable start(KubernetesClient client, @Nullable Matcher address, TimeSource time,
            InstantSource clock) {
        ShardConfigSpec wanted = read(client);
        Closing closing = new Closing();
        try {
            LabelSharder sharder = closing.add("labels",
                    LabelSharder.start(client, namespace, config, wanted, time));
            if (address != null) {
                closing.add(
                        "webhook", ShardLabelWebhook.start(client, sharder,
                                new ShardLabelWebhook.Place(namespace, config,
                                        wanted.sharded(), address.group(1), Integer.parseInt(address.group(2))),
                                clock));
            }
            return closing;
        } catch (RuntimeException e) {
            closing.close();
            throw e;
        }
    }

    private ShardConfigSpec read(KubernetesClient client) {
        ShardConfig found = client.resources(ShardConfig.class).inNamespace(namespace).withName(config).get();
        if (found == null) {
            throw new UserError("there is no ShardConfig " + namespace + "/" + config
                    + "; see kubectl get shardconfigs -A");
        }
        Problems problems = new Problems();
        ShardConfigSpec wanted = found.read(problems).orElseThrow(() -> new UserError(
                problems.list().stream().map(Problem::toString).collect(Collectors.joining("\n"))));
        if (wanted.sharded().isEmpty()) {
            throw new UserError("ShardConfig " + namespace + "/" + config
                    + ": spec.sharded is empty; expected the kinds whose objects are to be labelled");
        }
        return wanted;
    }
}
