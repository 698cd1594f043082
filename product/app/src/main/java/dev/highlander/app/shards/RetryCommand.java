package dev.highlander.app.shards;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.controller.shards.Division;
import dev.highlander.resources.shard.ShardConfigSpec.Selection;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.RetryResult;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.ApiKinds;
import dev.highlander.sharding.KubernetesShardStore;
import dev.highlander.sharding.ShardStore;
import io.fabric8.kubernetes.api.model.APIResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Asks workers to retry dead letters: by an annotation on each shard, to which its worker responds in the status. */
@Command(name = "retry", mixinStandardHelpOptions = true, description = {
    "Gives dead letters all their attempts again: every one of a ShardConfig, or a single object.",
    "Waits until the workers have queued them, not until they are processed."}, footer = {"", "Examples:",
        "  highlander shards retry                                all dead letters of the only ShardConfig",
        "  highlander shards retry orders -n shop                 all of this one",
        "  highlander shards retry orders configmap/order-17      one object", "",
        "Exit code 0 once they are queued, 1 if the object is not a dead letter or a worker does not respond within",
        "--timeout, 2 for a usage or configuration error."})
final class RetryCommand extends ClusterCommand {
    @Parameters(arity = "0..2", paramLabel = "CONFIG|OBJECT", description = "The ShardConfig, if there are several, and optionally one object as KIND/NAME or KIND/NAMESPACE/NAME.")
    List<String> arguments = new ArrayList<>();

    @Mixin
    Progress progress = new Progress();

    @Override
    int ask(KubernetesClient client) throws InterruptedException {
        progress.check();
        List<String> objects = arguments.stream().filter(argument -> argument.contains("/")).toList();
        List<String> configs = arguments.stream().filter(argument -> !argument.contains("/")).toList();
        if (objects.size() > 1 || configs.size() > 1) {
            throw new UserError(String.join(" ", arguments)
                    + ": expected at most one ShardConfig, and one object such as configmap/order-17");
        }
        String namespace = target.namespace(client);
        Division division = choose(read(() -> divisions(client, namespace)),
                configs.isEmpty() ? "" : configs.getFirst(), namespace);
        String key = objects.isEmpty() ? ShardNames.RETRY_ALL : key(client, division, objects.getFirst());
        if (division.shards().isEmpty()) {
            throw new UserError("ShardConfig " + division.fullName() + " has no workers; see highlander shards get");
        }
        String request = ShardNames.RETRY + UUID.randomUUID();
        division.shards().forEach(shard -> annotate(client, shard, request, key));
        if (!progress.isWanted()) {
            out().println("retry requested");
            return ExitCode.OK;
        }
        Map<String, Integer> queued = new HashMap<>();
        if (!progress.follow(() -> collect(client, division, request, queued), this::printProgress)) {
            printProgress("highlander: no response within " + progress.timeout
                    + "; the request stays until a worker sees it");
            return ExitCode.SOFTWARE;
        }
        int count = queued.values().stream().mapToInt(Integer::intValue).sum();
        if (count == 0 && !objects.isEmpty()) {
            printProgress("highlander: " + key + " is not a dead letter; highlander shards get lists the latest");
            return ExitCode.SOFTWARE;
        }
        out().println(count + (count == 1 ? " dead letter" : " dead letters") + " queued again");
        return ExitCode.OK;
    }

    /** The object's key as workers spell it. */
    private static String key(KubernetesClient client, Division division, String object) {
        if (!object.matches("[^/]{1,253}(/[^/]{1,253}){1,2}")) {
            throw new UserError(object + ": expected KIND/NAME or KIND/NAMESPACE/NAME");
        }
        String kind = object.substring(0, object.indexOf('/'));
        String name = object.substring(kind.length() + 1);
        List<Selection> sharded = division.spec().orElseThrow(() -> new UserError(division.trouble())).sharded();
        Selection selection = sharded.stream().filter(one -> one.kind().equalsIgnoreCase(kind)).findFirst()
                .orElseThrow(() -> new UserError(object + ": expected one of the kinds in spec.sharded, "
                        + sharded.stream().map(Selection::kind).toList()));
        boolean needsNamespace = !name.contains("/")
                && ApiKinds.find(client, selection).map(APIResource::getNamespaced).orElse(true);
        return selection.kind() + "/" + (needsNamespace ? division.namespace() + "/" : "") + name;
    }

    /** Notes the responses by shard, and removes their requests. */
    private Progress.State collect(KubernetesClient client, Division division, String request,
            Map<String, Integer> queued) {
        List<String> pending = new ArrayList<>();
        for (ShardInstance shard : new KubernetesShardStore(client, division.namespace(), division.name()).list()) {
            if (!shard.getMetadata().getAnnotations().containsKey(request)) {
                continue;
            }
            Optional<RetryResult> result = shard.statusOrSilent().retries().stream()
                    .filter(one -> one.request().equals(request)).findFirst();
            if (result.isPresent() || (shard.getSpec().holder().isEmpty() && shard.getSpec().hashRanges().isEmpty())) {
                queued.put(shard.getMetadata().getName(), result.map(RetryResult::queued).orElse(0));
                annotate(client, shard, request, null);
            } else {
                pending.add(shard.getMetadata().getName());
            }
        }
        return new Progress.State(
                pending.isEmpty() ? "all workers have responded" : "waiting for " + String.join(", ", pending),
                pending.isEmpty());
    }

    /** Sets a request, or removes it for a null key. Also removes the answered requests of commands that did not wait, once there are many. */
    private void annotate(KubernetesClient client, ShardInstance shard, String request, @Nullable String key) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode annotations = patch.putObject("metadata").putObject("annotations");
        if (shard.statusOrSilent().retries().size() >= ShardInstanceStatus.SAMPLE) {
            shard.statusOrSilent().retries().forEach(result -> annotations.putNull(result.request()));
        }
        annotations.put(request, key);
        try {
            client.resources(ShardInstance.class).inNamespace(shard.getMetadata().getNamespace())
                    .withName(shard.getMetadata().getName())
                    .patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
        } catch (KubernetesClientException e) {
            // The manager removes a shard only when it has no keys.
            if (e.getCode() != ShardStore.GONE) {
                throw e;
            }
        }
    }
}
