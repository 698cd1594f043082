package dev.highlander.console;

import static dev.highlander.console.Browser.eventually;
import static dev.highlander.console.ScenarioSource.MARKUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.console.Browser.Layout;
import dev.highlander.console.access.Access;
import dev.highlander.console.access.Role;
import dev.highlander.console.access.TokenFile;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.PauseView;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadStatusView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** The console's pages in Chromium. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class PagesTest {
    private static final InstantSource CLOCK = InstantSource.fixed(SampleSource.NOW);
    private static final String GUARDED = "/workloads/process/billing/id-generator";
    private static final String NAMES = "#workloads tbody a";

    private Browser browser;
    private ScenarioSource source;
    private Console console;

    @BeforeAll
    void startBrowser() {
        browser = Browser.start();
    }

    @AfterAll
    void stopBrowser() {
        if (browser != null) { // null if the tests are skipped
            browser.close();
        }
    }

    @BeforeEach
    void startConsole() throws IOException {
        source = new ScenarioSource(SampleSource.NOW);
        console = start(Access.OWN_ACCOUNT);
        browser.use(Layout.LIGHT);
    }

    @AfterEach
    void noScriptFailed() {
        console.close();
        assertThat(browser.errors()).isEmpty();
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"/", GUARDED, "/workloads/cronjob/default/daily-report", "/controllers", "/shards"})
    void everyViewPassesTheAuditInEveryLayout(String path) {
        open(path);
        audit();
    }

    @Test
    void theOverviewLeadsWithHealthAndKeepsItsFiltersInTheAddress() {
        source.addInjected();
        open("/?health=ill");
        shows("#said", "Ignored in the address: health: expected one of");
        shows("h1", "3 of 9 workloads are unhealthy");
        shows("tr[data-key$=id-generator]",
                "id-generator-b guarded · 1 standby failed over 10 min ago ready again after 24 s, expired, gap 15 s");
        shows("tr[data-key$=mailer]", "Deployment injected", "cg7pj guarded · no standby handed over 1 min ago");
        assertThat(browser.wrapped("#workloads a .name, #pods .name")).isEmpty();

        browser.find(".count[data-value=unhealthy]").click();
        browser.find("#namespace").sendKeys("default");
        browser.find("#kind").sendKeys("Services");
        eventually(() -> assertThat(browser.texts(NAMES)).containsExactly("default/admin-api"));
        assertThat(browser.address()).endsWith("/?health=unhealthy&namespace=default&kind=service");

        browser.reload();
        shows("#tally", "1 of 9");
        assertThat(browser.texts(".count[aria-pressed=true]")).containsExactly("3 unhealthy");
        browser.find("#clear").click();
        browser.find("#guard").sendKeys("Failed over");
        eventually(() -> assertThat(browser.texts(NAMES)).containsExactly("billing/id-generator"));
    }

    @Test
    void withOnlyHostProgramsAJobsPageHasNoObjectsOfKubernetes() {
        source.hostOnly = true;
        open("/workloads/cronjob/default/daily-report");

        assertThat(browser.text("#name")).isEqualTo("daily-report");
        assertThat(browser.texts(".pages a")).containsExactly("Workloads", "Runs");
        assertThat(browser.texts("main h2")).containsExactly("Schedule and runs", "Logs", "Workload events", "Spec");
    }

    @Test
    void anArchivedLogIsShownAsTextPageByPage() {
        open("/workloads/cronjob/default/daily-report/logs");
        shows("#output", "segment 3" + ScenarioSource.MARKUP);

        browser.find("#pages button:last-child").click();
        shows("#output", "segment 5");
        browser.reload();
        shows("#pages", "Page 3 of 3");
        assertThat(browser.find("#download").getDomAttribute("href")).endsWith("server=one&id=folder");
        audit();
    }

    @Test
    void theViewByNodeKeepsItsNodeInTheAddress() {
        open("/nodes");
        shows("#effects", "db-0 on node-1", "stays down", "paused; run highlander unpause");
        browser.find("#node").sendKeys("node-2");
        shows("#loss-title", "If node-2 is lost");
        assertThat(browser.address()).endsWith("/nodes?node=node-2");
        audit();
    }

    @Test
    @Tag("long")
    void pausesAreShownAndEndedWithTheirButtons() {
        source.workloadPauses.put(new WorkloadControl.Name(WorkloadStatusView.Kind.PROCESS, "default", "gone"),
                new PauseView(Optional.empty(), ""));
        open("/");
        browser.find("button[data-post='/api/pause']").click();
        browser.find("#confirm-yes").click();
        shows("#paused", "Tenant team-a is paused since");
        browser.find("tr[data-key$=heartbeat] summary").click();
        shows("tr[data-key$=heartbeat]", "Paused", "Allow failover");
        shows("#summary", "default/gone no longer exists");
        audit();
        browser.find("#summary .cause button").click();
        browser.find("#confirm-yes").click();
        eventually(() -> assertThat(source.workloadPauses).isEmpty());

        open("/workloads/process/default/heartbeat");
        shows("#pause", "nothing is moved");
        assertThat(browser.texts("#status .aside button")).containsExactly("Stop", "Allow failover");
    }

    @Test
    void theRunDialogSendsTheParametersThatWereChanged() {
        open("/workloads/cronjob/default/daily-report");
        browser.find("button[data-parameters]").click();
        browser.find("input[name='set.REGION']").sendKeys(" &a=$(B)+");
        browser.find("#confirm-yes").click();
        eventually(() -> assertThat(source.orders).containsExactly("RUN cronjob default/daily-report",
                "REGION=all &a=$(B)+"));
    }

    @Test
    void theSignalDialogOffersHup() {
        source.addHostProcess();
        open("/workloads/process/default/nginx");
        browser.find("button[data-signal]").click();
        shows("#confirm", "PID 4711 on one");
        browser.find("#confirm-yes").click();
        eventually(() -> assertThat(source.orders).containsExactly("HUP process default/nginx"));
    }

    @Test
    void aGuardedWorkloadNamesItsContainersAndWarnings() {
        open(GUARDED);
        assertThat(browser.texts(".facts dd")).contains("main, migrate", "mesh");
        assertThat(browser.texts(".cause.care")).contains("Warning: container mesh is not guarded");
    }

    @Test
    void warningsThatAskForAnotherNodeShareOneBox() {
        source.addAtRisk();
        open("/");
        shows("#workloads", "at risk", "If its node is lost: one node");
        open("/workloads/process/default/lonely");
        assertThat(browser.texts(".cause.care")).hasSize(2).endsWith("Warning: mesh is not guarded");
        assertThat(browser.count(".cause details p")).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void aGuardedWorkloadShowsItsLastAndItsExpectedOutage() {
        open(GUARDED);
        shows("#status .facts", "Last outage", "24 s 10 min ago, expired, gap 15 s");
        shows("#outage-panel", "6 min 15 s, plus an unknown time", "6 min or more",
                "controller's guard.fencingDrivers");
        assertThat(browser.texts("#outage code")).containsExactly("guard.fencingDrivers");
        audit();
    }

    @Test
    void workloadAndPodEventsAreSeparateAndALogWithoutHeadersNamesNoPod() {
        open(GUARDED);
        assertThat(browser.texts("#events b")).containsExactly("Warning: Failover");
        assertThat(browser.texts("#pod-events b")).containsExactly("Started");
        // As behind a proxy that drops them.
        browser.run("Headers.prototype.get = () => null");
        browser.find("#log-previous").click();
        eventually(() -> assertThat(browser.text("#log-source")).isEqualTo("last 500 lines"));
    }

    @Test
    void aBrokenWorkloadShowsItsCauseAtItsOwnAddress() {
        open("/");
        browser.find("#workloads a[href$='legacy-importer']").click();
        shows("#cause", "Failed", "RestartLimitReached", "main exited with code 1");
        assertThat(browser.address()).endsWith("/workloads/process/billing/legacy-importer");

        browser.reload();
        shows("#pods", "legacy-importer-pod", "exit code 1", "import: <b>not found</b>");
        shows("#spec", "image: example/importer:0.9", "script:\n  commands:\n    - ", "    - import --all");
        shows("#events", "Warning: RestartLimitReached", "main exited");
        assertThat(browser.texts("#timeline .state.bad")).containsExactly("Failed");

        open("/workloads/service/billing/legacy-importer");
        shows("#status", "Workload not found", "billing/legacy-importer");
    }

    @Test
    void theTimelineShowsHoldersGapsAndOverlaps() {
        open(GUARDED);
        shows(".verdict", "No overlap");
        assertThat(column("Period")).satisfiesExactly(
                period -> assertThat(period).isEqualTo("Heldid-generator-b"),
                period -> assertThat(period).isEqualTo("Gap"),
                period -> assertThat(period).contains("id-generator-a Warning", "the lease expired"),
                period -> assertThat(period).isEqualTo("Gap"),
                period -> assertThat(period).contains("id-generator-pod", "switchover"));
        assertThat(column("Node")).containsExactly("node-b", "", "node-a", "", "");
        assertThat(column("Epoch")).containsExactly("3", "", "2", "", "1");
        assertThat(column("Duration")).endsWith("15 s", "58 min", "1 s", "unknown");
        assertThat(browser.texts(".chart .gap")).hasSize(2);

        open("/workloads/process/default/heartbeat");
        shows("#status", "Ran twice?yes");
        assertThat(column("Period").getFirst()).isEqualTo("Overlapheartbeat-old, heartbeat-pod");
        assertThat(browser.text(".chart .overlap")).contains("1 min");
        assertThat(column("To").getLast()).isEqualTo("unknown");
        browser.use(Layout.DARK);
        assertThat(browser.audit()).isEmpty();
    }

    @Test
    void anOverlapOnAnotherPageOfTheTimelineIsOneClickAway() {
        open("/workloads/process/default/now-and-then");
        assertThat(column("Period")).hasSize(10).startsWith("Heldrun-0");
        browser.find(".verdict button").click();
        eventually(() -> assertThat(column("Period")).endsWith("Overlaprun-29"));
    }

    @Test
    void aCronJobShowsItsScheduleAndRuns() {
        open("/workloads/cronjob/default/daily-report");
        shows("#cron", "30 10 * * *", "Europe/Berlin", "in 21 h", "in your time zone", "manually",
                "BackoffLimitExceeded");
        shows("#cron", "Backlog: 2 of 7 times succeeded, 1 failed, 4 waiting", "DeadlineExceeded");
        assertThat(browser.texts("#cron td[data-label=Result]")).containsExactly("Succeeded", "Succeeded", "Failed");
        assertThat(column("Period")).startsWith("Idle");
    }

    @Test
    @Tag("long")
    void aCronRowShowsItsRunsAndReadsThemAgainOnlyAfterAChange() {
        source.addBackup("Running");
        open("/");
        shows("tr[data-key$=backup]", "Running for", "Failed 1 h ago", "next\u00a0in 2 h");
        shows("tr[data-key$=backup] + tr td[colspan]", "disk full");
        shows("#summary", "3 of them failed", "8 unguarded");
        browser.find(".strip[aria-label$='Succeeded, Failed, Running']");
        audit();

        browser.run(
                "const real = performance.now.bind(performance); let ahead = 0; performance.now = () => real() + (ahead += 11000)");
        browser.find("#kind").sendKeys("Cron");
        shows("#tally", "of 9");
        source.addBackup("Stopped");
        browser.find(".strip[aria-label$=Stopped]");
        assertThat(source.backupHistoryReads).hasValue(2);
    }

    @Test
    void thePageOfRunsFiltersByTimeAndResultAndLinksToARunsOutput() {
        source.addBackup("Running");
        open("/runs?hours=soon");
        shows("#summary", "3 runs in the last 24 hours; 1 failed", "cannot be read", "default/daily-report");
        assertThat(browser.texts("#runs .state")).containsExactly("Running", "Failed", "Succeeded");
        audit();

        browser.find(".count[data-value=failed]").click();
        eventually(() -> assertThat(browser.texts("#runs .state")).containsExactly("Failed"));
        assertThat(browser.address()).endsWith("/runs?result=failed");
        browser.find("#runs a").click();
        shows("#cron pre", "backup-2/2");

        open("/runs?hours=1");
        shows("h1", "1 run in the last hour");
    }

    @Test
    void aRunShowsItsDurationAttemptsAndOutputAndCanBeStopped() {
        source.addBackup("Running");
        open("/workloads/cronjob/default/backup");
        browser.find(".durations .good[height='25%'] + .bad[height='100%']").click();
        shows("#cron pre", "backup-2/2" + MARKUP);
        shows(".attempts", "Attempt 1Interrupted", MARKUP, "Attempt 2Failed");
        browser.find("[data-attempt='1']").click();
        shows("#cron pre", "backup-2/1");
        audit();

        assertThat(browser.texts("#cron [data-post]")).containsExactly("Stop run");
        browser.find("#cron [data-post]").click();
        browser.find("#confirm-yes").click();
        shows("#said", "stopping backup-3");
    }

    @Test
    void theLogFollowsAndThePreviousOneCanBeChosen() {
        open(GUARDED);
        shows("#log", "started");
        shows("#log-source", "id-generator-pod, the holder");
        source.liveLog = "started\n\u001b[31mnext line\n";
        shows("#log", "started\nnext line");
        browser.find("#log-previous").click();
        shows("#log", "last words of id-generator-pod");
        browser.find("#log-pod").sendKeys("id-generator-c");
        shows("#log", "last words of id-generator-c");
        shows("#log-source", "id-generator-c, a standby");
        browser.find("#log-container").sendKeys("highlander-guard");
        shows("#log", "last words of highlander-guard");
    }

    @Test
    void theLogCanBeFiltered() {
        open(GUARDED);
        browser.find("#log-filter").sendKeys("in no line\n");
        shows("#log-note", "No line matches");
    }

    @Test
    void markupStaysText() {
        source.addMarkup();
        open("/");
        for (String part : List.of(NAMES, "#workloads .author", "#workloads .error", "#pods", "#events")) {
            shows(part, MARKUP);
        }
        browser.find("#workloads summary[aria-label*='<img']").click();
        browser.find("#workloads button[data-title*='<img']").click();
        shows("#confirm-title", MARKUP);
        assertThat(browser.count("#injected")).isZero();

        open("/workloads/cronjob/default/markup");
        for (String part : List.of("#cause", "#suspended-by", "#cron", ".chart", "#timeline table", "#pods", "#log",
                "#events", "#spec",
                "#conditions", ".exit pre")) {
            shows(part, MARKUP);
        }
        assertThat(browser.count("#injected")).isZero();
        browser.use(Layout.PHONE);
        assertThat(browser.audit()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/workloads/cronjob/default/backup", "/runs?hours=all"})
    void runsShowTheirAuthorsAsText(String path) {
        source.addBackup("Stopped");
        open(path);

        shows("td[data-label=By]", "ci " + MARKUP, "stopped by ops " + MARKUP);
        assertThat(browser.count("#injected")).isZero();
        audit();
    }

    @Test
    void aPipelinesTokenCannotSignIn(@TempDir Path folder) throws IOException {
        String token = "runs-0123456789abcdef";
        console.close();
        console = start(Access.by(List.of(),
                Optional.of(Files.writeString(folder.resolve("users"), "ci run " + token + " default/daily-report")),
                false, null, CLOCK));
        browser.open(address("/"));

        browser.find("#token").sendKeys(token, Keys.ENTER);

        shows("#login-said", "this needs the role read; yours is run");
    }

    @Test
    void aStepDownNeedsAConfirmationThatWorksByKeyboard() {
        open("/controllers");
        shows("#raft-panel", "quorum 2 of 3", "unreachable");
        assertThat(browser.texts("#controllers .state")).containsExactly("leader", "standby", "unreachable");
        assertThat(browser.texts("#controllers button")).containsExactly("Make leader");

        browser.find("#leader button").sendKeys(Keys.ENTER);
        shows("#confirm", "Step down node-a?");
        assertThat(browser.text(":focus")).isEqualTo("Cancel");
        audit();
        browser.press(Keys.ESCAPE);
        eventually(() -> assertThat(browser.text(":focus")).isEqualTo("Step down"));

        browser.find("#controllers button[data-post$='node-b']").sendKeys(Keys.ENTER);
        shows("#confirm", "from node-a to node-b?");
        browser.press(Keys.TAB, Keys.ENTER);
        shows("#said", "node-a has stepped down");
        assertThat(source.successors).containsExactly("node-b");

        source.leads = false;
        shows("#controllers", "open the console of node-b");
        assertThat(browser.texts("button[data-post]")).isEmpty();
    }

    @Test
    void aSwitchoverNeedsAConfirmationAndARefusalIsShown() {
        open(GUARDED);
        browser.find("#status button[data-post*=switchover]").click();
        browser.find("#confirm-no").click();
        browser.find("#pods button").click();
        browser.find("#confirm-yes").click();
        shows("#said", "switches over");
        assertThat(source.orders).containsExactly("SWITCHOVER process billing/id-generator to id-generator-c");

        source.refusal = MARKUP;
        browser.find("#status button[data-post*=restart]").click();
        browser.find("#confirm-yes").click();
        shows("#said", "Restart process billing/id-generator failed: " + MARKUP);
    }

    @Test
    @Tag("long")
    void fiveThousandWorkloadsArePagedSortedAndFiltered() {
        source.addWorkers(5000);
        open("/");
        assertThat(browser.texts(NAMES)).hasSize(50).startsWith("billing/legacy-importer", "default/admin-api",
                "fleet/worker-5000", "default/now-and-then", "billing/id-generator", "batch/nightly-backfill");
        assertThat(browser.texts("#workloads summary")).as("visible without hovering").hasSize(50);
        assertThat(browser.count("*")).isLessThan(2000);

        browser.find("#workloads .pager button:last-child").click();
        shows("#workloads .pager", "5,001–5,008 of 5,008");
        assertThat(browser.texts(NAMES)).endsWith("fleet/worker-4999");

        browser.find("#workloads [data-sort='-restarts']").click();
        eventually(() -> assertThat(browser.texts(NAMES)).startsWith("fleet/worker-0077", "billing/legacy-importer"));
        assertThat(browser.text("#workloads [aria-sort=descending] :focus")).isEqualTo("Restarts");

        browser.find("#filter").sendKeys("R-4321");
        eventually(() -> assertThat(browser.texts(NAMES)).containsExactly("fleet/worker-4321"));
        browser.reload();
        eventually(() -> assertThat(browser.texts("#pods .name")).containsExactly("fleet/worker-4321-pod"));
        assertThat(browser.audit()).isEmpty();
    }

    @Test
    void anAddressSurvivesSignInAndAReaderGetsNoActions(@TempDir Path folder) throws IOException {
        String token = "reads-0123456789abcdef";
        console.close();
        console = start(Access.by(
                List.of(TokenFile.open(Role.READ, Files.writeString(folder.resolve("read"), token))), Optional.empty(),
                false, null, CLOCK));
        browser.open(address(GUARDED));
        browser.find("#token").sendKeys("wrong", Keys.ENTER);
        shows("#login-said", "not valid");
        audit();

        browser.find("#token").clear();
        browser.find("#token").sendKeys(token, Keys.ENTER);
        shows("#cause", "pod id-generator-b is running");
        assertThat(browser.count("button[data-post]")).isZero();

        browser.find("#leave").click();
        browser.find("#token");
        assertThat(browser.count("#cause")).isZero();
    }

    @Test
    void staleDataAreMarkedUntilTheControllerRecovers() {
        open("/");
        source.broken = true;
        shows("#lost", "the status could not be read", "Last updated");
        source.broken = false;
        eventually(() -> assertThat(browser.texts("#lost")).isEmpty());
        console.close();
        shows("#lost", "The controller does not respond");
        assertThat(browser.texts(NAMES)).hasSize(8);
        assertThat(browser.text("h1")).isEqualTo("The state is unknown");
        assertThat(browser.texts("#workloads .state")).containsOnly("Unknown");
        assertThat(browser.evaluate("document.title")).startsWith("State unknown");
    }

    private Console start(Access access) throws IOException {
        return Console.start(
                new ConsoleSettings("127.0.0.1", 0, Optional.empty(), "/metrics", access, Optional.empty()),
                source, source, source, new HighlanderMetrics(false), CLOCK);
    }

    private String address(String path) {
        return "http://127.0.0.1:" + console.port() + path;
    }

    private void open(String path) {
        browser.open(address(path));
        browser.find("#main:not([aria-busy])");
    }

    private void shows(String selector, String... texts) {
        eventually(() -> assertThat(browser.text(selector)).as(selector).contains(texts));
    }

    private List<String> column(String title) {
        return browser.texts("#timeline td[data-label=" + title + "]");
    }

    private void audit() {
        for (Layout layout : Layout.values()) {
            browser.use(layout);
            assertThat(browser.audit()).as("%s", layout).isEmpty();
        }
        browser.use(Layout.LIGHT);
    }
}
