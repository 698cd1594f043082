package dev.highlander.server.store;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.controller.config.ConfigNamespaces;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Index;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.postgres.internal.LossRecovery;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.host.StartClaim;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.cron.rules.Run;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers one and two recover a database whose last changes, from 12:01 on, are lost. It is 12:03:30. */
class LostChangesTest {
    private static final Key RECORD = new Key(WorkloadProgress.RECORDS, "default", "cronjob.billing");
    private static final Key LEASE = new Key(WorkloadProgress.LEASES, "default", "guard.cronjob.billing");
    private static final Key MARKER = new Key(WorkloadProgress.LEASES, "default", "witnessed.guard.cronjob.billing");
    private static final Key HEARTBEAT = new Key(WorkloadProgress.LEASES, "kube-node-lease", "two");
    private static final Key OLD_POD = new Key(WorkloadProgress.PODS, "default", "old");
    private static final Key JOB = new Key(WorkloadProgress.JOBS, "default", "billing-1");
    private static final Key USERS_JOB = new Key(WorkloadProgress.JOBS, "default", "by-hand");
    private static final Key SECRET = new Key("secrets", "default", "login");
    private static final Duration TIMEOUT = LostChanges.TIMEOUT;

    private Instant now = Instant.parse("2027-03-01T12:03:30Z");
    private final LostChanges one = new LostChanges(() -> "one", () -> now);
    private final LostChanges two = new LostChanges(() -> "two", () -> now);
    private Root database = Root.EMPTY;
    private final Root seenByOne;
    /** It has seen one more run. */
    private final Root seenByTwo;

    LostChangesTest() {
        for (Key key : List.of(new Key("nodes", "", "one"), new Key("nodes", "", "two"),
                new Key("namespaces", "", "default"), HEARTBEAT, OLD_POD, MARKER)) {
            put(key, "{}");
        }
        put(LEASE, LeaseRecord.fresh().json(LEASE.name()));
        recordRun("12:00");
        Root standby = database;
        database = database.after(database.event(OLD_POD, null));
        put(SECRET, "{}");
        put(USERS_JOB, "{}");
        put(JOB, "{'spec': {'backoffLimit': 3, 'template': {'spec': {'restartPolicy': 'Never'}}}, 'status': {'failed': 1}}");
        recordRun("12:01");
        seenByOne = database;
        recordRun("12:02");
        seenByTwo = database;
        database = new Root(new Revision(1000), standby.tree(), standby.bytes());
    }

    @Test
    void ifAllServersReportTheNewestProgressIsWrittenBackAndNothingIsGivenUp() throws IOException {
        assertThat(recovers(one, seenByOne, Duration.ZERO)).isFalse();
        assertThat(recovers(two, seenByTwo, Duration.ZERO)).isTrue();
        assertThat(recovers(one, seenByOne, Duration.ZERO)).isTrue();

        assertThat(cursor()).isEqualTo("2027-03-01T12:02:00Z");
        assertThat(get(JOB).toString()).doesNotContain(StartClaim.IN_DOUBT);
        assertThat(lease(LEASE).isFree()).isTrue();
        assertThat(database.get(OLD_POD)).isNull();
        assertThat(database.get(SECRET)).as("what users declare").isNull();
        assertThat(database.get(USERS_JOB)).isNull();
        assertThat(LossRecord.problem(database, now)).get().asString().contains("no scheduled time");
        assertThat(LossRecord.problem(database, now.plusSeconds(3600))).isEmpty();
    }

    @Test
    void marksRunsInDoubtWhenAServerStaysSilent() throws IOException {
        assertThat(recovers(one, seenByOne, TIMEOUT)).isTrue();

        assertThat(cursor()).isEqualTo("2027-03-01T12:03:00Z");
        assertThat(LossRecord.problem(database, now)).get().asString()
                .endsWith("highlander run default/billing --from 2027-03-01T12:02:00Z --to 2027-03-01T12:03:00Z");
        assertThat(get(JOB).at("/spec/template/metadata/annotations").has(StartClaim.IN_DOUBT)).isTrue();
        assertThat(get(JOB).at("/spec/backoffLimit").asInt()).isOne();
        assertThat(lease(LEASE)).matches(lease -> lease.isRestored() && !lease.isFree());
        assertThat(lease(MARKER).isRestored()).isFalse();

        Revision recovered = database.revision();
        assertThat(recovers(two, seenByTwo, Duration.ZERO)).isTrue();
        assertThat(database.revision()).as("a late server writes nothing").isEqualTo(recovered);
    }

