package dev.highlander.sharding.manager;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.manager.Conditions.State;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the StatefulSet of a config's workers. A shard has its pod's name, so a restarted worker resumes its shard,
 * and a rolling update replaces one worker at a time. Not thread-safe.
 */
final class WorkerSet {
    private static final Logger log = LoggerFactory.getLogger(WorkerSet.class);
    /** The uid of a config that has adopted the set. Workers name their config's uid as their shard's owner, so an adoption must restart them. */
    private static final String ADOPTED_BY = "shard.io/adopted-by";
    private static final String POD_SECURITY = "violates PodSecurity";
    private static final Duration DIAGNOSIS_INTERVAL = Duration.ofSeconds(2);
    private static final Set<String> STARTING = Set.of("ContainerCreating", "PodInitializing");

    private final KubernetesClient client;
    private final ManagerSettings settings;
    private final TimeSource time;
    private Optional<State> diagnosis = Optional.empty();
    private long nextDiagnosis;
    private boolean warnedOfRights;

    WorkerSet(KubernetesClient client, ManagerSettings settings, TimeSource time) {
        this.client = client;
        this.settings = settings;
        this.time = time;
        this.nextDiagnosis = time.nanos();
    }

    /** Returns a worker's StatefulSet ordinal, or -1 if it is not part of the set. */
    static int ordinal(String config, String shard) {
        String number = shard.startsWith(config + "-") ? shard.substring(config.length() + 1) : "";
        return number.matches("[0-9]{1,4}") ? Integer.parseInt(number) : -1;
    }

    /**
     * Creates or updates the StatefulSet.
     *
     * @param present the cached StatefulSet; null if there is none
     * @param allJoined whether enough workers are ready
     * @return the rollout or problem that the StatefulSet or its pods show, if any
     */
    Optional<State> reconcile(ShardConfig config, ShardConfigSpec spec, @Nullable StatefulSet present, int replicas,
            boolean allJoined) {
        PodTemplateSpec wanted = WorkerPod.of(config.getMetadata().getName(), spec, settings);
        if (present == null) {
            client.resource(set(config, secured(config, spec, wanted), replicas)).create();
            return changed();
        }
        PodTemplateSpec running = present.getSpec().getTemplate();
        String adoptedBy = present.hasOwnerReferenceFor(config)
                ? running.getMetadata().getAnnotations().get(ADOPTED_BY)
                : config.getMetadata().getUid();
        if (adoptedBy != null) {
            wanted.getMetadata().getAnnotations().put(ADOPTED_BY, adoptedBy);
        }
        if (!fingerprint(running).equals(fingerprint(wanted)) || migrationChanged(config, spec, running, wanted)
                || !present.hasOwnerReferenceFor(config)) {
            return update(present, set(config, secured(config, spec, wanted), replicas));
        }
        if (present.getSpec().getReplicas() != replicas) {
            return update(present, set(config, running, replicas));
        }
        if (allJoined && isRolledOut(present)) {
            diagnosis = Optional.empty();
            return diagnosis;
        }
        if (time.nanos() - nextDiagnosis >= 0) {
            nextDiagnosis = time.nanos() + DIAGNOSIS_INTERVAL.toNanos();
            diagnosis = diagnose(config, spec, present);
        }
        return diagnosis.or(() -> isRolledOut(present) ? Optional.empty() : Optional.of(rollingOut()));
    }

    /** Highlander's own image meets "restricted". Another image, or a process of this machine, may need root, so it is restricted only where it must be. */
    private PodTemplateSpec secured(ShardConfig config, ShardConfigSpec spec, PodTemplateSpec template) {
        boolean defaultImage = WorkerPod.hasDefaultImage(spec);
        boolean known = defaultImage && settings.command().equals(ManagerSettings.DEFAULT.command())
                && spec.workers().flatMap(ShardConfigSpec.Workers::template).isEmpty();
        return known || rejection(config, template).filter(why -> why.contains(POD_SECURITY)).isPresent()
                ? WorkerPod.restricted(template, defaultImage)
                : template;
    }

    private Optional<State> diagnose(ShardConfig config, ShardConfigSpec spec, StatefulSet present) {
        List<Pod> pods = pods(config);
        Optional<State> failing = pods.stream().flatMap(WorkerSet::problems).findFirst();
        if (failing.isPresent() || pods.size() >= present.getSpec().getReplicas()) {
            return failing;
        }
        PodTemplateSpec running = present.getSpec().getTemplate();
        PodTemplateSpec restricted = WorkerPod.restricted(running, WorkerPod.hasDefaultImage(spec));
        Optional<String> rejection = rejection(config, running);
        if (rejection.filter(why -> why.contains(POD_SECURITY)).isPresent() && !restricted.equals(running)) {
            return update(present, set(config, restricted, present.getSpec().getReplicas()));
        }
        return rejection.map(why -> State.stalled("WorkersRejected", why));
    }

    private static Stream<State> problems(Pod pod) {
        if (pod.getStatus() == null || pod.getMetadata().getDeletionTimestamp() != null) {
            return Stream.empty();
        }
        String subject = "pod " + pod.getMetadata().getName();
        Stream<State> waiting = Stream
                .concat(pod.getStatus().getInitContainerStatuses().stream(),
                        pod.getStatus().getContainerStatuses().stream())
                .flatMap(container -> problem(subject, container).stream());
        // An autoscaler may add a node, so this is no failure yet.
        Stream<State> unscheduled = pod.getStatus().getConditions().stream()
                .filter(condition -> "Unschedulable".equals(condition.getReason()))
                .map(condition -> State.reconciling("Unschedulable", subject + ": " + condition.getMessage()));
        return Stream.concat(waiting, unscheduled);
    }

