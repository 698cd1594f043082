package dev.highlander.app.shards;

import dev.highlander.app.cli.OutputOptions;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.controller.shards.Division;
import dev.highlander.app.controller.shards.Explanation;
import dev.highlander.console.Json;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Selection;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceStatus.DeadLetter;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows which shard owns a key. */
@Command(name = "explain", mixinStandardHelpOptions = true, description = {
    "Shows a key's position on the ring, its owner and epoch, and the reason.",
    "A key is an object, as kind/name or kind/namespace/name, or a value of the config's keyBy."}, footer = {
        "", "Examples:", "  highlander shards explain configmap/key-17",
        "  highlander shards explain ConfigMap/shop/key-17 --config orders -n shop",
        "  highlander shards explain team-a --config by-team        with keyBy: namespace, or label:team", "",
        "Exit code 0, 1 if the key has no owner now, 2 for a usage or configuration error."})
final class ExplainCommand extends ClusterCommand {
    @Parameters(paramLabel = "KEY", description = "The key.")
    String key = "";

    @Option(names = "--config", paramLabel = "NAME", description = "The ShardConfig. Default: the only one, or the only one that selects objects of that kind.")
    String config = "";

    @Mixin
    OutputOptions output = new OutputOptions();

    /** A key as the user named it, with its position on the ring. */
    private record Found(String name, String text, long position) {}

    @Override
    int ask(KubernetesClient client) {
        String namespace = target.namespace(client);
        List<Division> all = read(() -> divisions(client, namespace));
        List<Division> fitting = all.stream().filter(division -> selection(division).isPresent()).toList();
        Division division = choose(config.isEmpty() && fitting.size() == 1 ? fitting : all, config, namespace);
        Found found = find(client, division, namespace);
        Explanation explanation = Explanation.of(division, found.position());
        Optional<DeadLetter> givenUp = Explanation.givenUp(division, found.name());
        if (!output.printed(Json.tree(document(found, explanation, givenUp)), out())) {
            print(division, found, explanation, givenUp);
        }
        return explanation.owner().isEmpty() ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    /** The config's selection that the key's object belongs to, if the key names an object. */
    private Optional<Selection> selection(Division division) {
        String kind = key.contains("/") ? key.substring(0, key.indexOf('/')).toLowerCase(Locale.ROOT) : "";
        return division.spec().map(ShardConfigSpec::sharded).orElse(List.of()).stream()
                .filter(one -> List.of(one.kind().toLowerCase(Locale.ROOT), one.kind().toLowerCase(Locale.ROOT) + "s")
                        .contains(kind))
                .findFirst();
    }

    private Found find(KubernetesClient client, Division division, String namespace) {
        String keyBy = StrategyNames.spec(division).keyBy();
        Optional<Selection> selection = selection(division);
        if (selection.isEmpty()) {
            return new Found(key, key, position(keyBy));
        }
        String[] parts = key.split("/", -1);
        String home = parts.length > 2 ? parts[1] : namespace;
        GenericKubernetesResource object = read(() -> client
                .genericKubernetesResources(selection.get().apiVersion(), selection.get().kind()).inNamespace(home)
                .withName(parts[parts.length - 1]).get());
        if (object == null) {
            throw new UserError("there is no " + selection.get().kind() + " " + home + "/" + parts[parts.length - 1]);
        }
        KeyRule rule = KeyRule.parse(keyBy);
        return new Found(selection.get().kind() + "/" + home + "/" + parts[parts.length - 1], rule.keyOf(object),
                rule.position(object));
    }

    /** The ring position of an object with this {@code keyBy} value. */
    private long position(String keyBy) {
        return keyBy.equals("uid")
                ? new KeyRule.Uid()
                        .position(new ConfigMapBuilder().withNewMetadata().withUid(key).endMetadata().build())
                : KeyRule.mixed(key);
    }

    private static Map<String, Object> document(Found found, Explanation explanation, Optional<DeadLetter> givenUp) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("name", found.name());
        document.put("key", found.text());
        document.put("config", explanation.config());
        document.put("position", explanation.position());
        document.put("slot", explanation.slot());
        document.put("lease", explanation.lease());
        document.put("owner", explanation.owner());
        document.put("epoch", explanation.epoch());
        document.put("holder", explanation.holder());
        document.put("why", explanation.why());
        givenUp.ifPresent(letter -> document.put("givenUp", letter));
        return document;
    }

    private void print(Division division, Found found, Explanation explanation, Optional<DeadLetter> givenUp) {
        line("key", found.text().equals(found.name())
                ? found.name()
                : found.name() + ", keyed by " + StrategyNames.spec(division).keyBy() + " " + found.text());
        line("config", explanation.config());
        line("position",
                String.format(Locale.ROOT, "%,d, in slot %,d of %,d", explanation.position(), explanation.slot(),
                        SlotSet.SLOTS));
        String owner = explanation.owner();
        line("owner", owner.isEmpty()
                ? "none at the moment"
                : owner + " with epoch " + explanation.epoch()
                        + (explanation.holder().isEmpty() || explanation.holder().equals(owner)
                                ? ""
                                : ", held by " + explanation.holder()));
        line("fenced as", explanation.lease());
        explanation.why().forEach(why -> line("why", why));
        division.shard(owner).map(ShardInstance::statusOrSilent).filter(status -> status.queueDepth() > 0)
                .ifPresent(status -> line("waits", owner + " has " + status.queueDepth() + " queued keys"));
        givenUp.ifPresent(letter -> line("given up",
                "after " + letter.attempts() + " tries, until it changes: " + letter.reason()));
    }

    private void line(String what, String text) {
        out().printf("%-12s%s%n", what, text);
    }
}
