package dev.highlander.resources.shard;

import dev.highlander.resources.placement.Affinity;
import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A ShardConfig's spec: the sharded objects, the number of workers, the assignment strategy and the processor. */
public record ShardConfigSpec(
        @Field(doc = "The minimum number of workers.", min = 1, max = ShardConfigSpec.MOST_SHARDS, byDefault = "1") int minShards,
        @Field(doc = "The maximum number of workers.", min = 1, max = ShardConfigSpec.MOST_SHARDS, byDefault = "10") int maxShards,
        @Field(doc = "Mean load, 0 to 1, above which workers are added.", min = 0, max = 1, byDefault = "0.8") double scaleUpThreshold,
        @Field(doc = "Mean load below which workers are removed; at least 0.1 below scaleUpThreshold.", min = 0, max = 1, byDefault = "0.3") double scaleDownThreshold,
        @Field(doc = "How keys are assigned to shards.", byDefault = "consistent-hash") LoadBalanceStrategy loadBalanceStrategy,
        @Field(doc = "How long an unresponsive worker keeps its keys; it sends three heartbeats in that time.", byDefault = "30s") Duration healthCheckInterval,
        @Field(doc = "The resource requests and limits of a worker's container.") Optional<Size> resources,
        @Field(doc = "Which objects are sharded; if empty, the workers find their keys themselves.", max = 20) List<Selection> sharded,
        @Field(doc = "An object's shard key: uid, namespace, name, namespace/name, label:NAME or path:.a.b. Immutable.", format = Format.SHARD_KEY, byDefault = "uid") String keyBy,
        @Field(doc = "The processor that workers run for each object.") Optional<Processing> processor,
        @Field(doc = "How the workers are deployed; the manager's defaults if unset.") Optional<Workers> workers,
        @Field(doc = "Virtual nodes on the ring for each shard, for the hashing strategies.", min = 1, max = 1000, byDefault = "100") int virtualNodes,
        @Field(doc = "The largest allowed share as a multiple of the mean, for bounded-hash.", min = 1, max = 10, byDefault = "1.25") double maxLoadFactor,
        @Field(doc = "How long the load must stay high before workers are added.", byDefault = "60s") Duration scaleUpStabilization,
        @Field(doc = "How long the load must stay low before workers are removed.", byDefault = "5m") Duration scaleDownStabilization,
        @Field(doc = "How keys move between shards.") Optional<Migration> migration,
        @Field(doc = "Queued keys for each worker above which workers are added; 0 turns this off.", min = 0, byDefault = "0") int queueDepthThreshold,
        @Field(doc = "A custom Prometheus metric to scale on.") Optional<Metric> metric,
        @Field(doc = "Zones over which the workers are spread.", format = Format.LABEL_VALUE, max = 50) List<String> zones,
        @Field(doc = "Consolidates workers even while the load is between the two thresholds.") Optional<CostPolicy> costPolicy) {

    /** The greatest number of shards. */
    public static final int MOST_SHARDS = 1000;

    /** The target utilization of workers. */
    public record CostPolicy(
            @Field(doc = "The manager keeps the fewest workers whose mean load is at most this; above scaleDownThreshold, and at least 0.05 below scaleUpThreshold.", presence = Field.Presence.REQUIRED, min = 0, max = 1) double targetLoad) {}

    /** A worker's size. */
    public record Size(
            @Field(doc = "Resource requests, such as cpu: 200m, memory: 256Mi.", names = Format.LABEL_NAME, format = Format.QUANTITY) Map<String, String> requests,
            @Field(doc = "Resource limits.", names = Format.LABEL_NAME, format = Format.QUANTITY) Map<String, String> limits) {}

    /** Selects the objects of one kind that are to be sharded. */
    public record Selection(
            @Field(doc = "Group and version, such as apps/v1.", presence = Field.Presence.REQUIRED, format = Format.API_VERSION) String apiVersion,
            @Field(doc = "Kind, such as Deployment.", presence = Field.Presence.REQUIRED, format = Format.KIND) String kind,
            @Field(doc = "Selects namespaces: the config's own if unset, all if empty.") Optional<Affinity.Selector> namespaceSelector,
            @Field(doc = "Selects objects by label; all by default.") Optional<Affinity.Selector> labelSelector) {}

    /** The processor that a worker runs for each object. Only one kind may be set. */
    public record Processing(
            @Field(doc = "Runs a command for each object, with the object as JSON on standard input.") Optional<Exec> exec,
            @Field(doc = "Sends each object as JSON to a URL.") Optional<Http> http,
            @Field(doc = "Runs a class of the worker's class path that implements dev.highlander.sharding.worker.Processor.") Optional<Java> java,
            @Field(doc = "Reconciles Highlander's own workloads, as a singleton controller does.") Optional<Workloads> workloads,
            @Field(doc = "Objects or batches that each worker processes concurrently.", min = 1, max = 10_000, byDefault = "16") int concurrency,
            @Field(doc = "The maximum batch size; with more than 1, the processor gets lists.", min = 1, max = 1000, byDefault = "1") int batch,
            @Field(doc = "The timeout for one object or batch.", byDefault = "30s") Duration timeout,
            @Field(doc = "Consecutive failed attempts after which an object becomes a dead letter.", min = 1, max = 1000, byDefault = "10") int attempts,
            @Field(doc = "How often each dead letter gets one more attempt; at least 1s. If unset, it waits for a change or for `highlander shards retry`.") Optional<Duration> resyncPeriod) {

        /** Creates settings without a resync period. */
        public Processing(Optional<Exec> exec, Optional<Http> http, Optional<Java> java, Optional<Workloads> workloads,
                int concurrency, int batch, Duration timeout, int attempts) {
            this(exec, http, java, workloads, concurrency, batch, timeout, attempts, Optional.empty());
        }
    }

    /** A processor that runs a command. */
    public record Exec(
            @Field(doc = "The command and its arguments.", presence = Field.Presence.REQUIRED, max = 100) List<String> command) {}

    /** A processor that calls an HTTP endpoint. */
    public record Http(
            @Field(doc = "The URL; each object is the body of a POST.", presence = Field.Presence.REQUIRED, format = Format.HTTP_URL) String url) {}

    /** A processor implemented in Java. */
    public record Java(
            @Field(doc = "The class's full name.", presence = Field.Presence.REQUIRED, format = Format.FILLED) String type) {}

    /** A processor that manages Highlander's own workloads. */
    public record Workloads(
            @Field(doc = "The tenant whose workloads they are: those with its label, and those without one in the config's namespace.", format = Format.LABEL_VALUE, byDefault = "default") String tenant) {}

    /** The pods of the workers. */
    public record Workers(
            @Field(doc = "Whether the manager creates and deletes the workers; otherwise you start them, and they join automatically.", byDefault = "true") boolean managed,
            @Field(doc = "The workers' image.", format = Format.IMAGE) Optional<String> image,
            @Field(doc = "The workers' command, which must run `highlander shards worker`.", max = 100) List<String> command,
            @Field(doc = "The workers' service account; if unset, the manager creates one with only the permissions that they need.", format = Format.SUBDOMAIN) Optional<String> serviceAccountName,
            @Field(doc = "A whole PodTemplateSpec. The other fields are merged over it; the worker is the container named worker, else the first.") Optional<PodTemplateSpec> template) {}

    /** The settings for moving keys between shards. */
    public record Migration(
            @Field(doc = "How many shards may hand over keys concurrently.", min = 1, max = ShardConfigSpec.MOST_SHARDS, byDefault = "10") int maxConcurrent,
            @Field(doc = "The timeout after which a stalled move is cancelled.", byDefault = "30s") Duration timeout,
            @Field(doc = "Whether the processor's state moves with the keys.", byDefault = "false") boolean statePreserving) {

        /** The default settings. */
        public static final Migration DEFAULT = new Migration(10, Duration.ofSeconds(30), false);
    }

    /** A Prometheus metric for scaling. */
    public record Metric(
            @Field(doc = "The URL of Prometheus.", presence = Field.Presence.REQUIRED, format = Format.HTTP_URL) String url,
            @Field(doc = "A PromQL query that returns one number.", presence = Field.Presence.REQUIRED, format = Format.FILLED) String query,
            @Field(doc = "The target value for each worker.", presence = Field.Presence.REQUIRED, min = 1) int target) {}
}
