package dev.highlander.app.guard.drill.storage;

import dev.highlander.app.guard.drill.storage.Findings.Outcome;
import dev.highlander.app.guard.drill.storage.Findings.Verdict;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Tests whether a storage class fences a node that is cut off.
 *
 * <ol>
 * <li>A writer starts on a new claim. It is not guarded, so it goes on writing, as a kernel with dirty pages would.
 * <li>The user cuts its node off. The drill moves the volume as the leader does, and starts a successor on another node.
 * <li>The user reconnects the node. The successor keeps reading the volume, to catch writes that were queued.
 * <li>An observer on the old node has logged the result of every write. {@link Findings} compares both sides.
 * </ol>
 */
public final class StorageDrill {
    private static final Duration DEFAULT_LEASE = Duration.ofSeconds(15);
    /** How long the writer can try beside the successor before its kubelet may stop it. */
    private static final Duration OVERLAP = Duration.ofSeconds(10);
    /** A queued write can arrive even after the old node's unmount. */
    private static final Duration WATCH_AFTER_RETURN = Duration.ofMinutes(1);
    private static final Duration CLEAN_UP_TIMEOUT = Duration.ofSeconds(20);
    private static final int RECORDS_BEFORE_CUT = 10;

    private final KubernetesClient client;
    private final Options options;
    private final TimeSource time;
    private final Consumer<String> out;
    private final Poller poller;
    private final Manifests manifests;
    private final ScratchObjects objects;
    private Optional<String> nodeToReconnect = Optional.empty();

    /**
     * The user's options.
     *
     * @param node the node to cut off; empty for the scheduler's choice
     * @param size the claim's size, such as {@code 1Gi}
     * @param image an image with BusyBox
     * @param timeout the timeout of each step
     */
    public record Options(String storageClass, String namespace, Optional<String> node, String size, String image,
            Duration timeout) {}

    /** Prepares a drill that reports line by line. */
    public StorageDrill(KubernetesClient client, Options options, TimeSource time, Consumer<String> out) {
        this.client = client;
        this.options = options;
        this.time = time;
        this.out = out;
        poller = new Poller(time, options.timeout(), out);
        manifests = new Manifests("highlander-drill-" + UUID.randomUUID().toString().substring(0, 8), options);
        objects = new ScratchObjects(client);
    }

    /** Runs the drill once, and returns whether the driver has passed and the clean-up has succeeded. */
    public boolean run() {
        new Preflight(client, options).check();
        out.accept("Cluster:   " + client.getMasterUrl());
        boolean passed = false;
        try {
            passed = drill();
        } catch (DrillAborted | KubernetesClientException e) {
            out.accept(Outcome.INCONCLUSIVE + ": " + e.getMessage());
        } finally {
            passed &= cleanUp();
        }
        return passed;
    }

    /** Makes {@link #run} clean up and return. Any thread may call it. */
    public void cancel() {
        poller.cancel();
    }

    private boolean drill() {
        PersistentVolumeClaim claim = objects.create(manifests.claim());
        out.accept("Claim:     " + options.namespace() + "/" + manifests.name() + ", " + options.size() + " of class "
                + options.storageClass());
        Pod writer = start("the writer", manifests.writer(), claim);
        ScratchVolume volume = new ScratchVolume(client, objects.volume().orElseThrow(),
                writer.getSpec().getNodeName());
        out.accept(
                "Volume:    " + volume.name() + ", " + volume.driver().map("driver "::concat).orElse("no CSI driver"));
        Optional<String> whyUnfenced = volume.whyUnfenced(writer);
        whyUnfenced.ifPresent(reason -> out.accept("Warning:   " + reason));
        String nextNode = findNextNode(volume, claim);
        Pod observer = start("the observer", manifests.observer(writer), claim);
        Duration uptime = awaitWrites(writer, observer).uptime();
        long uptimeRead = time.nanos();

        Heartbeat heartbeat = new Heartbeat(client, volume.node(), time);
        awaitCut(volume.node(), heartbeat, writer);
        Duration failoverUptime = uptime.plus(time.since(uptimeRead));
        Pod successor = failOver(writer, volume, nextNode, heartbeat);
        poller.sleep(OVERLAP);
        awaitReturn(volume, heartbeat);

        List<Write> writes = poller.read("the observer's log", () -> Write.parse(objects.log(observer)));
        return report(new Findings(writes, failoverUptime, finalSnapshots(successor), whyUnfenced), volume);
    }

    private Pod start(String what, Pod manifest, PersistentVolumeClaim claim) {
        Pod pod = objects.create(manifest);
        poller.await(what, () -> objects.isRunning(pod), () -> objects.warnings(claim, pod));
        return client.resource(pod).require();
    }

    private String findNextNode(ScratchVolume volume, PersistentVolumeClaim claim) {
        if (volume.volume().getSpec().getLocal() != null || volume.volume().getSpec().getHostPath() != null) {
            throw new DrillAborted("the volume is on the disk of " + volume.node() + ", so it cannot move");
        }
        return start("a second node that can use the volume", manifests.placeholder(volume.volume(), volume.node()),
                claim).getSpec().getNodeName();
    }

