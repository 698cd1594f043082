package dev.highlander.e2e;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.CustomResourceDefinitionContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The cluster that {@code scripts/e2e} has started, as its administrator sees it. A test gets it as a parameter: see {@link EndToEnd}. */
final class Cluster {
    /** Where pods reach servers that a test starts. */
    static final String NODE_ADDRESS = "10.250.0.1";
    static final String NODE = "node-1";
    private static final String POLICIES = "validatingadmissionpolicybindings,validatingadmissionpolicies";
    private static final String CLUSTER_SCOPED = "mutatingwebhookconfigurations,validatingwebhookconfigurations,persistentvolumes,priorityclasses,clusterrolebindings,clusterroles";
    private static final String IN_DEFAULT = "cronjobs,jobs,deployments,statefulsets,replicasets,pods,services,configmaps,"
            + "secrets,persistentvolumeclaims,leases,roles,rolebindings,networkpolicies,events";

    private final KubernetesClient client = new KubernetesClientBuilder().build();
    private final Path folder;
    private final boolean existing;

    Cluster(Path folder, boolean existing) {
        this.folder = folder;
        this.existing = existing;
    }

    /** Whether this is an existing cluster from {@code scripts/e2e --cluster}, which may contain unrelated objects. */
    boolean isExisting() {
        return existing;
    }

    /** Whether ValidatingAdmissionPolicies are available, as they are from Kubernetes 1.30. */
    boolean hasAdmissionPolicies() {
        return client.getApiResources("admissionregistration.k8s.io/v1").getResources().stream()
                .anyMatch(resource -> resource.getKind().equals("ValidatingAdmissionPolicy"));
    }

    List<String> nodes() {
        return client.nodes().list().getItems().stream().map(Cluster::name).toList();
    }

    /** Runs an action while new pods can go to one node only. */
    void onlyOn(String node, Runnable action) {
        String others = String.join(" ", client.nodes().list().getItems().stream()
                .filter(other -> !name(other).equals(node) && !Boolean.TRUE.equals(other.getSpec().getUnschedulable()))
                .map(Cluster::name).toList());
        kubectl("cordon " + others);
        try {
            action.run();
        } finally {
            kubectl("uncordon " + others);
        }
    }

    /** Waits until the holder of every guard's Lease in a namespace lists so many witnesses. */
    void awaitWitnesses(String namespace, int count) {
        await(count + " witnesses of each holder").until(() -> client.leases().inNamespace(namespace).list().getItems()
                .stream().filter(lease -> name(lease).startsWith("guard."))
                .allMatch(lease -> Stream.of("witnesses", "witness-quorum")
                        .map(list -> lease.getMetadata().getAnnotations()
                                .getOrDefault("guard.highlander.plexobject.io/" + list, ""))
                        .flatMap(list -> Stream.of(list.split(" ", -1))).filter(entry -> entry.contains(","))
                        .count() == count));
    }

    Path folder() {
        return folder;
    }

    /** False from {@code scripts/kubernetes kill} until {@code boot}. */
    boolean isRunning(String node) {
        return Files.exists(folderOf(node).resolve("kubelet.pid"));
    }

    /** Where a node has its containerd socket and its logs. */
    Path folderOf(String node) {
        return Files.isDirectory(folder.resolve(node)) ? folder.resolve(node) : folder;
    }

    /** Runs {@code scripts/kubernetes VERB} for this cluster, which must succeed. */
    void script(String verb, List<String> arguments) {
        Command.run("", Stream.concat(Stream.of("scripts/kubernetes", verb, folder.toString()), arguments.stream())
                .toList()).succeeded();
    }

    /** Runs containerd's client on a node, which must succeed, and returns its output. */
    String ctr(String node, String line) {
        return Command.run("", words("ctr -n k8s.io -a " + folderOf(node).resolve("containerd.sock") + " " + line))
                .succeeded();
    }

