package dev.highlander.operator.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.ConfigurationServiceOverrider;
import io.javaoperatorsdk.operator.api.config.ControllerConfigurationOverrider;
import io.javaoperatorsdk.operator.api.config.informer.Field;
import io.javaoperatorsdk.operator.api.config.informer.Informer;
import io.javaoperatorsdk.operator.api.config.informer.InformerConfiguration;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.Workflow;
import io.javaoperatorsdk.operator.api.reconciler.dependent.Dependent;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.CRUDKubernetesDependentResource;
import io.javaoperatorsdk.operator.processing.dependent.kubernetes.KubernetesDependentResourceConfigBuilder;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.rate.LinearRateLimiter;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.javaoperatorsdk.operator.processing.retry.GenericRetry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Each setting of a reconciler has the same effect in one plain operator and in two sharded replicas. */
@Tag("long")
@ParameterizedClass
@ValueSource(strings = {"plain", "name", "label:name"})
class SameAsPlainOperatorTest {
    private static final List<String> NAMES = IntStream.range(0, 8).mapToObj(i -> "app-" + i).toList();
    private static final Duration BOUND = Duration.ofSeconds(60);
    private static final String SCALE = "{\"spec\": {\"replicas\": 2}}";
    private static final String LABEL = "{\"metadata\": {\"labels\": {\"more\": \"yes\"}}}";

    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient person = cluster.client();
    private final Replicas replicas = new Replicas(cluster);
    private final Queue<String> calls = new ConcurrentLinkedQueue<>();
    private final List<Operator> plain = new ArrayList<>();
    private final String keyBy;
    private Consumer<ConfigurationServiceOverrider> service = _ -> {};

    SameAsPlainOperatorTest(String keyBy) {
        this.keyBy = keyBy;
    }

    @AfterEach
    void end() {
        plain.forEach(Operator::stop);
        replicas.close();
        cluster.close();
    }

    @ControllerConfiguration
    private class Recorder implements Reconciler<Deployment> {
        @Override
        public UpdateControl<Deployment> reconcile(Deployment object, Context<Deployment> context) {
            calls.add(name(object));
            return UpdateControl.noUpdate();
        }
    }

    @Test
    void anObjectThatOnlyAnUpdateLetInIsStillReconciledAfterAMove() throws Exception {
        start(new Recorder(), settings -> settings.withOnAddFilter(_ -> false)
                .withReconciliationMaxInterval(Duration.ofMillis(100)));
        create("default");
        create("default", "never-updated");
        patch(LABEL);
        expectCalls(0);
        patch(SCALE);
        await().atMost(BOUND).untilAsserted(() -> assertThat(calls).containsAll(NAMES));

        replicas.stopOne();

        calls.clear();
        await().atMost(BOUND).untilAsserted(() -> assertThat(calls).containsAll(NAMES));
        assertThat(calls).doesNotContain("never-updated");
    }

    @Test
    void updateAndGenericFiltersAndGenerationAwareness() throws Exception {
        start(new Recorder(), settings -> settings.withGenerationAware(false)
                .withGenericFilter(object -> NAMES.contains(name(object)))
                .withOnUpdateFilter((now, before) -> now.getSpec().equals(before.getSpec())));
        create("default", "foreign");
        create("default");
        expectCalls(1);
        patch(SCALE);
        expectCalls(0);
        patch(LABEL);
        expectCalls(1);
    }

    @ControllerConfiguration(informer = @Informer(namespaces = "default", labelSelector = "name!=unlabelled", fieldSelector = @Field(path = "metadata.name", value = "unselected", negated = true)))
    private final class Selective extends Recorder {}

    @Test
    void selectorsAndNamespacesThatChange() throws Exception {
        person.resource(new NamespaceBuilder().withNewMetadata().withName("other").endMetadata().build()).create();
        create("other");
        create("default", "unlabelled");
        create("default", "unselected");
        create("default");
        List<Operator> operators = start(new Selective(), _ -> {});
        await().atMost(BOUND).untilAsserted(() -> assertThat(calls).hasSameElementsAs(NAMES));
        // Those that have moved to the second replica are reconciled there once more.
        await().pollDelay(Duration.ofSeconds(1)).untilAsserted(() -> assertThat(calls).hasSameElementsAs(NAMES));
        calls.clear();

        for (Operator operator : operators) {
            operator.getRegisteredController("test").orElseThrow().changeNamespaces("default", "other");
        }

        expectCalls(1);
    }

    @ControllerConfiguration
    private final class Cleaning implements Reconciler<Deployment>, Cleaner<Deployment> {
        final Set<String> reconciled = ConcurrentHashMap.newKeySet();

        @Override
        public UpdateControl<Deployment> reconcile(Deployment object, Context<Deployment> context) {
            assertThat(object.getFinalizers()).containsExactly("example.com/test");
            reconciled.add(name(object));
            return UpdateControl.noUpdate();
        }

        @Override
        public DeleteControl cleanup(Deployment object, Context<Deployment> context) {
            calls.add(name(object));
            return DeleteControl.defaultDelete();
        }
    }

    @Test
    void finalizersAndCleanup() throws Exception {
        Cleaning cleaning = new Cleaning();
        start(cleaning, settings -> settings.withFinalizer("example.com/test"));
        create("default");
        await().atMost(BOUND).untilAsserted(() -> assertThat(cleaning.reconciled).hasSameElementsAs(NAMES));
        delete();
        expectCalls(1);
        await().atMost(BOUND).untilAsserted(() -> assertThat(person.apps().deployments().list().getItems()).isEmpty());
    }

    @Test
    void deletionsTriggerAReconcilerOfAllEvents() throws Exception {
        start(new Recorder(), settings -> settings.withTriggerReconcilerOnAllEvents(true));
        create("default");
        expectCalls(1);
        delete();
        expectCalls(1);
    }

