package dev.highlander.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.console.model.EventView;
import dev.highlander.console.model.PodView;
import dev.highlander.console.model.RaftView;
import dev.highlander.console.model.Timeline;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.console.model.WorkloadStatusView.Kind;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The sample with a Raft group and a standby, to which a test of the pages can add many workloads or hostile text. */
class ScenarioSource extends SampleSource {
    static final String MARKUP = "<img id=\"injected\" src=x onerror=\"document.title='injected'\"></pre><b>'&amp;";

    volatile boolean hostOnly;
    volatile String liveLog = "started\n";
    final AtomicInteger backupHistoryReads = new AtomicInteger();
    private volatile String backupResult = "";
    private final Instant now;
    private volatile List<WorkloadStatusView> moreWorkloads = List.of();
    private volatile List<PodView> morePods = List.of();
    volatile List<EventView> moreEvents = List.of();

    ScenarioSource(Instant now) {
        super(now);
        this.now = now;
    }

    /** Adds {@code fleet/worker-0001} and so on, in no order, each with a pod. The last has failed. */
    void addWorkers(int count) {
        List<WorkloadStatusView> workers = new ArrayList<>(IntStream.rangeClosed(1, count)
                .mapToObj(i -> new WorkloadStatusView(Kind.PROCESS, "fleet",
                        String.format(Locale.ROOT, "worker-%04d", i), i < count,
                        i < count, i < count ? "Running" : "Failed", i == 77 ? 99 : 0,
                        Optional.of(now.minusSeconds(i)), "", "config.yaml", Map.of()))
                .toList());
        Collections.shuffle(workers, new Random(1));
        moreWorkloads = workers;
        morePods = workers.stream()
                .map(w -> new PodView("fleet", w.name() + "-pod", "Running", "node-a", w.lastTransition())).toList();
    }

    /** Adds an injected Deployment with a long name and no standby, which was handed over on request. */
    void addInjected() {
        moreWorkloads = List.of(new WorkloadStatusView(Kind.SERVICE, "shop", "order-confirmation-mailer", true, true,
                "Running", 0, Optional.of(now), "", "injected Deployment shop/order-confirmation-mailer",
                Map.of("injected", Map.of("kind", "Deployment"), "guarded", true, "holder",
                        "order-confirmation-mailer-5866fcb8fb-cg7pj", "standbys", 0, "lastFailoverTime",
                        now.minusSeconds(60).toString(), "lastFailoverCause", "switchover", "lastFailoverGapMillis",
                        49)));
    }

    /** Adds {@code default/lonely}, a guarded process on the only node. */
    void addAtRisk() {
        moreWorkloads = List.of(new WorkloadStatusView(Kind.PROCESS, "default", "lonely", true, true, "Running", 0,
                Optional.of(now), "", "config.yaml",
                Map.of("guarded", true, "protection", "Off", "protectionMessage", "no witness on another node",
                        "warnings", List.of("no standby on another node", "mesh is not guarded"),
                        "verdict",
                        Map.of("state", "at-risk", "summary", "at risk", "cause", "one node", "nodes", List.of()))));
    }

    /** Adds {@code default/nginx}, a host process that runs. */
    void addHostProcess() {
        moreWorkloads = List.of(new WorkloadStatusView(Kind.PROCESS, "default", "nginx", true, true, "Running", 0,
                Optional.of(now), "", "config.yaml", Map.of("pid", "4711", "server", "one")));
    }

    /** Adds the cron job {@code default/backup}: a success, a failure of two attempts, and a run with this result. */
    void addBackup(String result) {
        backupResult = result;
        moreWorkloads = List.of(new WorkloadStatusView(Kind.CRON_JOB, "default", "backup", true, false, "Scheduled", 0,
                Optional.of(now), "disk full", "config.yaml",
                Map.of("lastRunFailed", true, "jobResults", Map.of("backup-3", result), "nextScheduleTime",
                        now.plusSeconds(9000).toString())));
    }

    @Override
    public List<Object> runs(Name workload, Optional<String> run) {
        if (!workload.name().equals("backup")) {
            return super.runs(workload, run);
        }
        backupHistoryReads.incrementAndGet();
        return List.of(Map.of("name", "backup-3", "result", backupResult, "parameters", Map.of("NOTE", MARKUP),
                "startedBy", "ci " + MARKUP, "stoppedBy", "ops " + MARKUP),
                Map.of("name", "backup-2", "result", "Failed", "startedAt", now.minusSeconds(4000), "finishedAt",
                        now.minusSeconds(3960), "attemptCount", 2,
                        "attempts",
                        List.of(Map.of("result", "Interrupted", "message", MARKUP), Map.of("result", "Failed"))),
                Map.of("name", "backup-1", "result", "Succeeded", "startedAt", now.minusSeconds(8000), "finishedAt",
                        now.minusSeconds(7990)));
    }

