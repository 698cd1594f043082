package dev.highlander.app.guard;

import dev.highlander.app.cli.KindPrefix;
import dev.highlander.app.cli.Printable;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.connect.Clusters;
import dev.highlander.app.guard.drill.DrillResult;
import dev.highlander.app.guard.drill.DrillScope;
import dev.highlander.app.guard.drill.FailoverDrill;
import dev.highlander.app.guard.drill.HostDrill;
import dev.highlander.app.guard.drill.PodReplacement;
import dev.highlander.app.guard.drill.storage.StorageDrill;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.failover.Switchover;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.StandbyPlacement;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Proves a failover on the user's own cluster. */
@Command(name = "drill", mixinStandardHelpOptions = true, description = {
    "Makes the holder of a guarded workload stop renewing its lease, and reports how soon it is ready again.",
    "The program is really stopped, as on a lost node. A standby takes over, or a controller replaces the pod.",
    "With --storage-class it tests a storage driver instead, and asks you to cut off a node and to reconnect it.",
    "Needs only a kubeconfig."}, footer = {"", "Examples:",
        "  highlander drill grafana -n monitoring", "  highlander drill queue --yes --context staging",
        "  highlander drill --storage-class fast --node worker-3", "",
        "Exit code 0 if another pod took over without overlap, 1 if not, 2 for a mistake or without confirmation.",
        "With --storage-class, 0 means that the driver rejected the old node's writes and lost no record."})
public final class DrillCommand implements Callable<Integer> {
    private static final Duration START_ALLOWANCE = Duration.ofMinutes(2);
    /** A new pod may wait for its images, and six minutes for a volume. */
    private static final Duration REPLACEMENT_ALLOWANCE = Duration.ofMinutes(10);

    private static final String ALLOW_SAME_NODE = ". Nothing was stopped; to drill anyway, pass --allow-same-node";

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The workload or injected object, as queue or default/queue.")
    String name = "";

    @Option(names = {"-n", "--namespace"}, paramLabel = "NAME", description = "Its namespace. Default: the context's.")
    @Nullable
    String namespace;

    @Option(names = "--lease", paramLabel = "NAME", description = "Its Lease, where the name has several.")
    @Nullable
    String leaseName;

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    boolean confirmed;

    @Option(names = "--without-standby", description = "Go on without a standby although no controller is seen, or no other node can take the pod.")
    boolean withoutStandby;

    @Option(names = "--allow-same-node", description = "Go on although the successor is on the holder's node, as in a cluster of one node.")
    boolean allowSameNode;