    /** Returns the latest write. */
    private Write awaitWrites(Pod writer, Pod observer) {
        poller.await("the first records", () -> objects.isRunning(writer) && objects.isRunning(observer)
                && Write.parse(objects.log(observer)).size() >= RECORDS_BEFORE_CUT,
                () -> "the observer must reach the writer's pod; check the NetworkPolicies of " + options.namespace());
        Write latest = Write.parse(objects.log(observer)).getLast();
        if (!latest.acknowledged()) {
            throw new DrillAborted("the writer cannot write to the volume: " + latest.error());
        }
        return latest;
    }

    private void awaitCut(String node, Heartbeat heartbeat, Pod writer) {
        nodeToReconnect = Optional.of(node);
        out.accept("ACTION:    Cut " + node + " off from the API server now. This affects all its pods.");
        out.accept("           Leave it running, and its storage reachable.");
        poller.await(node + " to be cut off", () -> objects.isRunning(writer) && heartbeat.isSilent());
    }

    private Pod failOver(Pod writer, ScratchVolume volume, String nextNode, Heartbeat heartbeat) {
        out.accept("Failover:  " + volume.node() + " is silent; moving the volume to " + nextNode);
        long began = time.nanos();
        poller.await("the volume's release", () -> {
            client.resource(writer).withGracePeriod(0).delete();
            return volume.release();
        });
        Pod successor = objects.create(manifests.successor(nextNode));
        poller.await("the first write on " + nextNode, () -> {
            if (!heartbeat.isSilent()) {
                nodeToReconnect = Optional.empty();
                throw new DrillAborted(volume.node() + " returned before the volume had moved."
                        + " Repeat the drill, and reconnect the node only when it asks you to");
            }
            return !snapshots(successor).isEmpty();
        }, () -> volume.pendingDetach().orElseGet(() -> objects.warnings(successor)));
        Duration move = time.since(began);
        out.accept("Outage:    " + move.toSeconds() + " s until the first write on " + nextNode + ", so about "
                + move.plus(DEFAULT_LEASE).toSeconds() + " s with a lease of " + DEFAULT_LEASE.toSeconds() + " s");
        return successor;
    }

    private void awaitReturn(ScratchVolume volume, Heartbeat heartbeat) {
        out.accept("ACTION:    Reconnect " + volume.node() + " now. Do not restart it.");
        poller.await(volume.node() + " to return", () -> !heartbeat.isSilent());
        nodeToReconnect = Optional.empty();
        out.accept("Return:    " + volume.node() + " is back; watching for late writes for "
                + WATCH_AFTER_RETURN.toSeconds() + " s");
        poller.sleep(WATCH_AFTER_RETURN);
        poller.await(volume.node() + " to unmount the volume", () -> !volume.isInUse(),
                () -> "its kubelet reports it as in use");
    }

    /** Waits for a read that begins after this call, so that a record that was just acknowledged does not count as lost. */
    private List<Snapshot> finalSnapshots(Pod successor) {
        int before = poller.read("the successor's log", () -> snapshots(successor)).size();
        poller.await("the successor to read the volume", () -> snapshots(successor).size() >= before + 2);
        return poller.read("the successor's log", () -> snapshots(successor));
    }

    private List<Snapshot> snapshots(Pod successor) {
        return objects.isRunning(successor) ? Snapshot.parse(objects.log(successor)) : List.of();
    }

    private boolean report(Findings findings, ScratchVolume volume) {
        List<Write> rejected = findings.rejected();
        out.accept("Records:   " + findings.acknowledged() + " acknowledged on " + volume.node() + ", "
                + findings.lost() + " lost");
        out.accept("Late:      " + findings.late() + " writes of " + volume.node() + " landed after the failover");
        out.accept("Rejected:  " + rejected.size() + " writes"
                + (rejected.isEmpty() ? "" : " (" + rejected.getFirst().error() + ")"));
        Verdict verdict = findings.verdict();
        out.accept(verdict.outcome() + ": " + verdict.reason());
        boolean passed = verdict.outcome() == Outcome.PASSED;
        volume.driver().ifPresent(driver -> out.accept("Advice:    " + findings.advice(driver)));
        if (passed) {
            out.accept("           One pass is evidence, not proof: another fault or driver version can differ.");
        }
        return passed;
    }

    private boolean cleanUp() {
        try {
            Optional<PersistentVolume> retained = new Poller(time, CLEAN_UP_TIMEOUT, out).read("the clean-up",
                    objects::deleteAll);
            out.accept("Clean-up:  deleted the drill's pods and claim");
            retained.ifPresent(volume -> out.accept("ACTION:    The class retains its volumes. Delete PersistentVolume "
                    + volume.getMetadata().getName() + " and its disk."));
            return true;
        } catch (DrillAborted e) {
            out.accept("Clean-up:  failed; " + e.getMessage());
            out.accept("ACTION:    Run: kubectl delete pods,pvc -n " + options.namespace() + " -l " + Manifests.LABEL
                    + "=" + manifests.name());
            return false;
        } finally {
            nodeToReconnect.ifPresent(node -> out.accept("ACTION:    Reconnect " + node
                    + " if it is cut off. Kubernetes then finishes the clean-up."));
        }
    }
}