    @Override
    public Log runLog(Name workload, String run, Optional<Integer> attempt, LogPart part) {
        return new Log(run, 1,
                new ByteArrayInputStream((run + "/" + attempt.orElse(2) + MARKUP).getBytes(StandardCharsets.UTF_8)));
    }

    @Override
    public String stop(Name workload, Optional<String> run) {
        return "stopping " + run.orElse("all");
    }

    /** Adds {@code default/markup}, all of whose texts are markup, and a workload and a pod with markup as their names. */
    void addMarkup() {
        moreWorkloads = Stream.of("markup", MARKUP).map(name -> new WorkloadStatusView(Kind.CRON_JOB, "default", name,
                false, false, "Failed", 0, Optional.of(now), MARKUP, MARKUP, Map.of("suspendedBy", MARKUP))).toList();
        morePods = List.of(new PodView("default", MARKUP, MARKUP, MARKUP, Optional.of(now)));
        moreEvents = List.of(new EventView(now, true, MARKUP, "WorkloadProcess default/" + MARKUP, MARKUP, 1));
        liveLog = MARKUP;
    }

    @Override
    public List<WorkloadStatusView> workloads() {
        return Stream.concat(super.workloads().stream().map(this::withStandby), moreWorkloads.stream())
                .toList();
    }

    private WorkloadStatusView withStandby(WorkloadStatusView w) {
        return !w.name().equals("id-generator")
                ? w
                : new WorkloadStatusView(w.kind(), w.namespace(), w.name(), w.active(), w.healthy(), w.phase(),
                        w.restarts(), w.lastTransition(), w.lastError(), w.origin(),
                        Map.ofEntries(Map.entry("guarded", true), Map.entry("holder", "id-generator-b"),
                                Map.entry("epoch", 3), Map.entry("standbys", 1),
                                Map.entry("lastFailoverTime", now.minusSeconds(600).toString()),
                                Map.entry("lastFailoverCause", "expired"), Map.entry("lastFailoverGapMillis", 15_000),
                                Map.entry("lastFailoverOutage", "24 s"), Map.entry("lastFailoverOutageMillis", 24_000),
                                Map.entry("guardedContainers", List.of("main", "migrate")),
                                Map.entry("unguardedContainers", List.of("mesh")),
                                Map.entry("warnings", List.of("container mesh is not guarded"))));
    }

    @Override
    public Map<String, Object> expectedOutage(Name workload) {
        return Map.of("summary", "6 min 15 s, plus an unknown time (volume, start)", "parts", List.of(
                Map.of("part", "lease", "time", "15 s", "large", false, "cause",
                        "the lost holder's lease has to expire", "remedy", ""),
                Map.of("part", "volume", "time", "6 min or more", "large", true, "cause",
                        "claim data of driver disk.example.com stays on the lost node, because that driver is not listed as fencing",
                        "remedy",
                        "if the driver's detach stops all writes of a lost node, list it in the controller's `guard.fencingDrivers`")));
    }

    @Override
    public Map<String, Object> nodeLoss(String node) {
        String lost = node.isEmpty() ? "node-1" : node;
        return Map.of("nodes", List.of("node-1", "node-2"), "loss", Map.of("node", lost, "summary",
                "If " + lost + " is lost",
                "workloads",
                List.of(Map.of("namespace", "default", "name", "db", "pod", "db-0", "node", lost, "guarded", true,
                        "outcome", "stays-down", "after", "", "cause", "the workload is paused", "remedy",
                        "run `highlander unpause`"))));
    }

    @Override
    public List<PodView> pods() {
        return Stream.concat(super.pods().stream(), morePods.stream()).toList();
    }

    @Override
    public List<EventView> events() {
        return Stream.concat(moreEvents.stream(), super.events().stream()).toList();
    }

    @Override
    public Optional<RaftView> raft() {
        return Optional.of(new RaftView("node-a", "leader", 4, "node-a", 1200, 1200, 3, "",
                List.of(new RaftView.Member("node-a", "10.0.0.1:7000", true, 0, 0),
                        new RaftView.Member("node-b", "10.0.0.2:7000", true, 0, 40),
                        new RaftView.Member("node-c", "10.0.0.3:7000", true, 17, 9000))));
    }

