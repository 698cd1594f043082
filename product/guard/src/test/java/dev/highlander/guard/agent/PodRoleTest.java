package dev.highlander.guard.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the agent of the pod {@code own} makes of the pods and the Lease that the API server shows. */
class PodRoleTest implements KubernetesApi, LeaseObject, Gate, TimeSource {
    private static final String TAINT = "DeletionByTaintManager";
    private static final String LABELLED = "\"metadata\": {\"labels\": {\"highlander.plexobject.io/guard\": \"true\"}}";
    private static final String UNGUARDED = "\"metadata\": {\"labels\": {\"app\": \"web\"}}";
    private static final String REPLICA_SET = "{\"kind\": \"ReplicaSet\", \"name\": \"web-old\"}";
    private static final String STATEFUL_SET = "{\"kind\": \"StatefulSet\", \"name\": \"web\"}";

    private final Pod own = new Pod("own");
    private final Pod holder = new Pod("holder");
    private final Map<String, Pod> pods = new HashMap<>(Map.of("own", own, "holder", holder));
    private final OwnPod ownPod = new OwnPod(this, this, "default", "own", "own", this);
    private LeaseRecord stored = new LeaseRecord("1",
            Map.of(Field.HOLDER, "holder", Field.EPOCH, "7", Field.ACQUIRED, "2027-01-01T00:01:00Z"));
    /** The pod templates of the Deployments and StatefulSets, by name. */
    private final Map<String, String> templates = new HashMap<>();
    private final List<String> logged = new ArrayList<>();
    private boolean mainWaits = true;
    private boolean rejectsLabels;
    private Runnable beforeWrite = () -> {};
    private Duration now = Duration.ZERO;
    private PodRole role;
    private ProbeFiles files;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        files = new ProbeFiles(folder, folder);
        role = newRole(Map.of("GUARD_LABELS_HOLDER", "true"));
    }

    @ParameterizedTest
    @CsvSource({"readiness, false", "started, true"})
    void onlyAStartupProbeGivesUpOnAProgramThatStarts(String probe, boolean asks) throws IOException {
        holder.probe = probe;
        holder.labelled = false;
        assertThat(asksWithin(Duration.ofSeconds(25))).isFalse();
        assertThat(asksWithin(Duration.ofMinutes(25))).isEqualTo(asks);
    }

    @Test
    void aProgramThatRestartsUnderItsEpochIsLeftToStartAgain() throws IOException {
        holderTurnsUnready();
        holder.restarts++;
        assertThat(asksWithin(Duration.ofMinutes(25))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"True, '', true", "False, '', false", "False, ReadinessGatesNotReady, true"})
    void aStandbyOnASilentNodeRequestsNoHandOver(String ready, String reason, boolean asks) throws IOException {
        holderTurnsUnready();
        own.ready = ready;
        own.readyReason = reason;
        assertThat(asksWithin(Duration.ofMinutes(1))).isEqualTo(asks);
    }

    @Test
    void aStandbyThatCannotBeLabelledRequestsNoHandOver() throws IOException {
        holderTurnsUnready();
        rejectsLabels = true;
        assertThat(asksWithin(Duration.ofMinutes(1))).isFalse();
        rejectsLabels = false;
        assertThat(asksWithin(Duration.ofSeconds(5))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({TAINT + ", 30, false, false", TAINT + ", 30, true, true", TAINT + ", 0, false, true",
        "EvictionByEvictionAPI, 30, false, true", "'', 30, false, true"})
    void anEvictionByATaintStopsTheProgramOnlyForASuccessor(String reason, int grace, boolean asked, boolean stops)
            throws IOException {
        own.delete(reason, grace);
        assertThat(ownPod.abandoned(asked)).isFalse();
        now = Duration.ofMinutes(1);
        assertThat(ownPod.abandoned(asked)).isEqualTo(stops);
        pods.remove("own");
        assertThat(ownPod.abandoned(false)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPodThatWaitsAtAnyGateAsksAnEvictedHolder(boolean atMainGate) throws IOException {
        mainWaits = atMainGate;
        holder.delete("", 30);
        assertThat(asksWithin(Duration.ofMinutes(1))).as("after a user's deletion").isFalse();
        holder.delete(TAINT, 30);
        assertThat(asksWithin(Duration.ofSeconds(5))).isTrue();
    }

    @Test
    void aPodThatIsEvictedWithTheHolderRequestsNoHandOver() throws IOException {
        holder.delete(TAINT, 30);
        own.delete(TAINT, 30);
        assertThat(asksWithin(Duration.ofMinutes(1))).isFalse();
    }

    @Test
    void aPauseStopsARequestThatIsInFlightUntilItEnds() throws IOException {
        holderTurnsUnready();
        beforeWrite = () -> stored = new LeaseRecord("2", stored.with(Field.PAUSED, "workload").fields());
        assertThat(asksWithin(Duration.ofMinutes(1))).isFalse();
        beforeWrite = () -> {};
        stored = stored.with(Field.PAUSED, "");
        assertThat(asksWithin(Duration.ofSeconds(5))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPausedLeaseIsKeptForItsLastHolderUntilThatIsGoneOrAnOperatorActs(boolean freed) throws IOException {
        LeaseRecord held = stored.with(Field.PAUSED, "tenant");
        LeaseRecord paused = freed ? held.expired(Instant.EPOCH) : held;
        assertThat(role.isEligible(paused, false)).isFalse();
        assertThat(PausePolicy.keptFor(paused, "holder")).isEmpty();
        assertThat(role.isEligible(paused.with(Field.PAUSED, ""), false)).isTrue();
        assertThat(role.isEligible(paused.with(Field.SWITCHOVER, LeaseRecord.ANYBODY), false)).isTrue();
        assertThat(role.isEligible(paused.with(Field.FORCE_FAILOVER, "7"), false)).isTrue();

        holder.phase = "Succeeded";
        assertThat(role.isEligible(paused, false)).isTrue();
        holder.phase = "Running";
        holder.delete("", 30);
        assertThat(role.isEligible(paused, false)).isTrue();
        pods.remove("holder");
        assertThat(role.isEligible(paused, false)).isTrue();
    }

    @Test
    void aPausedHolderThatDropsConnectionsDoesNotHandOver() throws IOException {
        stored = stored.with(Field.HOLDER, "own").with(Field.PAUSED, "workload");
        own.unreachableFrom = "7 192.0.2.1";
        role.acquired(7);
        assertThat(asksWithin(Duration.ofMinutes(1))).isFalse();
        stored = stored.with(Field.PAUSED, "");
        assertThat(asksWithin(Duration.ofSeconds(5))).isTrue();
    }

    @Test
    void aPodIsNotReadyWhileTheFailoverWaitsForTheOutageTolerance() throws IOException {
        boolean _ = ownPod.abandoned(false);
        role.update(true, true);
        assertThat(files.unready()).hasValueSatisfying(why -> assertThat(why).contains("outage tolerance"));
        role.update(true, false);
        assertThat(files.unready()).isEmpty();
    }

    @Test
    void aHolderRecordsItsRevisionOnlyOnceItServesAlsoAfterAConflict() throws IOException {
        stored = stored.with(Field.HOLDER, "own").with(Field.SERVED_REVISION, "old,app:1");
        own.revision = "new";
        role.acquired(7);
        assertThat(asksWithin(Duration.ofMinutes(1))).isFalse();
        assertThat(stored.get(Field.SERVED_REVISION)).isEqualTo("old,app:1");

        Files.writeString(files.statusVolume().resolve("ready"), "gate");
        beforeWrite = () -> stored = new LeaseRecord("2", stored.fields());
        assertThat(asksWithin(Duration.ofSeconds(10))).isFalse();
        assertThat(stored.get(Field.SERVED_REVISION)).isEqualTo("new,app:1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GUARD_LABELS_HOLDER | ,app:1
            GUARD_STANDBYS      | 2027-01-01T00:00:00Z,app:1
            NO_STANDBYS         | ''
            """)
    void aDeclaredHolderRecordsItsImageOnlyIfItHasStandbys(String variable, String recorded) throws IOException {
        stored = stored.with(Field.HOLDER, "own").with(Field.SERVED_REVISION, "old,app:1");
        own.variable = variable;
        Files.writeString(files.statusVolume().resolve("ready"), "gate");
        role.acquired(7);
        assertThat(asksWithin(Duration.ofSeconds(5))).isFalse();
        assertThat(stored.get(Field.SERVED_REVISION)).isEqualTo(recorded);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # the pod's image | the template's revision and image | served last | takes over
            app@1        | new | app@2 | new,app@2 | false
            app@1        | new | app@3 | new,app@2 | false
            app@1        | new | app   | new,app   | false
            app:1        | new | app:2 | new,app:2 | false
            app@1        | old | app@2 | old,app@2 | false
            app@1        | new | app@2 | ''        | false
            # a broken update, and an edit that keeps the image
            app@1        | new | app@2 | old,app@1 | true
            app@1        | new | app@1 | new,app@1 | true
            # an update or an undo, also with a webhook that rewrites or pins the image
            app@1        | old | app@1 | new,app@2 | true
            app@1        | old | app@1 | ''        | true
            mirror/app@1 | old | app@1 | new,app@2 | true
            app:1@1      | old | app:1 | new,app:2 | true
            """)
    void aReplicaTakesOverOnlyWithThePresentTemplateOrTheImageThatHasServedLast(String ownImage, String revision,
            String image, String served, boolean takesOver) throws IOException {
        own.image = ownImage;
        own.revision = "old";
        templates.put("web", injected(revision, image));
        stored = stored.with(Field.SERVED_REVISION, served);
        for (String owner : List.of(REPLICA_SET, STATEFUL_SET)) {
            own.owner = owner;
            assertThat(takesOver()).as(owner).isEqualTo(takesOver);
        }
    }

    @Test
    void thePodOfADeclaredServiceIsOutdatedByAnotherProgramUnlessItsDeploymentCannotBeRead() throws IOException {
        own.owner = REPLICA_SET;
        own.revision = "old";
        stored = stored.with(Field.SERVED_REVISION, ",app:2");
        templates.put("web", injected("old", "app:2").replace("\"annotations\": {",
                "\"annotations\": {\"highlander.plexobject.io/program\": \"2\", "));
        assertThat(takesOver()).isFalse();
        templates.remove("web");
        assertThat(takesOver()).isTrue();
    }

    @Test
    void anOrdinalThatIsRecreatedBelowThePartitionIsNoCanaryAndStaysReady() throws IOException {
        own.owner = STATEFUL_SET;
        own.revision = "old";
        holder.revision = "new";
        templates.put("web", injected("new", "app:2"));
        stored = stored.with(Field.SERVED_REVISION, "new,app:2");
        assertThat(asksWithin(Duration.ofMinutes(25))).isFalse();
        assertThat(files.unready()).isEmpty();
        assertThat(logged).singleElement().asString().contains("does not take over", "image=app:1 served=app:2");

        templates.put("web", injected("old", "app:1"));
        assertThat(asksWithin(Duration.ofSeconds(5))).as("after an undo").isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2027-01-01T00:00:01Z,app:2 | false
            2027-01-01T00:00:01Z,app:1 | true
            2026-12-31T23:59:59Z,app:0 | true
            ''                         | true
            """)
    void thePodOfAProcessDoesNotTakeOverAfterAYoungerOneHasServedAnotherImage(String served, boolean takesOver)
            throws IOException {
        own.variable = "GUARD_STANDBYS";
        role = newRole(Map.of("GUARD_STANDBYS", "true"));
        stored = stored.with(Field.SERVED_REVISION, served);
        assertThat(takesOver()).isEqualTo(takesOver);
    }

    @Test
    void aStandbyWhoseRevisionHasNotServedLastNeitherAsksNorTakesOver() throws IOException {
        startStandby("old", "new");
        holder.labelled = false;
        holder.probe = "started";
        assertThat(asksWithin(Duration.ofMinutes(25))).isFalse();
        assertThat(takesOver()).isFalse();
    }

    /** The holder does not serve, so the standby has only the Lease to go by. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # the primary's revision and image | the standby object's image | served last | takes over
            new | app:1 | app:1 | old,app:1 | true
            new | app:1 | app:1 | new,app:1 | false
            new | app:1 | app:1 | ''        | false
            old | app:2 | app:1 | old,app:1 | true
            old | app:2 | app:1 | old,app:2 | false
            old | app:2 | app:2 | old,app:1 | true
            old | app:2 | app:2 | old,app:2 | false
            old | app:1 | app:1 | new,app:2 | true
            """)
    void aStandbyThatHasMissedAnUpdateTakesOverOnlyIfTheUpdateHasNotServed(String revision, String image,
            String standbyImage, String served, boolean takesOver) throws IOException {
        startServingStandby();
        holder.labelled = false;
        templates.put("web", injected(revision, image));
        templates.put("web-standby", injected("old", standbyImage));
        stored = stored.with(Field.SERVED_REVISION, served);
        assertThat(takesOver()).isEqualTo(takesOver);
    }

    @Test
    void aStandbyThatStartsDuringABrokenUpdateBringsItsRevisionBack() throws IOException {
        stored = stored.with(Field.SERVED_REVISION, "old,app:1");
        holder.labelled = false;
        startStandby("old", "new");
        assertThat(takesOver()).isTrue();
    }

    @Test
    void aStandbyStaysIdleAfterItsWorkloadHasMovedToTheLabelAlsoIfThatIsRemoved() throws IOException {
        startServingStandby();
        templates.put("web", UNGUARDED);
        assertThat(takesOver()).isTrue();

        templates.put("web", LABELLED);
        assertThat(takesOver()).isFalse();
        assertThat(files.unready()).hasValueSatisfying(why -> assertThat(why).contains("guarded by the label"));
        stored = stored.with(Field.SERVED_REVISION, "");
        templates.put("web", UNGUARDED);
        assertThat(takesOver()).isFalse();
    }

    @Test
    void aStandbyThatRunsTheProgramStopsItForALabelledPod() throws IOException {
        startServingStandby();
        stored = stored.with(Field.HOLDER, "own");
        role.acquired(7);
        assertThat(asksWithin(Duration.ofMinutes(1))).isFalse();
        templates.put("web", LABELLED);
        assertThat(asksWithin(Duration.ofSeconds(5))).isTrue();
    }

    private PodRole newRole(Map<String, String> environment) throws IOException {
        return new PodRole(environment, ownPod, new PodRole.Apis(this, this), this, this, files,
                new InboundCheck((_, _) -> true), this, logged::add);
    }

    private void startServingStandby() throws IOException {
        stored = stored.with(Field.SERVED_REVISION, "old,app:1");
        startStandby("old", "old");
        assertThat(asksWithin(Duration.ofSeconds(5))).isFalse();
        assertThat(takesOver()).isTrue();
    }

    /** Starts the agent of {@code own} as a standby of the Deployment {@code web}, to which the holder belongs. */
    private void startStandby(String revision, String primaryRevision) throws IOException {
        templates.put("web", injected(primaryRevision, "app:1"));
        templates.put("web-standby", injected(revision, "app:1"));
        own.standby = true;
        own.revision = revision;
        holder.revision = primaryRevision;
        role = newRole(Map.of("GUARD_LABELS_HOLDER", "true", "GUARD_PRIMARY", "deployments/web"));
    }

    private static String injected(String revision, String image) {
        return """
                "metadata": {"annotations": {"%s": "%s"}},
                "spec": {"initContainers": [{"name": "highlander-guard"}], "containers": [{"name": "main", "image": "%s"}]}"""
                .formatted(StandbyObject.REVISION, revision, image);
    }

    /** Whether it would take the lease of a failed holder within a minute. */
    private boolean takesOver() throws IOException {
        boolean _ = asksWithin(Duration.ofSeconds(5));
        boolean atOnce = role.isEligible(stored, false);
        now = now.plusMinutes(1);
        return atOnce || role.isEligible(stored, false);
    }

    private void holderTurnsUnready() throws IOException {
        assertThat(asksWithin(Duration.ofMinutes(1))).isFalse();
        holder.containersReady = "False";
    }

    private boolean asksWithin(Duration span) throws IOException {
        for (Duration end = now.plus(span); now.compareTo(end) < 0; now = now.plusSeconds(5)) {
            boolean _ = ownPod.abandoned(false);
            try {
                role.update(true, false);
            } catch (RejectedException e) {
                assertThat(rejectsLabels).as("%s", e).isTrue();
            }
        }
        return !stored.get(Field.SWITCHOVER).isEmpty();
    }

    @Override
    public Response send(String method, String path, String body) {
        String name = path.replaceAll(".*/|\\?.*", "");
        if (templates.containsKey(name)) {
            return new Response(200, "{\"spec\": {\"template\": {" + templates.get(name) + "}}}");
        }
        Pod pod = pods.get(name);
        if (pod == null) {
            return new Response(404, "");
        }
        return rejectsLabels && method.equals("PATCH") ? new Response(500, "") : new Response(200, pod.json());
    }

    @Override
    public Optional<LeaseRecord> read() {
        return Optional.of(stored);
    }

    @Override
    public Optional<LeaseRecord> write(LeaseRecord next) {
        beforeWrite.run();
        if (!next.version().equals(stored.version())) {
            return Optional.empty();
        }
        stored = next;
        return read();
    }

    @Override
    public Optional<GateStatus> status() {
        return Optional.of(new GateStatus("gate", State.WAITING, 0, 0, Set.of(), Liveness.ALIVE))
                .filter(_ -> mainWaits);
    }

    @Override
    public void grant(Grant grant) {
        throw new AssertionError("a role grants nothing");
    }

    @Override
    public long nanos() {
        return now.toNanos();
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        throw new AssertionError("a role sets no timer");
    }

    /** A pod of a service with standbys. */
    private static final class Pod {
        private final String name;
        private String probe = "readiness";
        private boolean labelled = true;
        private String containersReady = "True";
        private String ready = "True";
        private String readyReason = "";
        private String phase = "Running";
        private String unreachableFrom = "";
        private boolean standby;
        private String revision = "";
        private String owner = "";
        private String image = "app:1";
        private String variable = "GUARD_LABELS_HOLDER";
        private int restarts;
        private String deletion = "";
        private String disruption = "";

        Pod(String name) {
            this.name = name;
        }

        void delete(String reason, int grace) {
            deletion = "\"deletionTimestamp\": \"2027-01-01T01:00:00Z\", \"deletionGracePeriodSeconds\": " + grace
                    + ",";
            disruption = reason;
        }

        String json() {
            return """
                    {"metadata": {%s "name": "%s", "uid": "%s", "creationTimestamp": "2027-01-01T00:00:00Z", "ownerReferences": [%s],
                      "labels": {"pod-template-hash": "%s", "%s": "%s", "%s": "%s"}, "annotations": {"%s": "%s", "%s": "%s"}},
                     "spec": {
                      "initContainers": [{"name": "highlander-guard", "env": [
                        {"name": "%s", "value": "true"}, {"name": "GUARD_START_MILLIS", "value": "30000"},
                        {"name": "GUARD_HAND_OVER_MILLIS", "value": "30000"}]}],
                      "containers": [{"name": "logs"}, {"name": "main", "image": "%s", "command": ["%s"],
                        "readinessProbe": {"exec": {"command": ["gate", "probe", "status", "%s"]}}}]},
                     "status": {"phase": "%s", "containerStatuses": [{"name": "main", "restartCount": %s}], "conditions": [
                      {"type": "ContainersReady", "status": "%s"}, {"type": "Ready", "status": "%s", "reason": "%s"},
                      {"type": "DisruptionTarget", "status": "%s", "reason": "%s"}]}}"""
                    .formatted(deletion, name, name, owner, revision, PodLayout.ROLE_LABEL,
                            labelled ? PodLayout.HOLDER : "",
                            StandbyObject.LABEL, standby ? "true" : "", StandbyObject.REVISION, revision,
                            InboundCheck.ANNOTATION, unreachableFrom, variable, image, PodLayout.TOOLS.program(), probe,
                            phase, restarts,
                            containersReady, ready, readyReason, disruption.isEmpty() ? "False" : "True", disruption);
        }
    }
}