    private static Optional<State> problem(String subject, ContainerStatus container) {
        ContainerStateWaiting waiting = container.getState() == null ? null : container.getState().getWaiting();
        if (waiting == null || waiting.getReason() == null || STARTING.contains(waiting.getReason())) {
            return Optional.empty();
        }
        return Optional.of(State.stalled("WorkerFailing", subject + ", container " + container.getName() + ": "
                + waiting.getReason() + (waiting.getMessage() == null ? "" : ": " + waiting.getMessage())));
    }

    /** Why admission would reject a worker's pod, by a dry run. */
    private Optional<String> rejection(ShardConfig config, PodTemplateSpec template) {
        Pod pod = new PodBuilder().withMetadata(template.getMetadata()).withSpec(template.getSpec()).editMetadata()
                .withName(config.getMetadata().getName() + "-dry-run")
                .withNamespace(config.getMetadata().getNamespace()).endMetadata().build();
        try {
            client.resource(pod).dryRun().create();
            return Optional.empty();
        } catch (KubernetesClientException e) {
            if (e.getStatus() == null || e.getCode() / 100 != 4) {
                throw e;
            }
            String message = Objects.requireNonNullElse(e.getStatus().getMessage(), "");
            if (message.contains("cannot create resource")) {
                warnOfRights(e);
                return Optional.empty();
            }
            // A name conflict is reported only after admission has passed.
            return e.getCode() == HttpURLConnection.HTTP_CONFLICT ? Optional.empty() : Optional.of(message);
        }
    }

    private List<Pod> pods(ShardConfig config) {
        try {
            return client.pods().inNamespace(config.getMetadata().getNamespace())
                    .withLabel(ShardNames.CONFIG, config.getMetadata().getName()).list().getItems();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            warnOfRights(e);
            return List.of();
        }
    }

    private void warnOfRights(KubernetesClientException refusal) {
        if (!warnedOfRights) {
            warnedOfRights = true;
            log.warn("cannot tell why workers do not start; apply deploy/shards/manager.yaml error=\"{}\"",
                    refusal.getMessage());
        }
    }

    private Optional<State> update(StatefulSet present, StatefulSet wanted) {
        wanted.getMetadata().setResourceVersion(present.getMetadata().getResourceVersion());
        client.resource(wanted).update();
        return changed();
    }

    private Optional<State> changed() {
        diagnosis = Optional.empty();
        nextDiagnosis = time.nanos() + DIAGNOSIS_INTERVAL.toNanos();
        return Optional.of(rollingOut());
    }

    private static State rollingOut() {
        return State.reconciling("Changing", "the workers' StatefulSet is rolling out");
    }

    private static boolean isRolledOut(StatefulSet set) {
        StatefulSetStatus status = set.getStatus();
        return status != null && Objects.equals(status.getObservedGeneration(), set.getMetadata().getGeneration())
                && Objects.requireNonNullElse(status.getUpdatedReplicas(), 0) >= set.getSpec().getReplicas();
    }

    private static StatefulSet set(ShardConfig config, PodTemplateSpec template, int replicas) {
        String name = config.getMetadata().getName();
        Map<String, String> labels = Map.of(ShardNames.CONFIG, name);
        return new StatefulSetBuilder().withNewMetadata().withName(name)
                .withNamespace(config.getMetadata().getNamespace()).withLabels(labels)
                .withOwnerReferences(new OwnerReferenceBuilder().withApiVersion(config.getApiVersion())
                        .withKind(config.getKind()).withName(name).withUid(config.getMetadata().getUid())
                        .withController(true).withBlockOwnerDeletion(true).build())
                .endMetadata().withNewSpec().withReplicas(replicas).withServiceName(name)
                .withPodManagementPolicy("Parallel").withNewSelector().withMatchLabels(labels).endSelector()
                .withTemplate(template).endSpec().build();
    }

    /** What restarts the workers when it changes. Defaults of the API server and the security settings that this manager adds do not. */
    private static String fingerprint(PodTemplateSpec template) {
        Map<String, String> annotations = template.getMetadata().getAnnotations();
        Container worker = WorkerPod.worker(template.getSpec());
        return annotations.get(WorkerPod.STARTED_WITH) + " " + worker.getImage() + " " + worker.getCommand() + " "
                + template.getSpec().getServiceAccountName() + " " + amounts(worker.getResources().getRequests())
                + amounts(worker.getResources().getLimits()) + " " + template.getSpec().getAffinity();
    }

    /** A template of 0.5.0 does not say which settings its workers have, so they restart at the next edit of a config that has any. */
    private static boolean migrationChanged(ShardConfig config, ShardConfigSpec spec, PodTemplateSpec running,
            PodTemplateSpec wanted) {
        String started = running.getMetadata().getAnnotations().get(WorkerPod.MIGRATION);
        return started == null
                ? spec.migration().isPresent() && !Objects.equals(config.getMetadata().getGeneration(),
                        config.statusOrUnknown().observedGeneration())
                : !started.equals(wanted.getMetadata().getAnnotations().get(WorkerPod.MIGRATION));
    }

    /** The API server rewrites a quantity such as 0.5 as 500m. */
    private static List<String> amounts(Map<String, Quantity> quantities) {
        return quantities.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue().getNumericalAmount().stripTrailingZeros())
                .sorted().toList();
    }
}
