package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.http.Handler;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.conformance.RollOut.Wanted;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.runs.RunPolicy;
import dev.highlander.workloads.controller.ControllerEnvironment;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A tenant with two namespaces in a shared cluster, and its successive leaders. */
final class SingletonTenant {
    private static final Duration BOUND = Duration.ofSeconds(60);

    private final SimulatedCluster cluster;
    private final SingletonView view;
    private final TimeSource time;
    private final String name;
    private long epoch;

    /** Where workloads are defined. */
    enum Source {
        FILE, CUSTOM_RESOURCE
    }

    SingletonTenant(SimulatedCluster cluster, SingletonView view, TimeSource time, String name) {
        this.cluster = cluster;
        this.view = view;
        this.time = time;
        this.name = name;
        cluster.namespace(name + "-a");
        cluster.namespace(name + "-b");
    }

    /** The label value that identifies the pods of this kind's singleton, across names and namespaces. */
    String singleton(WorkloadKind kind) {
        return name + "-" + kind.type();
    }

    /** A controller that acts as the tenant's leader. */
    record Leader(SingletonTenant tenant, WorkloadKind kind, Source source, WorkloadController controller,
            KubernetesClient client, FaultInjector wire, long epoch) implements AutoCloseable {
        /** Replaces the desired workloads. */
        void want(List<Wanted> wanted) {
            if (source == Source.FILE) {
                controller.configure(tenant.configured(kind, wanted));
            } else {
                tenant.write(kind, wanted);
            }
        }

        /** Waits until exactly the desired state exists, or, with {@code unlessBroken}, until the fault happens. */
        void settles(List<Wanted> wanted, boolean unlessBroken, String what) {
            CachedCheck look = new CachedCheck(() -> tenant.check(kind, source, wanted, epoch), tenant);
            await(what).atMost(BOUND).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5)).untilAsserted(() -> {
                if (!(unlessBroken && wire.broke())) {
                    look.look();
                }
            });
        }

        @Override
        public void close() {
            controller.close();
            client.close();
        }
    }

    /** Repeats a check only after a change, because formatting its failure message is expensive. */
    private static final class CachedCheck {
        private final Runnable check;
        private final SingletonTenant tenant;
        private long seen = -1;
        private @Nullable AssertionError found;

        CachedCheck(Runnable check, SingletonTenant tenant) {
            this.check = check;
            this.tenant = tenant;
        }

        void look() {
            long now = tenant.view.changes(tenant.name);
            if (now != seen) {
                seen = now;
                found = null;
                try {
                    check.run();
                } catch (AssertionError e) {
                    found = e;
                }
            }
            if (found != null) {
                throw found;
            }
        }
    }

    /** Waits until the newest leader has deleted the object at a path, or has written its epoch on it. */
    void awaitTakenOver(String path) {
        KubernetesClient client = cluster.client();
        await(path + " is taken over").atMost(BOUND).until(() -> Optional.ofNullable(client.raw(path))
                .map(text -> client.getKubernetesSerialization().unmarshal(text, GenericKubernetesResource.class))
                .stream().allMatch(object -> new MarkedObject(object).epoch() == epoch));
    }

    /** The next leader, with the next epoch. */
    Leader lead(WorkloadKind kind, Source source, List<Wanted> wanted) {
        epoch++;
        String id = "c-" + epoch;
        FaultInjector wire = new FaultInjector(cluster.handler());
        KubernetesClient client = client(wire, id);
        KubernetesFence fence = new KubernetesFence(client, name + "-a", name);
        assertThat(fence.raise(new LeaseName(name), HolderId.of(id, "t"), new Epoch(epoch)).toCompletableFuture().join()
                .accepted()).isTrue();
        if (source == Source.CUSTOM_RESOURCE) {
            write(kind, wanted);
        }
        WorkloadController controller = WorkloadController.start(client,
                WorkloadSettings.of(new RenderIdentity(id, "test", name), name + "-a", false),
                source == Source.FILE ? configured(kind, wanted) : List.of(),
                ControllerEnvironment.of(InstantSource.system(), time),
                new WorkloadListener() {});
        controller.lead(new UnconditionalAuthority(epoch));
        return new Leader(this, kind, source, controller, client, wire, epoch);
    }

    private static KubernetesClient client(Handler server, String id) {
        return LocalClients.create(server, new TrustedUser(id, List.of("system:masters", "system:authenticated")));
    }

    /** An authority that always claims ownership, so that only the cluster's fencing stops a stale leader. */
    private record UnconditionalAuthority(long epoch) implements Authority {
        @Override
        public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
            return action.run();
        }
    }

    private List<Workload> configured(WorkloadKind kind, List<Wanted> wanted) {
        String entries = wanted.stream()
                .map(one -> "    - {name: " + one.name() + ", namespace: " + namespace(one) + ", "
                        + spec(kind, one) + "}\n")
                .collect(Collectors.joining());
        String text = wanted.isEmpty() ? "workloads: {}" : "workloads:\n  " + kind.configList() + ":\n" + entries;
        try {
            return ConfigReader.read("test.yaml", text, new ConfigSources(Optional.empty(), Map.of(), Map.of(), "host"))
                    .config().workloads();
        } catch (InvalidConfigException e) {
            throw new IllegalArgumentException(text, e);
        }
    }

    private String spec(WorkloadKind kind, Wanted wanted) {
        return "image: 'busybox:" + wanted.version() + "', script: {commands: [run]}, suspend: " + wanted.suspend()
                + ", labels: {" + PodOverlapDetector.SINGLETON + ": " + singleton(kind)
                + "}, terminationGracePeriod: 1s"
                + switch (kind) {
                    case PROCESS -> "";
                    case CRON_JOB -> ", schedule: '0 0 1 1 *'";
                    case SERVICE, PERSISTENT -> ", replicas: 1, ports: [{name: http, containerPort: 80}]";
                };
    }

    private String namespace(Wanted wanted) {
        return name + "-" + wanted.place();
    }

    /** Deletes obsolete workloads and applies the desired ones, as a kubectl user would. */
    private void write(WorkloadKind kind, List<Wanted> wanted) {
        KubernetesClient person = cluster.client();
        List<String> names = wanted.stream().map(one -> namespace(one) + "/" + one.name()).toList();
        person.resources(CustomResources.type(kind)).inAnyNamespace().withLabel(Marks.TENANT, name).list().getItems()
                .stream().filter(there -> !names.contains(name(there)))
                .filter(there -> there.getMetadata().getDeletionTimestamp() == null)
                .forEach(there -> person.resource(there).delete());
        for (Wanted one : wanted) {
            String text = "---\n{apiVersion: highlander.plexobject.io/v1, kind: " + kind.resourceKind()
                    + ", metadata: {name: "
                    + one.name() + ", namespace: " + namespace(one) + ", labels: {" + Marks.TENANT + ": " + name
                    + "}}, spec: {" + spec(kind, one) + "}}";
            // An object of the same name may still be terminating.
            await().atMost(BOUND).pollInterval(Duration.ofMillis(15)).ignoreExceptions().until(() -> {
                person.resource(person.getKubernetesSerialization().unmarshal(text, GenericKubernetesResource.class))
                        .forceConflicts().fieldManager("person").serverSideApply();
                return true;
            });
        }
    }

    /** Asserts that exactly the desired objects exist and that they belong to this leader. */
    private void check(WorkloadKind kind, Source source, List<Wanted> wanted, long leader) {
        Class<? extends HasMetadata> type = switch (kind) {
            case PROCESS -> Pod.class;
            case CRON_JOB -> CronJob.class;
            case SERVICE -> Deployment.class;
            case PERSISTENT -> StatefulSet.class;
        };
        List<Wanted> running = wanted.stream().filter(one -> !one.suspend()).toList();
        List<String> images = running.stream().map(one -> "busybox:" + one.version()).toList();
        assertThat(all(type)).as(type.getSimpleName()).extracting(SingletonTenant::name)
                .containsExactlyInAnyOrderElementsOf((kind == WorkloadKind.PROCESS ? running : wanted).stream()
                        .map(one -> namespace(one) + "/" + one.name() + (kind == WorkloadKind.PROCESS ? "-pod" : ""))
                        .toList());
        assertThat(all(type)).allSatisfy(object -> {
            assertThat(object.getMetadata().getDeletionTimestamp()).isNull();
            assertThat(object.getMetadata().getAnnotations()).containsEntry(Marks.EPOCH, Long.toString(leader))
                    .doesNotContainKey(Marks.CONTROLLED_SHUTDOWN);
        });
        assertThat(all(Pod.class)).as("pods").allSatisfy(pod -> assertThat(pod.getStatus().getPhase())
                .isEqualTo("Running")).extracting(pod -> image(pod.getSpec()))
                .isEqualTo(kind == WorkloadKind.CRON_JOB ? List.of() : images);
        boolean served = kind == WorkloadKind.SERVICE || kind == WorkloadKind.PERSISTENT;
        assertThat(all(Service.class)).as("services").hasSize(served ? wanted.size() : 0);
        all(CronJob.class).forEach(cron -> {
            assertThat(RunPolicy.isSuspended(cron)).isEqualTo(running.isEmpty());
            assertThat(image(cron.getSpec().getJobTemplate().getSpec().getTemplate().getSpec()))
                    .isEqualTo("busybox:" + wanted.getFirst().version());
        });
        assertThat(all(CustomResources.type(kind))).as("custom resources")
                .hasSize(source == Source.FILE ? 0 : wanted.size())
                .allSatisfy(SingletonTenant::checkStatus);
    }

    private static void checkStatus(WorkloadResource resource) {
        assertThat(resource.getStatus()).isNotNull();
        assertThat(resource.getStatus().healthy()).isTrue();
        assertThat(resource.getStatus().observedGeneration()).isEqualTo(resource.getMetadata().getGeneration());
    }

    private static String image(PodSpec spec) {
        return spec.getContainers().getFirst().getImage();
    }

    private <T extends HasMetadata> Stream<T> all(Class<T> type) {
        return view.of(name, type);
    }

    private static String name(HasMetadata object) {
        return Objects.requireNonNull(object.getMetadata().getNamespace()) + "/" + object.getMetadata().getName();
    }
}