    @Option(names = "--timeout", paramLabel = "DURATION", converter = DurationConverter.class, description = "How long to wait for a ready successor. Default: the lease and two minutes, or ten without a standby. With --storage-class: for each step, by default 15m.")
    @Nullable
    Duration timeout;

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "Default: KUBECONFIG, else ~/.kube/config.")
    @Nullable
    Path kubeconfig;

    @Option(names = "--context", paramLabel = "NAME", description = "Default: the current context.")
    @Nullable
    String context;

    @Mixin
    StorageDrillOptions storage = new StorageDrillOptions();

    @Spec
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        checkArguments();
        PrintWriter out = Printable.writer(spec.commandLine().getOut());
        try (KubernetesClient client = Clusters.open(Optional.ofNullable(kubeconfig), Optional.ofNullable(context));
                SystemTime time = new SystemTime("drill-timer")) {
            return storage.storageClass == null ? drill(client, time, out) : drillStorage(client, time, out);
        } catch (IOException | KubernetesClientException e) {
            out.println("FAILED: " + e.getMessage());
            return ExitCode.SOFTWARE;
        } finally {
            out.flush();
        }
    }

    private void checkArguments() {
        if (name.isEmpty() == (storage.storageClass == null)) {
            throw new UserError("expected either a workload's NAME or --storage-class NAME");
        }
        if (storage.storageClass != null) {
            rejectOptions("a workload's NAME", "--lease", "--without-standby", "--allow-same-node");
            return;
        }
        rejectOptions("--storage-class", "--node", "--size", "--image");
        if (!name.matches("([a-z0-9][-a-z0-9.]*/)?[a-z0-9][-a-z0-9.]*")) {
            throw new UserError(
                    "'" + name + "' is not a valid workload name; expected one such as queue, or default/queue");
        }
    }

    private void rejectOptions(String needed, String... options) {
        for (String option : options) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new UserError(option + " applies only with " + needed + "; leave it out");
            }
        }
    }

    private int drillStorage(KubernetesClient client, SystemTime time, PrintWriter out) {
        StorageDrill drill = new StorageDrill(client, storage.resolve(namespace(client), timeout), time, line -> {
            out.println(line);
            out.flush();
        });
        // On Ctrl-C the JVM exits when its hooks have returned, so this one waits for the clean-up.
        Semaphore ended = new Semaphore(0);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            drill.cancel();
            ended.acquireUninterruptibly();
        }, "drill-shutdown"));
        try {
            return drill.run() ? ExitCode.OK : ExitCode.SOFTWARE;
        } finally {
            ended.release();
        }
    }

    private String namespace(KubernetesClient client) {
        return Objects.requireNonNullElse(namespace, Objects.requireNonNullElse(client.getNamespace(), "default"));
    }

    private int drill(KubernetesClient client, SystemTime time, PrintWriter out)
            throws IOException, InterruptedException {
        Optional<WorkloadStatusView.Kind> kind = KindPrefix.of(name, client);
        String where = name.contains("/") && kind.isEmpty()
                ? name.substring(0, name.indexOf('/'))
                : namespace(client);
        Map.Entry<String, List<Pod>> guarded = find(client, where, kind);
        FailoverDrill drill = new FailoverDrill(client, where, guarded.getKey(), time);
        LeaseRecord lease = drill.held().orElseThrow(() -> new IOException("no pod holds the lease at the moment"));
        if (!lease.get(Field.PAUSED).isEmpty()) {
            throw new IOException(name
                    + " is paused, so no other pod would take over, and nothing was stopped; first run"
                    + " `highlander unpause " + (lease.get(Field.PAUSED).equals("tenant") ? "--all" : name) + "`");
        }
        String holder = lease.get(Field.HOLDER);
        List<String> standbys = guarded.getValue().stream().filter(Switchover::isAtGate)
                .map(pod -> pod.getMetadata().getName()).filter(pod -> !pod.equals(holder)).sorted().toList();
        List<String> warnings = new ArrayList<>();
        DrillScope scope = standbys.isEmpty()
                ? checkReplacement(client, guarded.getValue(), lease, warnings)
                : checkStandbys(guarded.getValue(), holder, warnings);
        out.println("Cluster:   " + client.getMasterUrl());
        out.println("Holder:    " + where + "/" + holder + " on " + lease.get(Field.NODE) + ", lease "
                + Spans.format(LeaseView.durationOf(lease)));
        out.println("Standbys:  "
                + (standbys.isEmpty() ? "none; a controller replaces the pod" : String.join(", ", standbys)));
        warnings.forEach(warning -> out.println("Warning:   " + warning));
        out.flush();
        confirm();
        if (LockRecords.serverOf(lease).isPresent()) {
            out.println("PASSED: "
                    + new HostDrill(client, drill, time, InstantSource.system()).run(guarded.getValue(), lease,
                            allowSameNode || withoutStandby, Objects.requireNonNullElse(timeout, START_ALLOWANCE)));
            return ExitCode.OK;
        }
        DrillResult result = drill.run(lease, scope, Objects.requireNonNullElse(timeout,
                LeaseView.durationOf(lease).plus(scope.standby() ? START_ALLOWANCE : REPLACEMENT_ALLOWANCE)));
        result.lines().forEach(out::println);
        return result.failure().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private DrillScope checkStandbys(List<Pod> pods, String holder, List<String> warnings) throws IOException {
        Optional<String> sameNode = StandbyPlacement.of(pods, holder).flatMap(StandbyPlacement::warning);
        if (sameNode.isPresent() && !allowSameNode) {
            throw new IOException(sameNode.get() + ALLOW_SAME_NODE);
        }
        sameNode.ifPresent(warnings::add);
        return DrillScope.STANDBY;
    }

    private DrillScope checkReplacement(KubernetesClient client, List<Pod> pods, LeaseRecord lease,
            List<String> warnings) throws IOException {
        String noStandby = "no standby waits to take over from " + lease.get(Field.HOLDER);
        Pod holder = pods.stream()
                .filter(pod -> pod.getMetadata().getUid().equals(lease.get(Field.POD_UID))
                        && !pod.isMarkedForDeletion())
                .findFirst().orElseThrow(() -> new IOException(noStandby + ", which is being replaced already"));
        // A lock has no witnesses that would show a controller, and every server runs one.
        if (!withoutStandby && LockRecords.serverOf(lease).isEmpty() && !PodReplacement.hasController(holder, lease)) {
            throw new IOException(noStandby + ", and its Lease shows no controller that would replace the pod, so"
                    + " nothing was stopped; add either, or pass --without-standby if a controller follows it");
        }
        PodReplacement replacement = new PodReplacement(client, holder);
        Optional<String> obstacle = replacement.obstacle();
        if (obstacle.isPresent()) {
            throw new IOException(noStandby + ", and no new pod could: " + obstacle.get() + ". Nothing was stopped");
        }
        boolean needsOtherNode = !allowSameNode && !withoutStandby;
        Optional<String> sameNode = replacement.noOtherNode()
                .map(why -> why + ", so the loss of " + holder.getSpec().getNodeName() + " would be an outage");
        if (sameNode.isPresent() && needsOtherNode) {
            throw new IOException(sameNode.get() + ALLOW_SAME_NODE);
        }
        sameNode.ifPresent(warnings::add);
        warnings.addAll(replacement.warnings());
        return replacement.scope(needsOtherNode);
    }

    /** The Lease and its pods. */
    private Map.Entry<String, List<Pod>> find(KubernetesClient client, String where,
            Optional<WorkloadStatusView.Kind> kind) {
        // The Lease of an injected workload is named after Kubernetes' kind.
        String kinds = kind.map(one -> switch (one) {
            case PROCESS, CRON_JOB -> one.type();
            case SERVICE -> "(service|deployment)";
            case PERSISTENT -> "(persistent|statefulset)";
        }).orElse("[a-z]+");
        Pattern leases = Pattern.compile("guard\\.(?!cronjob\\.)" + kinds + "\\."
                + Pattern.quote(name.substring(name.indexOf('/') + 1)) + "(\\.[0-9]+)?");
        Map<String, List<Pod>> found = client.pods().inNamespace(where).list().getItems().stream()
                .filter(pod -> !new PodFacts(pod).ended() && GuardedPod.lease(pod)
                        .filter(lease -> leases.matcher(lease).matches()
                                && (leaseName == null || leaseName.equals(lease)))
                        .isPresent())
                .collect(Collectors.groupingBy(pod -> GuardedPod.lease(pod).orElseThrow(), TreeMap::new,
                        Collectors.toList()));
        if (found.size() != 1) {
            throw new UserError(found.isEmpty()
                    ? "namespace " + where + " has no guarded pod of " + name
                            + "; check the name and --namespace. A cron job cannot be drilled"
                    : name + " has several Leases; choose one with --lease: " + String.join(", ", found.keySet()));
        }
        return found.entrySet().iterator().next();
    }

    private void confirm() throws IOException {
        if (confirmed) {
            return;
        }
        PrintWriter err = spec.commandLine().getErr();
        err.print("The program is stopped without its preStop hook, and a controller replaces its pod. Go on? [y/N] ");
        err.flush();
        String answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
        if (answer == null || !answer.strip().matches("(?i)y(es)?")) {
            throw new UserError("not confirmed, so nothing was stopped; answer y, or pass --yes");
        }
    }
}