    @Test
    void aLossThatIsAcceptedAtAStartGivesUpTheBacklogToo() {
        put(RECORD, "{'spec': {'backlog': {'owed': [{'first': '2027-02-01T00:00:00Z', 'last': '2027-02-02T00:00:00Z',"
                + " 'count': 2, 'expression': '@daily', 'timeZone': 'UTC'}]}}}");
        acceptLoss();
        assertThat(get(RECORD).at("/spec/backlog")).hasToString("{\"counts\":{\"missed\":2}}");
        assertThat(get(OLD_POD).at("/metadata/annotations").has(StartClaim.IN_DOUBT)).isTrue();
    }

    @Test
    void aScheduleWithoutAZoneContinuesFromTheRepairInEveryZone() {
        put(RECORD, "{'spec': {'schedule': {'expression': '0 0 1 1 *', 'cursor': '2027-02-01T00:00:00Z'}}}");
        acceptLoss();
        assertThat(cursor()).isEqualTo(now.toString());
    }

    @Test
    void aScheduleThatIsAheadOfTheRepairIsNotSetBack() {
        put(RECORD, "{'spec': {'schedule': {'expression': '* * * * *', 'cursor': '2027-03-01T12:10:00Z'}}}");
        acceptLoss();
        assertThat(cursor()).isEqualTo("2027-03-01T12:10:00Z");
    }

    @Test
    void aRecordWithoutAHistoryGetsNone() {
        put(RECORD, "{}");
        acceptLoss();
        assertThat(get(RECORD).has("spec")).isFalse();
    }

    @Test
    void aServerThatWaitsForReportsWritesNothing() {
        assertThat(recovers(one, seenByOne, Duration.ZERO)).isFalse();
        Revision reported = database.revision();

        assertThat(recovers(one, seenByOne, Duration.ZERO)).isFalse();
        assertThat(database.revision()).isEqualTo(reported);
    }

