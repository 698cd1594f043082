package dev.highlander.workloads.controller;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.controllers.cronjob.CronJobController;
import dev.highlander.controlplane.controllers.deployment.DeploymentController;
import dev.highlander.controlplane.controllers.discovery.MetadataClient;
import dev.highlander.controlplane.controllers.garbage.GarbageCollector;
import dev.highlander.controlplane.controllers.job.JobController;
import dev.highlander.controlplane.controllers.job.LeftPods;
import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.controlplane.controllers.quota.QuotaController;
import dev.highlander.controlplane.controllers.replica.ReplicaController;
import dev.highlander.controlplane.controllers.stateful.StatefulSetController;
import dev.highlander.controlplane.controllers.volume.ProtectionController;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.ownership.time.TimeSource.Cancellable;
import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.GuardConfig;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.guard.pod.ImageConfig;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The real reconciler on the embedded API server with Kubernetes' workload controllers, and a {@link FakeKubelet}. The time of day moves only when a test
 * moves it; timers fire early, so that what waits for the time of day notices soon.
 */
final class WorkloadCluster implements AutoCloseable {
    static final Instant START = Instant.parse("2027-03-01T12:00:30Z");
    private static final Duration LONGEST_TIMER = Duration.ofMillis(100);
    /** Shared, because each one introspects the model classes again. */
    private static final KubernetesSerialization SERIALIZATION = new KubernetesSerialization();

    private final AtomicReference<Instant> now = new AtomicReference<>(START);
    final InstantSource clock = () -> requireNonNull(now.get());
    private volatile Duration skew = Duration.ZERO;
    /** Guarded by {@link #now}. */
    private Duration setBack = Duration.ZERO;
    private final SystemTime realTime = new SystemTime("test-time");
    final TimeSource time = new TimeSource() {
        @Override
        public long nanos() {
            synchronized (now) {
                return realTime.nanos() + Duration.between(START, clock.instant()).plus(setBack).toNanos();
            }
        }

        @Override
        public Cancellable after(Duration delay, Runnable action) {
            return realTime.after(delay.compareTo(LONGEST_TIMER) < 0 ? delay : LONGEST_TIMER, action);
        }
    };
    private final TestCluster.Options defaults = TestCluster.Options.defaults();
    private final TestCluster cluster = TestCluster.start(
            new TestCluster.Options(clock, null, defaults.store(), defaults.namespaces(), null, defaults.services()));
    /** The requests that fail before they reach the API server. */
    volatile Predicate<Exchange> failing = _ -> false;
    final KubernetesClient client = new LocalClients(this::handle, SERIALIZATION)
            .client(new TrustedUser("test-admin", List.of("system:masters", "system:authenticated")));
    final FakeKubelet kubelet = new FakeKubelet(client, clock);
    private final Informers informers = new Informers();
    /** Kubernetes' controllers time out their expectations by this clock, so it must not jump. */
    private final ClusterView view = new ClusterView(client, informers, new TimeSource() {
        @Override
        public long nanos() {
            return realTime.nanos();
        }

        @Override
        public Cancellable after(Duration delay, Runnable action) {
            return time.after(delay, action);
        }
    }, clock);
    private final List<ControlLoop> loops;
    private final GarbageCollector garbage;
    private final List<WorkloadController> controllers = new ArrayList<>();
    private List<Workload> file = List.of();
    private long epoch;
    /** Each runs once, in the middle of a reconciliation. */
    final Queue<Runnable> beforeNextWrite = new ConcurrentLinkedQueue<>();
    /** Each reconciliation starts this late in real time, as on a busy machine. */
    volatile Duration reconcileDelay = Duration.ZERO;
    /** For controllers that are started from now on. */
    GuardConfig guard = GuardConfig.NONE;
    String name = "test";
    private Optional<QuotaController> quotas = Optional.empty();

    /** Never loses its lease. A reconciliation during which the clock jumps is repeated: its timer would be late by the jump. */
    private final class Term implements Authority {
        private final long termEpoch = epoch;
        private Predicate<WorkloadKey> assigned = _ -> true;

        @Override
        public long epoch() {
            return termEpoch;
        }

        @Override
        public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
            Optional.ofNullable(beforeNextWrite.poll()).ifPresent(Runnable::run);
            return action.run();
        }

