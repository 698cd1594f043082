package dev.highlander.console;

import static dev.highlander.console.Browser.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.highlander.console.access.Access;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.ControllersView;
import dev.highlander.console.model.EventView;
import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.ServerControl;
import dev.highlander.console.model.WorkloadControl.Name;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.console.model.WorkloadStatusView.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The pages in Chromium, as somebody on call uses them: signing in and out, sharing addresses, and reading states. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class OnCallPagesTest {
    private static final String TOKEN = "ops-0123456789abcdef";
    private static final String NO_ROOM = "no other server has room for its workers";
    private static final String JOB = "/workloads/cronjob/default/sync";

    private final AtomicReference<Instant> now = new AtomicReference<>(SampleSource.NOW);
    private Browser browser;
    private Source source;
    private MemorySignOuts signOuts;
    private Path users;
    private Access access;
    private Console console;

    @BeforeAll
    void startBrowser() {
        browser = Browser.start();
        browser.use(Browser.Layout.LIGHT);
    }

    @AfterAll
    void stopBrowser() {
        if (browser != null) { // null if the tests are skipped
            browser.close();
        }
    }

    @BeforeEach
    void startConsole(@TempDir Path folder) throws IOException {
        now.set(SampleSource.NOW);
        source = new Source();
        signOuts = new MemorySignOuts();
        users = Files.writeString(folder.resolve("users"), "ops operate " + TOKEN);
        access = Access.by(List.of(), Optional.of(users), false, signOuts, now::get);
        console = start(access);
        signIn(console);
    }

    @AfterEach
    void noScriptFailed() {
        console.close();
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void anOpenPageShowsItsUserAChangedRoleAndTheEndOfItsSession() throws IOException {
        shows("#user", "ops · operate");
        Files.writeString(users, "ops read " + TOKEN + "\n");
        shows("#user", "ops · read");
        eventually(() -> assertThat(browser.count("button[data-post]")).isZero());

        now.set(now.get().plusSeconds(Access.sessionSeconds()));
        shows("#link", "signed out");
        assertThat(browser.texts("#main, #user")).isEmpty();
    }

    @Test
    void aSignOutThatIsNotRecordedSaysSo() {
        signOuts.down = true;
        browser.find("#leave").click();
        shows("#said", "not confirmed", "could not be recorded", "other servers may still accept this session",
                "keeps trying until it stops");
        shows("#link", "signed out");
        assertThat(browser.text("#said")).as("it stays beside the sign-in form").contains("not confirmed");
    }

    @Test
    void aServerWithoutItsStoreAsksForTheTokenAgain() {
        signOuts.down = true;
        now.set(now.get().plusSeconds(60));
        shows("#login-notice", "cannot check whether your session");

        browser.find("#token").sendKeys(TOKEN, Keys.ENTER);
        source.serversDown = true;
        shows("#user", "ops");
        browser.open(address(console, "/servers"));
        shows("#lost", "the database is down");
        assertThat(browser.texts("#servers-link, #leave")).containsExactly("Servers", "Sign out");
    }

    @Test
    void twoConsolesOnOneHostKeepTheirSessions() throws IOException {
        try (Console second = start(Access.by(List.of(), Optional.of(users), false, null, now::get))) {
            signIn(second);
            open("/");
            shows("#user", "ops");
        }
    }

    @Test
    void aProxySignsItsUserIn() throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        proxy.createContext("/", exchange -> {
            HttpURLConnection upstream = (HttpURLConnection) URI
                    .create(address(console, exchange.getRequestURI().toString())).toURL().openConnection();
            upstream.setRequestProperty("Authorization", "Bearer " + TOKEN);
            upstream.setRequestProperty("X-Forwarded-User", "support");
            try (exchange; InputStream body = upstream.getInputStream()) {
                exchange.getResponseHeaders().set("Content-Type", upstream.getContentType());
                exchange.sendResponseHeaders(200, 0);
                body.transferTo(exchange.getResponseBody());
            }
        });
        proxy.start();
        try {
            browser.open("http://127.0.0.1:" + proxy.getAddress().getPort() + "/servers");
            shows("#user", "ops (unverified: support) · operate");
            assertThat(browser.texts("#leave")).as("a sign-out would end nothing").isEmpty();
        } finally {
            proxy.stop(0);
        }
    }

    @Test
    void theAddressNamesTheOpenedRunWhichIsInView() {
        open(JOB + "?run=sync-18");
        shows("#cron pre", "sync-18");
        eventually(() -> assertThat(browser.evaluate(
                "document.querySelector('#cron pre').getBoundingClientRect().bottom < innerHeight")).isEqualTo("true"));

        browser.find("button[data-run=sync-19]").click();
        assertThat(browser.address()).endsWith("?run=sync-19");
        browser.reload();
        shows("#cron pre", "sync-19");

        open(JOB + "?run=gone");
        shows("#unknown-run", "no run called gone");
    }

    @Test
    void theListOfRunsKeepsItsPageAndPositionAndFindsARun() {
        open("/runs?hours=all");
        browser.find("#runs [data-page='2']").click();
        shows("#runs .pager", "51–100");
        assertThat(browser.evaluate("document.querySelector('#runs').getBoundingClientRect().top >= 0"))
                .isEqualTo("true");
        browser.reload();
        shows("#runs .pager", "51–100");

        browser.run("scrollTo(0, 900)");
        eventually(() -> assertThat(browser.evaluate("history.state?.scrollY")).isEqualTo("900"));
        open("/");
        browser.back();
        shows("#runs .pager", "51–100");
        eventually(() -> assertThat(browser.evaluate("scrollY")).isEqualTo("900"));

        open("/runs?hours=all&filter=sync-77");
        shows("h1", "1 run in");
    }

    @Test
    void controlCharactersAreVisibleAndTerminalSequencesAreDropped() {
        source.liveLog = "\u001b]0;title\u0007\u001b[?25lpaid \u202e001\u001b(B\r\n";
        source.add(Kind.PROCESS, "odd", false, "Failed", "no \u202efile", Map.of());
        open("/workloads/process/default/odd");

        shows("#cause", "no \\u202efile");
        eventually(() -> assertThat(browser.text("#log")).isEqualTo("paid \\u202e001\n"));
    }

    @Test
    void aProcessWithCopiesHasAPageAndOneOrder() {
        source.add(Kind.PROCESS, "queue-1", true, "Running", "", Map.of("copyOf", "queue"));
        source.add(Kind.PROCESS, "queue-2", false, "Pending", "it waits for its turn", Map.of("copyOf", "queue"));
        open("/");
        browser.find("a.note[href$='/queue']").click();
        shows("#cause", "1 of 2 copies is healthy");
        shows("#copies", "it waits for its turn");
        assertThat(browser.audit()).isEmpty();

        browser.find("#status [data-post*=restart]").click();
        browser.find("#confirm-yes").click();
        eventually(() -> assertThat(source.orders).containsExactly("RESTART process default/queue-1",
                "RESTART process default/queue-2"));
    }

    @Test
    void suspendedWorkloadsAreCountedApartAndAFailedOneStaysFailed() {
        source.add(Kind.PROCESS, "stopped", true, "Suspended", "", Map.of());
        source.add(Kind.CRON_JOB, "broken", false, "Suspended", "exit 4", Map.of("lastRunFailed", true));
        source.add(Kind.CRON_JOB, "late", true, "Running", "", Map.of("activity", "Waiting"));
        open("/?health=failed");
        shows("tr[data-key$=broken] .state.bad", "Suspended, failed");

        open("/?health=healthy");
        shows("tr[data-key$=late] .state", "Waiting");
        assertThat(browser.text("#workloads")).doesNotContain("stopped");
        browser.find(".count[data-value=suspended]").click();
        shows("#workloads", "stopped", "broken");
    }

    @Test
    void enterStartsARunAndARefusalKeepsWhatWasTyped() {
        source.refusal = "an earlier run has not ended";
        open("/workloads/cronjob/default/daily-report");
        browser.find("button[data-parameters]").click();
        browser.find("input[name='set.REGION']").sendKeys("-eu", Keys.ENTER);

        shows("#confirm-said", "an earlier run has not ended");
        assertThat(browser.find("input[name='set.REGION']").getDomProperty("value")).isEqualTo("all-eu");
    }

    @Test
    void aBackfillIsShownAndCanBeDropped() {
        open("/workloads/cronjob/default/daily-report");
        shows("#backlog", "4 waiting");
        browser.find("[data-post*=cancel]").click();
        browser.find("#confirm-yes").click();
        shows("#said", "dropped the backlog of daily-report");
    }

    @Test
    void anOpenPageDatesItsEventsAfterMidnight() {
        String event = "#events li:first-child time";
        shows(event, ":");
        Instant midnight = Instant.parse(browser
                .evaluate("new Date(new Date('" + SampleSource.NOW + "').setHours(24, 0, 1)).toISOString()"));
        // The session of the morning would have expired.
        now.set(midnight.minusSeconds(5));
        access.sync();
        browser.run("fetch('/api/session', { method: 'DELETE' })");
        browser.find("#token").sendKeys(TOKEN, Keys.ENTER);
        shows(event, ":");

        now.set(midnight);
        eventually(() -> assertThat(browser.text(event)).isNotEmpty().doesNotContain(":"));
    }

    @Test
    void aLostServerCannotBeMadeLeaderAndTheLastReadyOneWarnsOfADrain() {
        open("/controllers");
        shows("#controllers tr[data-key=two]", "unreachable");
        assertThat(browser.texts("#controllers button")).isEmpty();

        open("/nodes?node=two");
        shows("#loss-title", "two is already unreachable");

        open("/servers");
        browser.find("[data-post$='one/drain']").click();
        shows("#confirm-effect", "no other server is ready");
    }

    @Test
    void aControllerWithoutItsStoreNamesNeitherLeaderNorEpoch() {
        source.leads = false;
        source.storeConnected = false;
        open("/controllers");
        shows("#leader-name", "Unknown");
        shows(".leader .facts", "Epochunknown");

        open("/");
        shows(".leader-line", "Leader unknown");
    }

    @Test
    void theNoticeOfAnOrderStaysUntilItsResponse() {
        CompletableFuture<String> response = new CompletableFuture<>();
        source.response = response;
        open("/workloads/process/default/heartbeat");
        // The timers of a notice and of the page's polls fire at once, but the order's timeout does not.
        browser.run(
                "const wait = setTimeout; setTimeout = (task, ms) => wait(task, ms < 30000 ? Math.min(ms, 50) : ms)");
        browser.find("[data-post*=restart]").click();
        browser.find("#confirm-yes").click();
        browser.run("setTimeout(() => { window.timersFired = true; }, 20000)");
        eventually(() -> assertThat(browser.evaluate("window.timersFired")).isEqualTo("true"));
        assertThat(browser.text("#said")).contains("waiting for a response");

        browser.run("setTimeout = () => 0");
        response.complete("it restarts");
        shows("#said", "it restarts");
    }

    @Test
    void aTimeInAMessageIsLocalUnlessItIsPartOfACommand() {
        source.add(Kind.PROCESS, "retried", false, "BackingOff",
                "the next starts at 2026-03-14T12:05:00Z; `backfill --from 2026-03-13T00:00:00Z`", Map.of());
        for (String page : List.of("/workloads/process/default/retried", "/?filter=retried")) {
            open(page);
            browser.find("time[datetime^='2026-03-14T12:05:00']");
            assertThat(browser.text("#main")).doesNotContain("12:05:00Z").contains("--from 2026-03-13T00:00:00Z");
        }
    }

    @Test
    void aJobWhoseRunIgnoresItsStopSignalIsStopping() {
        source.add(Kind.CRON_JOB, "stubborn", true, "Running", "", Map.of("activity", "Stopping"));
        open("/workloads/cronjob/default/stubborn");

        shows("#cause", "Stopping", "Its run is stopping.");
        assertThat(browser.evaluate("document.title")).contains("Stopping");
    }

    @Test
    void theAddressKeepsTheChosenLogAndItsFilter() {
        open("/workloads/process/billing/id-generator");
        browser.find("#log-previous").click();
        browser.find("#log-filter").sendKeys("last", Keys.ENTER);
        browser.reload();

        shows("#log", "last words");
        assertThat(browser.find("#log-filter").getDomProperty("value")).isEqualTo("last");
    }

    @Test
    void theAuthorOfARunFitsOnOneLineBesideALongCause() {
        open("/runs?hours=all");
        shows("#runs .author", "anonymous");

        assertThat(browser.wrapped("#runs .author")).isEmpty();
    }

    @Test
    void severalServersHaveLinksToTheirPagesAndALostOneClaimsNothing() {
        source.hostOnly = true;
        open("/servers");

        assertThat(browser.texts(".pages a")).contains("Nodes", "Controllers");
        assertThat(browser.text("tr[data-key=one]")).contains("If it is lost");
        assertThat(browser.text("tr[data-key=two]")).doesNotContain("If it is lost");
    }

    @Test
    void theEventOfAHostProgramLinksToItsWorkload() {
        source.moreEvents = List.of(new EventView(SampleSource.NOW, true, "DeadlineExceeded", "cronjob default/sync",
                "run sync-1: it did not end", 1));
        open("/");

        assertThat(browser.text("#events a[href='" + JOB + "']")).isEqualTo("cronjob default/sync");
    }

    private Console start(Access guard) throws IOException {
        return Console.start(new ConsoleSettings("127.0.0.1", 0, Optional.empty(), "/metrics", guard, Optional.empty()),
                source, source, source, new HighlanderMetrics(false), now::get);
    }

    private void signIn(Console target) {
        browser.open(address(target, "/"));
        browser.find("#token").sendKeys(TOKEN, Keys.ENTER);
        browser.find("#main:not([aria-busy])");
    }

    private static String address(Console target, String path) {
        return "http://127.0.0.1:" + target.port() + path;
    }

    private void open(String path) {
        browser.open(address(console, path));
        browser.find("#main:not([aria-busy])");
    }

    private void shows(String selector, String... texts) {
        eventually(() -> assertThat(browser.text(selector)).as(selector).contains(texts));
    }

    /** The scenario on the servers {@code one} and {@code two}, which is lost, with a job {@code sync} of 120 runs. */
    private static final class Source extends ScenarioSource implements ServerControl {
        volatile boolean serversDown;
        /** If set, an order waits for this as its response. */
        volatile @Nullable CompletableFuture<String> response;
        private final List<WorkloadStatusView> added = new CopyOnWriteArrayList<>();

        Source() {
            super(NOW);
            add(Kind.CRON_JOB, "sync", true, "Scheduled", "", Map.of());
        }

        void add(Kind kind, String name, boolean healthy, String phase, String error, Map<String, Object> details) {
            added.add(new WorkloadStatusView(kind, "default", name, true, healthy, phase, 0, Optional.of(NOW), error,
                    "config.yaml", details));
        }

        @Override
        public List<WorkloadStatusView> workloads() {
            return Stream.concat(super.workloads().stream(), added.stream()).toList();
        }

        @Override
        public WorkloadDetail detail(WorkloadStatusView workload) {
            if (workload.name().equals("sync")) {
                return super.detail(workloads("daily-report").getFirst());
            }
            return added.contains(workload) ? WorkloadDetail.of(workload) : super.detail(workload);
        }

        @Override
        public List<Object> runs(Name workload, Optional<String> run) {
            if (!workload.name().equals("sync")) {
                return List.of();
            }
            return IntStream.range(0, 120).<Object>mapToObj(i -> Map.of("name", "sync-" + i, "result", "Succeeded",
                    "startedAt", NOW.minusSeconds(60L * i + 9), "finishedAt", NOW.minusSeconds(60L * i), "startedBy",
                    "anonymous", "message", i == 0 ? "a long cause ".repeat(30) : "")).toList();
        }

        @Override
        public String carryOut(Order order, Name workload) {
            CompletableFuture<String> late = response;
            return late == null ? super.carryOut(order, workload) : late.join();
        }

        @Override
        public String cancelBackfill(Name workload) {
            return "dropped the backlog of " + workload.name();
        }

        @Override
        public ControllersView controllers() {
            return ControllersView.of(this, List.of(new ControllersView.Controller("two", "unreachable", false, "")));
        }

        @Override
        public Optional<ServerControl> servers() {
            return Optional.of(this);
        }

        @Override
        public List<Server> list() {
            if (serversDown) {
                throw new RefusedException("the database is down");
            }
            return List.of(
                    new Server("one", true, ServerControl.State.Ready, false, "", Optional.empty(), List.of(), "",
                            NO_ROOM),
                    new Server("two", false, ServerControl.State.Unreachable, false, "", Optional.empty(), List.of(),
                            "", NO_ROOM));
        }

        @Override
        public String drain(String name) {
            return "drained";
        }

        @Override
        public String resume(String name) {
            return "resumed";
        }

        @Override
        public String remove(String name, boolean confirmedOff) {
            return "removed";
        }
    }
}