    @Test
    void aRestoreMarksWhatMayHaveRunSinceAndReportsIt() throws IOException {
        database = OlderObjects.of(seenByOne, now).contents().root();

        assertThat(cursor()).isEqualTo("2027-03-01T12:03:00Z");
        assertThat(get(JOB).at("/spec/template/metadata/annotations").has(StartClaim.IN_DOUBT)).isTrue();
        assertThat(lease(LEASE).isFree()).isFalse();
        assertThat(requireNonNull(database.get(RECORD)).modified()).as("no client has seen it")
                .isGreaterThan(seenByTwo.revision());
        assertThat(LossRecord.problem(database, now)).get().asString()
                .endsWith("highlander run default/billing --from 2027-03-01T12:02:00Z --to 2027-03-01T12:03:00Z");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anotherServerFinishesForAWriterThatFails(int writes) {
        assertThat(recovers(one, seenByOne, Duration.ZERO)).isFalse();
        assertThat(recovers(two, new LossRecovery.Loss(seenByTwo.revision(), seenByTwo, Duration.ZERO), writes))
                .isFalse();
        assertThat(recovers(one, seenByOne, TIMEOUT)).isFalse();
        now = now.plus(TIMEOUT).plusSeconds(1);
        assertThat(recovers(one, seenByOne, TIMEOUT.multipliedBy(2))).isTrue();
        assertThat(cursor()).isEqualTo("2027-03-01T12:03:00Z");
    }

    @Test
    void nothingIsWrittenBackOverTheWorkOfAServerThatHasNotNoticed() {
        put(HEARTBEAT, "{}");
        assertThat(recovers(one, seenByOne, TIMEOUT)).isTrue();
        assertThat(database.get(JOB)).isNull();
        assertThat(cursor()).isEqualTo("2027-03-01T12:03:00Z");
    }

    @Test
    void aSecondLossIsRecordedAgain() {
        assertThat(recovers(one, seenByOne, TIMEOUT)).isTrue();
        Root seen = database;
        now = now.plusSeconds(60);
        assertThat(recovers(one, seen, TIMEOUT)).isTrue();
        assertThat(cursor()).isEqualTo("2027-03-01T12:04:00Z");
    }

    @Test
    void theSavedWorkloadsAndTheirNamespacesAreWrittenBack() {
        List<Key> keys = List.of(new Key("secrets", "kube-system", "highlander-workloads-default"),
                new Key("namespaces", "", "shop"));
        Document empty = requireNonNull(seenByOne.get(SECRET)).document();
        Root seen = seenByOne;
        for (Key key : keys) {
            seen = seen.after(seen.event(key, new Document(empty.head(), empty.tail(),
                    new Index("", Map.of(ConfigNamespaces.LABEL, "true"), List.of(), Map.of()))));
        }
        assertThat(recovers(one, seen, TIMEOUT)).isTrue();
        assertThat(keys).allMatch(key -> database.get(key) != null);
    }

    /** It would make a server look live that has since been lost. */
    @Test
    void lostHeartbeatIsNotWrittenBack() {
        put(new Key("namespaces", "", HEARTBEAT.namespace()), "{}");
        Root restored = database;
        database = seenByTwo;
        put(HEARTBEAT, "{'spec': {'renewTime': '2027-03-01T12:02:00.000000Z'}}");
        Root seen = database;
        database = restored;

        assertThat(recovers(one, seen, TIMEOUT)).isTrue();

        assertThat(get(HEARTBEAT).has("spec")).isFalse();
    }

    /** The saved workloads bring a job back with its namespace, so without its record it would repeat a run. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recordInLostNamespaceIsWrittenBackOnlyIfConfigCreatedThatNamespace(boolean fromConfig) {
        Key namespace = new Key("namespaces", "", "shop");
        Key record = new Key(WorkloadProgress.RECORDS, "shop", "cronjob.billing");
        Root restored = database;
        database = seenByTwo;
        put(namespace, "{}", fromConfig ? Map.of(ConfigNamespaces.LABEL, "true") : Map.of());
        put(record, get(RECORD).toString(), labels(WorkloadKind.CRON_JOB));
        Root seen = database;
        database = restored;

        assertThat(recovers(one, seen, TIMEOUT)).isTrue();

        assertThat(database.get(namespace) != null).isEqualTo(fromConfig);
        assertThat(database.get(record) != null).isEqualTo(fromConfig);
    }

    @Test
    void aLateServerThatKnowsMoreThanACompleteRecoveryStartsAnother() {
        assertThat(recovers(two, seenByOne, Duration.ZERO)).isFalse();
        assertThat(recovers(one, seenByOne, Duration.ZERO)).isTrue();
        assertThat(cursor()).isEqualTo("2027-03-01T12:01:00Z");

        assertThat(recovers(new LostChanges(() -> "three", () -> now), seenByTwo, Duration.ZERO)).isTrue();
        assertThat(cursor()).as("12:02 has run").isEqualTo("2027-03-01T12:03:00Z");
    }

    @Test
    void theServerThatReportsLastLeavesTheRepairToOneThatKnowsMore() {
        assertThat(recovers(two, seenByTwo, Duration.ZERO)).isFalse();
        assertThat(recovers(one, seenByOne, TIMEOUT)).isFalse();
        assertThat(recovers(two, seenByTwo, TIMEOUT)).isTrue();

        assertThat(cursor()).isEqualTo("2027-03-01T12:02:00Z");
    }

    @Test
    void allReportsDoNotMakeARecoveryCompleteIfANodeHasWorkedOn() {
        put(new Key(WorkloadProgress.LEASES, "kube-node-lease", "one"), "{}");
        assertThat(recovers(one, seenByOne, Duration.ZERO)).isFalse();
        assertThat(recovers(two, seenByTwo, Duration.ZERO)).isTrue();

        assertThat(LossRecord.of(requireNonNull(database.get(LossRecord.KEY))).complete()).isFalse();
        assertThat(cursor()).isEqualTo("2027-03-01T12:03:00Z");
    }

    @Test
    void aServerThatStartsDuringARepairLeavesItToTheWriter() {
        assertThat(recovers(one, seenByOne, Duration.ZERO)).isFalse();
        assertThat(recovers(two, new LossRecovery.Loss(seenByTwo.revision(), seenByTwo, Duration.ZERO), 2)).isFalse();
        assertThat(recovers(one, new LossRecovery.Loss(seenByOne.revision(), null, Duration.ZERO), 10)).isFalse();

        assertThat(recovers(two, seenByTwo, Duration.ZERO)).isTrue();
        assertThat(cursor()).isEqualTo("2027-03-01T12:02:00Z");
    }

    @Test
    void aRecordWhoseDeletionWasLostStaysAndRepeatsNothing() {
        Root deleted = seenByTwo.after(seenByTwo.event(RECORD, null));
        assertThat(recovers(one, seenByOne, Duration.ZERO)).isFalse();
        assertThat(recovers(two, deleted, Duration.ZERO)).isTrue();

        assertThat(cursor()).isEqualTo("2027-03-01T12:03:00Z");
    }

    @ParameterizedTest
    @CsvSource({"Never, 2", "OnFailure, 3"})
    void aJobInDoubtKeepsTheAttemptThatIsRunning(String restartPolicy, int backoffLimit) {
        put(JOB, "{'spec': {'backoffLimit': 3, 'template': {'spec': {'restartPolicy': '" + restartPolicy + "'}}},"
                + " 'status': {'failed': 1, 'uncountedTerminatedPods': {'failed': ['pod']}}}");
        acceptLoss();

        assertThat(get(JOB).at("/spec/backoffLimit").asInt()).isEqualTo(backoffLimit);
    }

    @ParameterizedTest
    @CsvSource({"12:03, true", "12:04, false"})
    void aRetryIsInDoubtOnlyIfItsPauseHasEnded(String pausedUntil, boolean inDoubt) {
        put(JOB, """
                {'metadata': {'annotations': {'%s': '%s', '%s': 'uid', 'highlander.plexobject.io/not-before': '2027-03-01T%s:00Z'}},
                 'spec': {'suspend': true, 'template': {}}}"""
                .formatted(Marks.ADMITTED, Marks.PENDING, Run.RETRY_OF, pausedUntil));
        acceptLoss();

        assertThat(get(JOB).toString().contains(StartClaim.IN_DOUBT)).isEqualTo(inDoubt);
    }

    @Test
    void aWorkersPodMayStillStart() {
        put(OLD_POD, "{}", labels(WorkloadKind.PROCESS));
        acceptLoss();

        assertThat(get(OLD_POD).toString()).doesNotContain(StartClaim.IN_DOUBT);
    }

    private void acceptLoss() {
        assertThat(recovers(one, new LossRecovery.Loss(seenByOne.revision(), null, Duration.ZERO), 10)).isTrue();
    }

    private boolean recovers(LostChanges server, Root seen, Duration waited) {
        return recovers(server, new LossRecovery.Loss(seen.revision(), seen, waited), 10);
    }

    private boolean recovers(LostChanges server, LossRecovery.Loss loss, int steps) {
        for (int step = 0; step < steps; step++) {
            Optional<List<Change>> changes = server.next(database, loss);
            if (changes.isEmpty()) {
                return true;
            }
            for (Change change : changes.get()) {
                database = database.after(requireNonNull(database.decide(change)));
            }
        }
        return false;
    }

    private void recordRun(String time) {
        put(RECORD, "{'spec': {'schedule': {'expression': '* * * * *', 'timeZone': 'UTC', 'cursor': '2027-03-01T"
                + time + ":00Z'}}}");
    }

    private String cursor() {
        return get(RECORD).at("/spec/schedule/cursor").asText();
    }

    private LeaseRecord lease(Key key) throws IOException {
        return LeaseRecord.parse(get(key).toString());
    }

    private JsonNode get(Key key) {
        return Json.readObject(requireNonNull(database.get(key)).bytes());
    }

    /** {@link AcceptLostChangesTest} has the objects of a real controller. */
    private void put(Key key, String json) {
        Map<String, String> labels = Map.of();
        if (key.equals(LEASE) || key.equals(MARKER)) {
            labels = Map.of(LeaseRecord.LABEL, "true");
        } else if (List.of(RECORD, JOB, OLD_POD).contains(key)) {
            labels = labels(WorkloadKind.CRON_JOB);
        }
        put(key, json, labels);
    }

    private static Map<String, String> labels(WorkloadKind kind) {
        return Map.of(Marks.TENANT, "default", Marks.KIND, kind.type(), Marks.APP, "billing");
    }

    private void put(Key key, String json, Map<String, String> labels) {
        SplitObject split = SplitObject
                .encode(Json.readObject(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
        database = database.after(database.event(key,
                new Document(split.head(), split.tail(), new Index("", labels, List.of(), Map.of()))));
    }
}
