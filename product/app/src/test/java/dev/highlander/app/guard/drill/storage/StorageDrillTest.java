package dev.highlander.app.guard.drill.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.Main;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.guard.drill.storage.SimulatedStorage.Detach;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test plays the user, who reacts to the drill's output. The end-to-end suite runs its scripts on real mounts. */
class StorageDrillTest {
    private final SimulatedStorage storage = new SimulatedStorage();
    private final StringBuilder output = new StringBuilder();
    private final Map<String, Runnable> reactions = new HashMap<>(
            Map.of("Cut old off", () -> storage.cut = true, "Reconnect old now", () -> storage.cut = false));
    private final StorageDrill drill = drillAs(storage.client);

    @AfterEach
    void assertCleanedUpWithoutReleasingOtherVolumes() {
        try (storage) {
            assertThat(storage.client.pods().inAnyNamespace().list().getItems()).allMatch(Pod::isMarkedForDeletion);
            assertThat(storage.client.persistentVolumeClaims().inAnyNamespace().list().getItems())
                    .allMatch(PersistentVolumeClaim::isMarkedForDeletion);
            assertThat(storage.volumesInUse()).contains(SimulatedStorage.OTHER_VOLUME);
        }
    }

    @Test
    void aDriverThatFencesIsRecommended() {
        assertThat(drill.run()).as("%s", output).isTrue();
        assertThat(output).contains("1 s until the first write on new, so about 16 s", ", 0 lost",
                "(Input/output error)", "You can list disk.test", "evidence, not proof").doesNotContain("retains");
    }

    @Test
    void aDetachThatDoesNothingFails() {
        storage.detach = Detach.DOES_NOTHING;
        assertNotPassed("FAILED: the old node wrote", "Do not list disk.test");
    }

    @Test
    void anAttachmentWithoutAFinalizerFails() {
        storage.finalizers = "[]";
        assertNotPassed("FAILED: no late write was seen, but the detach of driver disk.test", "has no finalizer");
    }

    @Test
    void aDetachThatHangsIsReportedWithTheDriversError() {
        storage.detach = Detach.HANGS;
        assertNotPassed("INCONCLUSIVE: waited 30s", "the driver reports: server is locked", "Reconnect old if");
    }

    @Test
    void isInconclusiveAndDetachesNothingIfNodeIsNeverCutOff() {
        reactions.clear();
        assertNotPassed("INCONCLUSIVE: waited 30s for old to be cut off");
        assertThat(storage.volumesInUse()).hasSize(2);
    }

    @Test
    void aNodeThatReturnsEarlyProvesNothing() {
        reactions.put("Failover:", () -> storage.cut = false);
        assertNotPassed("INCONCLUSIVE: old returned before the volume had moved");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Claim:", "Failover:", "Return:"})
    void canBeCancelledAtEachStep(String step) {
        reactions.put(step, drill::cancel);
        assertNotPassed("the drill was interrupted", "Clean-up:  deleted");
    }

    @Test
    void aRetainedVolumeIsNamed() {
        storage.reclaimPolicy = "Retain";
        reactions.put("Volume:", drill::cancel);
        assertNotPassed("Delete PersistentVolume scratch");
    }

    @Test
    void aClassWhoseClaimCouldBindAnExistingVolumeIsRefused() {
        storage.createVolume("precious");
        assertThatThrownBy(drill::run).isInstanceOf(UserError.class).hasMessageContaining("PersistentVolume precious");
    }

    @Test
    void missingRightsAreNamedFirst() {
        try (KubernetesClient user = storage.cluster.client("someone", "system:authenticated")) {
            assertThatThrownBy(drillAs(user)::run).isInstanceOf(UserError.class)
                    .hasMessageContainingAll("create pods in default", "patch nodes/status");
        }
    }

    @Test
    void mistakesOnTheCommandLineAreExplained() throws IOException {
        assertThat(mistake("--yes")).contains("either a workload's NAME or --storage-class");
        assertThat(mistake("db --storage-class fast")).contains("either a workload's NAME or --storage-class");
        assertThat(mistake("db --node old")).contains("--node applies only with --storage-class");
        assertThat(mistake("--storage-class fast --lease a")).contains("--lease applies only with a workload's NAME");
        assertThat(mistake("--storage-class fast --size big")).contains("--size: found 'big'");
        assertThat(mistake("--storage-class slow")).contains("found 'slow', expected one of [fast]");
        assertThat(mistake("--storage-class fast --node gone")).contains("--node: found 'gone'");
    }

    private String mistake(String arguments) throws IOException {
        StringWriter errors = new StringWriter();
        int code = Main.commandLine().setErr(new PrintWriter(errors, true))
                .execute(Stream.concat(Stream.of("drill", "--kubeconfig", storage.cluster.kubeconfig().toString()),
                        Stream.of(arguments.split(" ", -1))).toArray(String[]::new));
        assertThat(code).as("%s", errors).isEqualTo(2);
        return errors.toString();
    }

    private void assertNotPassed(String... texts) {
        assertThat(drill.run()).as("%s", output).isFalse();
        assertThat(output).contains(texts).doesNotContain("You can list");
    }

    private StorageDrill drillAs(KubernetesClient client) {
        return new StorageDrill(client,
                new StorageDrill.Options("fast", "default", Optional.empty(), "1Gi", "busybox", Duration.ofSeconds(30)),
                storage, this::read);
    }

    private void read(String line) {
        output.append(line).append('\n');
        reactions.forEach((text, reaction) -> {
            if (line.contains(text)) {
                reaction.run();
            }
        });
    }
}
