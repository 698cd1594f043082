package dev.highlander.bench.failover;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of {@code bench soak}. */
public final class SoakRun {
    private static final Logger LOG = LoggerFactory.getLogger(SoakRun.class);

    private final Options options;
    private final Path folder;
    private final Witness witness;
    private final SoakRecord record;

    /**
     * The settings of a soak test.
     *
     * @param home the project's root directory
     * @param cluster the directory of a cluster started by {@code scripts/kubernetes}
     * @param length the time after which no new fault starts
     * @param timeline the file to write
     */
    public record Options(Path home, Path cluster, Duration length, long seed, Path timeline) {}

    /**
     * Prepares a run.
     *
     * @param folder an empty directory for heartbeats and logs
     * @param progress receives progress messages
     */
    public SoakRun(Options options, Path folder, TimeSource time, InstantSource clock, Consumer<String> progress)
            throws IOException {
        this.options = options;
        this.folder = folder;
        this.witness = new Witness(folder.resolve("witness"), time);
        this.record = new SoakRecord(witness, clock.instant(), progress);
    }

    /** Runs to the end, or until the cluster does not recover. Throws only if it cannot attach to the cluster. */
    public void run() throws IOException, InterruptedException {
        KubernetesTestbed testbed = KubernetesTestbed.attach(options.home.resolve("scripts/kubernetes"),
                options.cluster, SoakCluster.NODES.size());
        record.tell("soak", "installing; seed " + options.seed);
        try (ClusterView view = new ClusterView(testbed.kubeconfig(), witness::now)) {
            SoakCluster cluster = new SoakCluster(options.home, testbed, view, witness, folder);
            try {
                soak(testbed, view, cluster);
            } catch (IOException | ElectionException | KubernetesClientException e) {
                LOG.warn("event=soak-aborted", e);
                record.fail("the soak could not go on: " + e.getMessage());
            }
            if (!passed()) {
                cluster.dump();
            }
            cluster.uninstall();
        } catch (IOException | KubernetesClientException e) {
            record.fail("the cluster could not be prepared or cleaned up: " + e.getMessage());
        }
    }

    /** Whether no check has failed so far. */
    public boolean passed() {
        return record.verdicts().stream().allMatch(Verdict::passed);
    }

    /** Writes the timeline as it is now, and returns the verdict. Thread-safe. */
    public String report() {
        String verdict = record.verdicts().stream().map(Verdict::text).collect(Collectors.joining())
                + "soak %s: --minutes %s --seed %s\n".formatted(passed() ? "passed" : "FAILED",
                        options.length.toMinutes(), options.seed);
        try {
            Files.writeString(options.timeline, verdict + "\nTimes are UTC.\n" + record.timeline());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return verdict + "timeline: " + options.timeline + "\n";
    }

    /** The verdict as JSON. */
    public String json() {
        return new ObjectMapper().valueToTree(
                Map.of("seed", options.seed, "passed", passed(), "checks", record.verdicts())).toPrettyString();
    }

    private void soak(Testbed testbed, ClusterView view, SoakCluster cluster)
            throws IOException, ElectionException, InterruptedException {
        cluster.installControllers();
        cluster.installWorkloads();
        record.cronCreated();
        try (StatusReader reader = new StatusReader(view, cluster.token());
                SoakMonitor monitor = new SoakMonitor(reader, record, witness)) {
            SoakRound round = new SoakRound(testbed, view, cluster, witness, reader, monitor, record);
            boolean recovered = round.awaitRecovery(Optional.empty());
            monitor.measureUsage();
            Duration end = witness.now().plus(options.length);
            Iterator<SoakFault> faults = SoakFault.sequence(options.seed).iterator();
            while (recovered && witness.now().compareTo(end) < 0) {
                recovered = round.run(faults.next());
                // So that the timeline can be read during the run.
                String _ = report();
            }
        }
    }
}