    @Override
    public WorkloadDetail detail(WorkloadStatusView workload) {
        return switch (workload.name()) {
            case "markup" -> markup();
            case "now-and-then" -> longHistory();
            case "id-generator" -> withGuardContainer(super.detail(workload));
            default -> super.detail(workload);
        };
    }

    @Override
    public Optional<Set<String>> hostOnlyNamespaces() {
        return hostOnly ? Optional.of(Set.of("default")) : Optional.empty();
    }

    @Override
    public Map<String, Object> archivedLogs(Name workload, Optional<String> run, Optional<Instant> until) {
        return Map.of("problems", List.of(), "logs",
                List.of(Map.of("server", "one", "id", "folder", "run", "run-1", "attempt", "uid/0",
                        "startedAt", now.toString(), "firstPage", 3, "lastPage", 5)));
    }

    @Override
    public Log archivedLog(Name workload, String server, String id, Optional<Integer> page) {
        return new Log("pod", 1, new ByteArrayInputStream(("segment " + page.orElseThrow() + MARKUP).getBytes(UTF_8)));
    }

    private static WorkloadDetail withGuardContainer(WorkloadDetail d) {
        WorkloadDetail.Container guard = new WorkloadDetail.Container("highlander-guard", "highlander", "running", "",
                "", 0, Optional.empty());
        List<WorkloadDetail.Pod> pods = d.pods().stream()
                .map(p -> new WorkloadDetail.Pod(p.name(), p.status(), p.node(), p.role(), p.ready(), p.restarts(),
                        p.createdAt(), p.message(), List.of(p.containers().getFirst(), guard)))
                .toList();
        return new WorkloadDetail(d.cause(), d.guarded(), d.conditions(), d.spec(), pods, d.events(), d.cron(),
                d.timeline());
    }

    /** Thirty periods of a minute, the oldest an overlap. */
    private WorkloadDetail longHistory() {
        List<Timeline.Entry> entries = IntStream.range(0, 30)
                .mapToObj(i -> new Timeline.Entry(i == 29 ? "overlap" : "held", "", "run-" + i, "node-a", "primary",
                        Optional.empty(), Optional.of(now.minusSeconds(60L * i + 60)),
                        Optional.of(now.minusSeconds(60L * i)), false, "", ""))
                .toList();
        return new WorkloadDetail(new WorkloadDetail.Cause("BackingOff", ""), false, List.of(), Map.of(), List.of(),
                List.of(), Optional.empty(), new Timeline("pods", Optional.empty(), "overlap", "", entries));
    }

    private WorkloadDetail markup() {
        Optional<Instant> at = Optional.of(now.minusSeconds(60));
        return new WorkloadDetail(new WorkloadDetail.Cause(MARKUP, MARKUP), false,
                List.of(new WorkloadDetail.Condition(MARKUP, "False", MARKUP, MARKUP, at)),
                Map.of("script", List.of("echo\n" + MARKUP)),
                List.of(new WorkloadDetail.Pod(MARKUP, "Failed", MARKUP, "", false, 0, at, MARKUP, List.of(
                        new WorkloadDetail.Container(MARKUP, MARKUP, "waiting", MARKUP, MARKUP, 0, Optional.empty())))),
                moreEvents,
                Optional.of(new WorkloadDetail.Cron(MARKUP, MARKUP, true, Optional.empty(),
                        List.of(new WorkloadDetail.Run(MARKUP, at, at, at, "Failed", MARKUP, "Failed", 0, "", "")),
                        Optional.empty())),
                new Timeline("pods", at, "unconfirmed", MARKUP, List.of(new Timeline.Entry("held", MARKUP, MARKUP,
                        MARKUP, MARKUP, Optional.empty(), at, Optional.empty(), true, MARKUP, MARKUP))),
                Optional.of(new WorkloadDetail.Exit(MARKUP, 1, at, List.of(MARKUP), "")));
    }

    @Override
    public String switchover(Name workload, Optional<String> successor) {
        orders.add("SWITCHOVER " + workload + " to " + successor.orElse("any"));
        return workload + " switches over";
    }

    @Override
    public Log log(Name workload, LogPart part) {
        String pod = part.pod().orElse(workload.name() + "-pod");
        String text = part.previous() ? "last words of " + part.container().orElse(pod) + "\n" : liveLog;
        return new Log(pod, 1, new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
                !workload.name().equals("id-generator") ? "" : part.pod().isEmpty() ? "holder" : "standby");
    }
}