    @ControllerConfiguration
    private final class WithSecrets extends Recorder {
        @Override
        public List<EventSource<?, Deployment>> prepareEventSources(EventSourceContext<Deployment> context) {
            return List.of(new InformerEventSource<>(InformerEventSourceConfiguration
                    .from(Secret.class, Deployment.class).withOnDeleteFilter((_, _) -> false)
                    .withSecondaryToPrimaryMapper(secret -> Set.of(ResourceID.fromResource(secret))).build(), context));
        }
    }

    @Test
    void secondaryEventSourcesAndTheirFilters() throws Exception {
        start(new WithSecrets(), _ -> {});
        create("default");
        expectCalls(1);
        NAMES.forEach(name -> person
                .resource(new SecretBuilder().withNewMetadata().withName(name).endMetadata().build()).create());
        expectCalls(1);
        NAMES.forEach(name -> person.secrets().withName(name).delete());
        expectCalls(0);
    }

    /** A dependent that says how it was configured. */
    public static final class Settings extends CRUDKubernetesDependentResource<ConfigMap, Deployment> {
        @Override
        protected ConfigMap desired(Deployment primary, Context<Deployment> context) {
            return new ConfigMapBuilder().withNewMetadata().withName(primary.getMetadata().getName())
                    .withNamespace("default")
                    .addToLabels("ssa", String.valueOf(configuration().orElseThrow().useSSA())).endMetadata().build();
        }
    }

    @ControllerConfiguration
    @Workflow(dependents = @Dependent(name = "settings", type = Settings.class))
    private final class WithDependent extends Recorder {}

    @Test
    void dependentsAndTheirReplacedConfiguration() throws Exception {
        start(new WithDependent(), settings -> settings.replacingNamedDependentResourceConfig("settings",
                new KubernetesDependentResourceConfigBuilder<ConfigMap>().withUseSSA(false)
                        .withKubernetesDependentInformerConfig(
                                InformerConfiguration.builder(ConfigMap.class).withLabelSelector("ssa").build())
                        .build()));
        create("default");
        expectDependents();
        NAMES.forEach(name -> person.configMaps().withName(name).delete());
        expectDependents();
    }

    private void expectDependents() {
        await().atMost(BOUND).untilAsserted(() -> assertThat(person.configMaps().withLabel("ssa", "false").list()
                .getItems()).extracting(SameAsPlainOperatorTest::name).hasSameElementsAs(NAMES));
    }

    @ControllerConfiguration
    private final class Failing extends Recorder {
        @Override
        public UpdateControl<Deployment> reconcile(Deployment object, Context<Deployment> context) {
            calls.add(name(object));
            throw new IllegalStateException("as the test wants");
        }
    }

    @Test
    void retries() throws Exception {
        start(new Failing(), settings -> settings
                .withRetry(new GenericRetry().setMaxAttempts(2).setInitialInterval(50)));
        create("default");
        expectCalls(3);
    }

    @Test
    void rateLimits() throws Exception {
        start(new Recorder(), settings -> settings.withRateLimiter(new LinearRateLimiter(Duration.ofHours(1), 2))
                .withReconciliationMaxInterval(Duration.ofMillis(50)));
        create("default");
        expectCalls(2);
    }

    @ControllerConfiguration
    private final class OnOwnThreads extends Recorder {
        @Override
        public UpdateControl<Deployment> reconcile(Deployment object, Context<Deployment> context) {
            return Thread.currentThread().isVirtual() ? super.reconcile(object, context) : UpdateControl.noUpdate();
        }
    }

    @Test
    void anExecutorOfOnesOwn() throws Exception {
        service = settings -> settings.withExecutorService(Executors.newVirtualThreadPerTaskExecutor());
        start(new OnOwnThreads(), _ -> {});
        create("default");
        expectCalls(1);
    }

    private List<Operator> start(Reconciler<Deployment> reconciler,
            Consumer<ControllerConfigurationOverrider<Deployment>> settings) throws Exception {
        Consumer<Operator> register = operator -> operator.register(reconciler,
                settings.andThen(more -> more.withName("test")));
        if (keyBy.equals("plain")) {
            Operator operator = new Operator(
                    service.andThen(more -> more.withKubernetesClient(person).withCloseClientOnStop(false)));
            register.accept(operator);
            plain.add(operator);
            operator.start();
            return List.copyOf(plain);
        }
        replicas.keyBy(keyBy);
        return List.of(replicas.start("a", service, register), replicas.start("b", service, register));
    }

    /** Each object is reconciled so often, and then no more. */
    private void expectCalls(int each) {
        List<String> expected = IntStream.range(0, each).boxed().flatMap(_ -> NAMES.stream()).toList();
        await().atMost(BOUND).during(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(calls).containsExactlyInAnyOrderElementsOf(expected));
        calls.clear();
    }

    private void create(String namespace) {
        NAMES.forEach(name -> create(namespace, name));
    }

    private void create(String namespace, String name) {
        person.resource(Serialization.unmarshal("""
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %s, namespace: %s, labels: {name: %s}}
                spec:
                  selector: {matchLabels: {app: test}}
                  template:
                    metadata: {labels: {app: test}}
                    spec: {containers: [{name: main, image: test}]}
                """.formatted(name, namespace, name), Deployment.class)).create();
    }

    private void patch(String json) {
        NAMES.forEach(
                name -> person.apps().deployments().withName(name).patch(PatchContext.of(PatchType.JSON_MERGE), json));
    }

    private void delete() {
        NAMES.forEach(name -> person.apps().deployments().withName(name).delete());
    }

    private static String name(HasMetadata object) {
        return object.getMetadata().getName();
    }
}