    /**
     * The first process of a running container, whose id is as in a pod's status. Not from {@code ctr tasks list}, which omits a container whose
     * shim responds slowly.
     */
    Optional<ProcessHandle> firstProcess(String node, String containerId) {
        Path bundle = folderOf(node).resolve("containerd-state/io.containerd.runtime.v2.task/k8s.io")
                .resolve(containerId.substring(containerId.lastIndexOf('/') + 1));
        try {
            return ProcessHandle.of(Long.parseLong(Files.readString(bundle.resolve("init.pid")).strip()));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    KubernetesClient client() {
        return client;
    }

    /** Waits for something that happens in the cluster; add {@code until}, {@code untilAsserted} or {@code during}. */
    static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(Duration.ofMinutes(3)).pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500)).pollInSameThread();
    }

    /** Runs kubectl, which must succeed, and returns its output. The line is split at spaces; {@code more} is passed as it is. */
    String kubectl(String line, String... more) {
        return tryKubectl(line, more).succeeded();
    }

    /** Runs kubectl, which may fail. */
    Command tryKubectl(String line, String... more) {
        return Command.run("", words("kubectl " + line, more));
    }

    /** Runs Helm, which must succeed, with values in YAML, and returns its output. */
    String helm(String line, String values) {
        return Command.run(values, words("helm " + line, "--values", "-")).succeeded();
    }

    /** {@code kubectl apply} of objects in YAML. */
    void apply(String namespace, String yaml) {
        Command.run(yaml, words("kubectl apply -f - -n " + namespace)).succeeded();
    }

    void createNamespace(String name) {
        apply("default", "apiVersion: v1\nkind: Namespace\nmetadata: {name: " + name + "}");
    }

    /** The pods that a label selector such as {@code app=ticker} finds, terminating ones included. */
    List<Pod> pods(String namespace, String selector) {
        return client.pods().inNamespace(namespace).withLabelSelector(selector).list().getItems();
    }

    /** The uid of each workload pod in a namespace, by the pod's name. */
    Map<String, String> workloadPodUids(String namespace) {
        Map<String, String> uids = new TreeMap<>();
        pods(namespace, "managed-by=k8-highlander").forEach(pod -> uids.put(name(pod), pod.getMetadata().getUid()));
        return uids;
    }

    /** Adds local volumes of 1 GiB for claims without a storage class: the cluster has no provisioner. */
    void addVolumes(int count) {
        for (int i = 0; i < count; i++) {
            Path directory = newDirectory("volume-");
            apply("default",
                    """
                            apiVersion: v1
                            kind: PersistentVolume
                            metadata: {name: %s}
                            spec:
                              capacity: {storage: 1Gi}
                              accessModes: [ReadWriteOnce]
                              local: {path: %s}
                              nodeAffinity:
                                required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
                            """
                            .formatted(directory.getFileName(), directory));
        }
    }

    /** A new directory on the node that any user may write to. It is removed with the cluster. */
    Path newDirectory(String prefix) {
        try {
            return Files.setPosixFilePermissions(Files.createTempDirectory(folder, prefix),
                    PosixFilePermissions.fromString("rwxrwxrwx"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Removes everything that tests have installed, CRDs included. */
    void reset() {
        if (existing) {
            throw new IllegalStateException("this test deletes everything in its cluster; run it without --cluster");
        }
        boolean policies = hasAdmissionPolicies();
        if (policies) {
            kubectl("apply -f lab/e2e/src/test/resources/keep-policy-parameters.yaml");
        }
        List<String> namespaces = client.namespaces().list().getItems().stream().map(Cluster::name)
                .filter(name -> !name.equals("default") && !name.startsWith("kube-")).toList();
        // The controllers go first, or they would put back what is deleted next.
        await("all pods are gone").until(() -> {
            client.batch().v1().cronjobs().inAnyNamespace().delete();
            client.batch().v1().jobs().inAnyNamespace().delete();
            client.apps().deployments().inAnyNamespace().delete();
            client.apps().statefulSets().inAnyNamespace().delete();
            client.pods().inAnyNamespace().withGracePeriod(1).delete();
            removeFinalizers(client.pods().inAnyNamespace().list().getItems());
            return client.pods().inAnyNamespace().list().getItems().isEmpty();
        });
        namespaces.forEach(name -> client.namespaces().withName(name).delete());
        client.apiextensions().v1().customResourceDefinitions().list().getItems().forEach(crd -> removeFinalizers(client
                .genericKubernetesResources(CustomResourceDefinitionContext.fromCrd(crd))
                .inAnyNamespace().list().getItems()));
        kubectl("delete customresourcedefinitions --all");
        deleteAllButBuiltIn("default", IN_DEFAULT);
        deleteAllButBuiltIn("kube-system", "roles,rolebindings");
        kubectl("delete leases -n kube-system -l !apiserver.kubernetes.io/identity");
        deleteAllButBuiltIn("default", policies ? POLICIES + "," + CLUSTER_SCOPED : CLUSTER_SCOPED);
        kubectl("delete flowschema,prioritylevelconfiguration highlander-leases --ignore-not-found");
        kubectl("uncordon -l kubernetes.io/hostname");
        await("the namespaces are gone").until(
                () -> namespaces.stream().allMatch(name -> client.namespaces().withName(name).get() == null));
    }

    static String name(HasMetadata object) {
        return object.getMetadata().getName();
    }

    static int restarts(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream().mapToInt(ContainerStatus::getRestartCount).sum();
    }

    /**
     * How many requests the guard's admission policies have denied since the API server started. The renewal policy is left out, because it is meant to
     * deny the unbound tokens that agents of 0.3.0 request.
     */
    long guardPolicyDenials() {
        return kubectl("get --raw /metrics").lines()
                .filter(line -> line.startsWith("apiserver_validating_admission_policy_check_total{")
                        && line.contains("enforcement_action=\"deny\"") && line.contains(".guard.highlander.")
                        && !line.contains("renewal.guard."))
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1))).sum();
    }

    private void deleteAllButBuiltIn(String namespace, String kinds) {
        kubectl("delete " + kinds + " -n " + namespace
                + " -l kubernetes.io/bootstrapping!=rbac-defaults --field-selector "
                + "metadata.name!=kubernetes,metadata.name!=kube-root-ca.crt,metadata.name!=keep-policy-parameters,"
                + "metadata.name!=system-node-critical,metadata.name!=system-cluster-critical");
    }

    private void removeFinalizers(List<? extends HasMetadata> objects) {
        objects.stream().filter(object -> !object.getFinalizers().isEmpty()).forEach(object -> {
            Command patch = tryKubectl(
                    "patch " + object.getKind() + " " + name(object) + " -n " + object.getMetadata().getNamespace(),
                    "--type=merge", "--patch={\"metadata\":{\"finalizers\":null}}");
            if (!patch.errors().contains("NotFound")) {
                patch.succeeded();
            }
        });
    }

    private static List<String> words(String line, String... more) {
        return Stream.concat(Stream.of(line.split(" +")), Stream.of(more)).toList();
    }
}