        @Override
        public Outcome turn(WorkloadKey workload, Supplier<Outcome> work) {
            if (!assigned.test(workload)) {
                return Outcome.done();
            }
            LockSupport.parkNanos(reconcileDelay.toNanos());
            Instant began = clock.instant();
            Outcome outcome = work.get();
            return outcome instanceof Outcome.Again && !clock.instant().equals(began)
                    ? Outcome.again(Duration.ZERO)
                    : outcome;
        }
    }

    WorkloadCluster() throws InterruptedException {
        WorkloadCrds.install(cluster);
        client.resource(new NodeBuilder().withNewMetadata().withName("node").endMetadata().withNewStatus()
                .addNewCondition().withType("Ready").withStatus("True").endCondition().endStatus().build()).create();
        loops = List.of(ReplicaController.ofReplicaSets(view), new DeploymentController(view),
                new StatefulSetController(view), new JobController(view),
                new LeftPods(view), new CronJobController(view, ZoneOffset.UTC), new ProtectionController(view));
        garbage = new GarbageCollector(client, new MetadataClient(client),
                informers.watch(client, CustomResourceDefinition.class).start(), realTime, 2);
        assertThat(informers.awaitSync(Duration.ofMinutes(1))).isTrue();
        loops.forEach(ControlLoop::start);
        garbage.start();
    }

    private void handle(Exchange exchange) throws IOException {
        if (failing.test(exchange)) {
            throw new IOException("the test fails this request");
        }
        cluster.handler().handle(exchange);
    }

    /** Gives every controller this config file. */
    void configure(Workload... workloads) {
        file = List.of(workloads);
        controllers.forEach(controller -> controller.configure(file));
    }

    /** Starts a controller that watches only. */
    WorkloadController standby() {
        return standby(UnaryOperator.identity());
    }

    /** The same, with changes to its environment. */
    WorkloadController standby(UnaryOperator<ControllerEnvironment> change) {
        WorkloadController controller = WorkloadController.start(client,
                WorkloadSettings.of(new RenderIdentity("c-" + (epoch + controllers.size()), name, "default"),
                        "default", true).withGuard(guard),
                file, change.apply(ControllerEnvironment.of(() -> clock.instant().plus(skew), time)),
                new WorkloadListener() {});
        controllers.add(controller);
        await().pollInterval(Duration.ofMillis(5)).until(controller.queries()::synced);
        return controller;
    }

    /** The same, with a registry. */
    void standbyWithImages(ImageConfig.Source registries) {
        standby(environment -> environment.withRegistries(registries));
    }

    /** Lets the oldest controller lead, above the fence as an election does; starts one if there is none. */
    void lead() {
        WorkloadController next = controllers.isEmpty() ? standby() : leader();
        epoch = Math.max(epoch, fence().current().value()) + 1;
        fence().raiseNow(HolderId.of("c", Long.toString(epoch)), new Epoch(epoch));
        next.lead(new Term());
    }

    /** Starts another controller that leads for one workload, with an epoch of its own, as a shard does. */
    void leadShard(String workload) {
        epoch++;
        Term term = new Term();
        term.assigned = key -> key.name().equals(workload);
        standby().lead(term);
    }

    /** Holds an election if a restore has raised the fence above the leader's epoch. Returns whether it has. */
    boolean reelectIfFenced() {
        boolean fenced = fence().current().value() > epoch;
        if (fenced) {
            leader().standDown();
            lead();
        }
        return fenced;
    }

    private KubernetesFence fence() {
        return new KubernetesFence(client, "default", "default");
    }

    /** Sets the controllers' clocks ahead of the API server's, or behind it. */
    void skew(Duration offset) {
        skew = offset;
        // Timers follow the monotonic clock, which this does not move.
        leader().tasks().recheck(_ -> true);
    }

    /** Sets the time of day back for the API server and all controllers. The monotonic clock goes on. */
    void setClockBack(Duration step) {
        synchronized (now) {
            now.updateAndGet(before -> before.minus(step));
            setBack = setBack.plus(step);
        }
        leader().tasks().recheck(_ -> true);
    }

    /** Records a Warning about a pod, as its kubelet would. */
    void warn(Pod pod, String reason, String message) {
        client.resource(new EventBuilder().withNewMetadata().withGenerateName("warning-")
                .withNamespace(pod.getMetadata().getNamespace()).endMetadata()
                .withInvolvedObject(Events.reference(pod)).withType("Warning").withReason(reason).withMessage(message)
                .withFirstTimestamp(clock.instant().toString()).withLastTimestamp(clock.instant().toString()).build())
                .create();
    }

    /** As for an emptyDir past its size limit: the program exits with 0, and only an event tells why. */
    void evictForStorage(Pod pod) {
        warn(pod, "Evicted", "Usage of EmptyDir volume exceeds the limit");
        kubelet.stopQuietly(pod);
    }

    /** Deletes a custom resource, and waits until it and its pods are gone. */
    void delete(WorkloadKind kind, String name) {
        var resource = client.resources(CustomResources.type(kind)).inNamespace("default").withName(name);
        resource.delete();
        until(name + " is gone", () -> resource.get() == null && leader().queries().reports(name).isEmpty());
    }

    WorkloadController leader() {
        return controllers.getFirst();
    }

    void stopLeader() {
        controllers.removeFirst().close();
    }

    /** Advances the clock once the controllers are {@link IdleControllers idle}. */
    void pass(Duration span) {
        awaitIdleControllers();
        now.set(clock.instant().plus(span));
    }

    private void awaitIdleControllers() {
        await("the controllers are idle").pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5))
                .until(() -> IdleControllers.areIdle(controllers, client));
    }

    /** Runs the kubelet until a condition holds. */
    void until(String what, BooleanSupplier condition) {
        await(what).pollInSameThread().pollInterval(Duration.ofMillis(5))
                .untilAsserted(() -> {
                    kubelet.sync();
                    assertThat(condition.getAsBoolean()).as(() -> kubelet + "\n"
                            + controllers.stream().limit(1).map(first -> first.queries().reports()).toList()).isTrue();
                });
    }

    /** Runs the kubelet for a few of the controller's timers, to give something that must not happen the chance to. */
    void idle() {
        long began = realTime.nanos();
        until("idle", () -> realTime.since(began).compareTo(LONGEST_TIMER.multipliedBy(3)) > 0);
        awaitIdleControllers(); // On a slow machine, that time may not have been enough.
    }

    /** The status of the workload of that name. */
    WorkloadStatus status(String name) {
        return leader().queries().reports().stream().filter(report -> report.key().name().equals(name))
                .map(WorkloadReport::status).findFirst().orElse(WorkloadStatus.UNKNOWN);
    }

    String reason(String name) {
        return status(name).condition(Condition.HEALTHY).map(Condition::reason).orElse("");
    }

    <T extends HasMetadata> List<T> all(Class<T> type) {
        return client.resources(type).inAnyNamespace().list().getItems();
    }

    List<WorkloadRecord> timelines() {
        return all(WorkloadRecord.class).stream()
                .filter(record -> record.getMetadata().getName().startsWith("timeline.")).toList();
    }

    /** What the record whose name begins so holds. */
    RunHistory history(String prefix) {
        return all(WorkloadRecord.class).stream().filter(record -> record.getMetadata().getName().startsWith(prefix))
                .map(WorkloadRecord::getSpec).findFirst().orElse(RunHistory.EMPTY);
    }

    /** Sets a quota of Jobs, and waits until it is in force. */
    void limitJobs(int jobs) {
        limit("count/jobs.batch", jobs);
    }

    /** The same for any resource. */
    void limit(String resource, int most) {
        if (quotas.isEmpty()) {
            quotas = Optional.of(new QuotaController(view));
            quotas.get().start();
        }
        Map<String, Quantity> hard = Map.of(resource, new Quantity(Integer.toString(most)));
        client.resource(new ResourceQuotaBuilder().withNewMetadata().withName("jobs").withNamespace("default")
                .endMetadata().withNewSpec().withHard(hard).endSpec().build()).serverSideApply();
        until("the quota is in force", () -> all(ResourceQuota.class).stream()
                .anyMatch(quota -> quota.getStatus() != null && hard.equals(quota.getStatus().getHard())));
    }

    /** Creates or changes a custom resource. */
    void apply(WorkloadKind kind, String name, String spec) {
        client.resource(client.getKubernetesSerialization().unmarshal(
                "apiVersion: highlander.plexobject.io/v1\nkind: %s\nmetadata: {name: %s, namespace: default}\nspec: {%s}"
                        .formatted(kind.resourceKind(), name, spec),
                CustomResources.type(kind))).forceConflicts().serverSideApply();
    }

    @Override
    public void close() {
        controllers.forEach(WorkloadController::close);
        garbage.close();
        quotas.ifPresent(QuotaController::close);
        loops.forEach(ControlLoop::close);
        view.close();
        informers.close();
        client.close();
        cluster.close();
        realTime.close();
        assertThat(kubelet.overlaps()).as("programs that ran twice at once: %s", kubelet).isEmpty();
    }
}
