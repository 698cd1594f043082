package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.internal.Drill;
import dev.highlander.guard.internal.GateEvents;
import dev.highlander.guard.internal.StandbyScaler;
import dev.highlander.guard.internal.api.AgentTokens;
import dev.highlander.guard.internal.api.InClusterApi;
import dev.highlander.guard.internal.api.WatchCache;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.internal.pod.PodGates;
import dev.highlander.guard.internal.pod.PodGates.Completion;
import dev.highlander.guard.internal.probe.ProbeServer;
import dev.highlander.guard.lease.CrossClusterLease;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesGuardLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.guard.lease.StoreGuardLease;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/**
 * The program {@code highlander-guard} in a pod: {@code install} copies the gate's tools, {@code agent} is the sidecar. With {@code --local} before either, the
 * pod's containers are processes of this machine.
 */
public final class PodAgent implements Agent.Listener {

    private static final Duration WATCH_RETRY = Duration.ofSeconds(1);
    private static final Duration GATES_POLL = Duration.ofMillis(250);
    /** Gates announce every change but their own death. */
    private static final Duration STEADY_GATES_POLL = Duration.ofSeconds(1);
    /** For a request on which no running program depends, however short the lease is. A first TLS handshake on a busy node takes seconds. */
    private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(5);
    /** For a request on which the restart of a program waits. */
    private static final Duration QUICK = Duration.ofSeconds(1);

    private final TimeSource time;
    private final InstantSource clock;
    private final Duration duration;
    private final boolean belongsToJob;
    private final boolean labelsHolder;
    /** Whether a pod that the workload's spec provides for may wait for the lease. */
    private final boolean hasStandbys;
    private final String podName;
    private final String clusterName;
    private final String apiHost;
    private final int apiPort;
    private final InClusterApi api;
    private final WatchCache cache;
    private final RemoteLeaseObject object;
    private final KubernetesGuardLease lease;
    private final OwnPod pod;
    private final PodWitnesses witnesses;
    private final PodRole role;
    private final List<GuardedContainer> containers;
    private final PodGates gates;
    private final MainRestarts restarts;
    private final Agent agent;
    private final ProbeServer probes;
    private final Drill drill;
    private final StandbyScaler scaler;
    private final Semaphore changed = new Semaphore(0);
    private final Semaphore gatesChanged = new Semaphore(0);
    private final Semaphore roleChanged = new Semaphore(0);
    private final Semaphore offersChanged = new Semaphore(0);
    private final CountDownLatch finished = new CountDownLatch(1);
    private volatile boolean holder;
    private volatile boolean terminating;
    private volatile String kubernetesVersion = "";
    private String waitsFor = "?";
    private boolean warmedUp;
    private Optional<GateStatus.State> claimState = Optional.empty();

    private PodAgent(Map<String, String> environment, Optional<LeaseStore> shared, TimeSource time, InstantSource clock)
            throws IOException {
        this.time = time;
        this.clock = clock;
        this.duration = Duration.ofMillis(Long.parseLong(required(environment, Variable.GUARD_LEASE_MILLIS.name())));
        String name = required(environment, Variable.POD_NAME.name());
        String namespace = required(environment, Variable.POD_NAMESPACE.name());
        String uid = required(environment, Variable.POD_UID.name());
        String leaseName = required(environment, Variable.GUARD_LEASE.name());
        this.apiHost = required(environment, "KUBERNETES_SERVICE_HOST");
        this.apiPort = Integer.parseInt(required(environment, "KUBERNETES_SERVICE_PORT"));
        this.podName = name;
        this.clusterName = environment.getOrDefault(Variable.GUARD_CLUSTER.name(), "");
        Path authority = PodLayout.POD_CREDENTIALS.resolve("ca.crt");
        this.api = new InClusterApi(apiHost, Integer.toString(apiPort),
                Files.exists(authority) ? authority : PodLayout.CREDENTIALS.resolve("ca.crt"),
                new AgentTokens(PodLayout.CREDENTIALS.resolve("token"), PodLayout.POD_CREDENTIALS.resolve("token"),
                        namespace, leaseName.replaceFirst("\\.$", ""), time),
                duration, time);
        this.object = new RemoteLeaseObject(api.within(this::requestTimeout), namespace,
                PodLayout.leaseName(leaseName, name));
        KubernetesApi background = api
                .within(() -> Collections.max(List.of(duration.multipliedBy(2).dividedBy(3), SHORTEST_TIMEOUT)));
        this.cache = new WatchCache(background, api::watch, Thread.ofPlatform().daemon().name("watch")::start,
                roleChanged::release, time, this::log);
        this.pod = new OwnPod(cache, api.within(this::requestTimeout), namespace, name, uid, time);
        this.role = new PodRole(environment, pod, new PodRole.Apis(cache, api.within(this::requestTimeout)),
                new RemoteLeaseObject(this::sendCached, namespace, PodLayout.leaseName(leaseName, name)),
                PodLayout.FILES,
                new ProbeFiles(PodLayout.GRANT_VOLUME, PodLayout.STATUS_VOLUME),
                new InboundCheck(InboundCheck::connect), time, this::log);
        String job = environment.getOrDefault(Variable.GUARD_JOB.name(), "");
        this.belongsToJob = !job.isEmpty();
        LeaseRecord.Candidate me = new LeaseRecord.Candidate(name, uid,
                required(environment, Variable.NODE_NAME.name()), duration);
        String work = environment.getOrDefault(Variable.GUARD_WORK.name(), job);
        this.witnesses = new PodWitnesses(environment, namespace, PodLayout.leaseName(leaseName, name), me, work,
                background, time,
                this::log);
        this.lease = new KubernetesGuardLease(object, me, work, this::isEligible, witnesses.protocol(), time,
                clock);
        GuardLease all = shared.isEmpty()
                ? lease
                : new CrossClusterLease(lease, new StoreGuardLease(shared.get(),
                        PodLayout.sharedLease(required(environment, Variable.GUARD_TENANT.name()), namespace,
                                PodLayout.leaseName(leaseName, name)),
                        required(environment, Variable.GUARD_CLUSTER.name()) + "/" + name, duration, time, clock));
        PodGates.Settings settings = gateSettings(environment, duration);
        this.containers = settings.containers();
        this.labelsHolder = isSet(environment, Variable.GUARD_LABELS_HOLDER);
        this.hasStandbys = labelsHolder || isSet(environment, Variable.GUARD_STANDBYS)
                || (shared.isPresent() && settings.containers().size() == 1);
        this.gates = new PodGates(settings, container -> container.files(PodLayout.FILES),
                new MemoryFile(PodLayout.GRANT_VOLUME.resolve("claim")), () -> UUID.randomUUID().toString(),
                () -> shared.isPresent() || isAnotherPod(lease.previousHolder()), time);
        // The shared store gives an epoch only with a new claim.
        this.restarts = new MainRestarts(gates, new RestartEvidence(),
                shared.isPresent() ? _ -> {} : lease::requestEpochAbove, time, this::log);
        this.agent = new Agent(gates,
                new PodLease(all, pod, () -> role.stopByKubelet(lease.successor()), time), duration, Duration.ZERO,
                time, this);
        this.drill = new Drill(gates::current, duration, time, this::log);
        this.scaler = new StandbyScaler(api, namespace, environment);
        this.probes = new ProbeServer(PodLayout.GRANT_VOLUME.resolve("probes"), () -> kubernetesVersion, time);
    }

    /** Runs the agent of a pod that must also hold a lease in a store that clusters share. The store stays the caller's. */
    public static void runWith(LeaseStore shared, Map<String, String> environment, TimeSource time, InstantSource clock)
            throws IOException, InterruptedException {
        new PodAgent(environment, Optional.of(shared), time, clock).run();
    }

    /** Runs a subcommand. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> words = List.of(arguments);
        if (words.contains("install")) {
            PodLayout.TOOLS.install();
            if (words.contains("--local")) {
                PodLayout.TOOLS.installSubreaper();
            }
        } else if (words.contains("agent")) {
            if (System.getenv(Variable.GUARD_STORE.name()) != null) {
                throw new IOException(
                        "GUARD_STORE is set, but this agent cannot reach a shared store; use the controller's image as cluster.guardImage");
            }
            new PodAgent(System.getenv(), Optional.empty(), new SystemTime("timer"), InstantSource.system()).run();
        } else {
            System.err.println("usage: highlander-guard [--local] install|agent; it is meant to run in guarded pods");
            System.exit(2);
        }
    }

    @Override
    public void acquired(long epoch) {
        log("acquired the lease epoch=" + epoch);
        waitsFor = "?";
        holder = true;
        role.acquired(epoch);
        roleChanged.release();
    }

    @Override
    public void denied(GuardLease.Result.Denied denial) {
        if (denial.completed() && belongsToJob) {
            skipProgram(denial.holder());
            return;
        }
        if (isAnotherPod(denial.holder())) {
            gates.heldByAnotherPod();
        }
        if (!denial.holder().equals(waitsFor)) {
            waitsFor = denial.holder();
            log(waitsFor.isEmpty()
                    ? "waiting until no earlier holder can be running"
                    : "waiting for the lease holder=" + waitsFor);
        }
    }

    @Override
    public void ended(long epoch, String reason) {
        log("no longer holding the lease epoch=" + epoch + " reason=\"" + reason + "\"");
        holder = false;
        role.ended();
        roleChanged.release();
    }

    @Override
    public void failed(IOException failure) {
        log("cannot reach the lease; trying again error=\"" + failure.getMessage() + "\"");
    }

    @Override
    public void onWitnesses(boolean vouched) {
        log(vouched ? "the program runs on, because its witnesses vouch for the lease" : "the lease is renewed again");
    }

    @Override
    public void notVouched(IOException reason) {
        log("cannot keep the lease by its witnesses; trying again error=\"" + reason.getMessage() + "\"");
    }

    @Override
    public void starved(Duration silence) {
        log("the gate is not getting CPU, probably because the program uses up its limit; the lease is still renewed, and the watchdog enforces the deadline silentMillis="
                + silence.toMillis());
    }

    private Duration requestTimeout() {
        boolean waits = !holder && gates.current().filter(claim -> claim.epoch() == 0).isPresent();
        return Collections.max(List.of(agent.requestTimeout(), waits ? SHORTEST_TIMEOUT : Duration.ZERO));
    }

    private KubernetesApi.Response sendCached(String method, String path, String body) throws IOException {
        return cache.send(method, method.equals("GET") ? path + WatchCache.CACHED : path, body);
    }

    private static PodGates.Settings gateSettings(Map<String, String> environment, Duration lease) {
        Completion completion = !environment.getOrDefault(Variable.GUARD_WORK.name(), "").isEmpty()
                ? Completion.MAIN
                : environment.getOrDefault(Variable.GUARD_JOB.name(), "").isEmpty() ? Completion.NEVER : Completion.ALL;
        return new PodGates.Settings(GuardedContainer.parse(environment.getOrDefault(Variable.GUARD_GATES.name(), "")),
                lease, completion, isSet(environment, Variable.GUARD_RESTARTS_STANDBY));
    }

    private boolean isEligible() throws IOException {
        return role.isEligible(lease.lastRecord().orElseThrow(), lease.isFreeByPlan());
    }

    /** A shared store names a holder as {@code CLUSTER/POD}. */
    private boolean isAnotherPod(String holder) {
        return !holder.isEmpty() && !holder.equals(LeaseRecord.ANYBODY) && !holder.equals(podName)
                && !holder.equals(clusterName + "/" + podName);
    }

    private void skipProgram(String completedBy) {
        try {
            log("the Job's work has been done; no program is started completedBy=" + completedBy);
            gates.skipAll();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** On a thread of its own, so that a container restarts at once while the agent's waits for the API server. */
    private void keepGates() throws IOException {
        gates.refresh();
        role.reportReadiness();
        boolean restarting = restarts.step();
        // A gate that is killed sends no event.
        Optional<GateStatus.State> state = gates.current().map(GateStatus::state);
        if (restarting || !state.equals(claimState)) {
            claimState = state;
            changed.release();
        }
    }

    private void startThreads() {
        for (GuardedContainer container : containers) {
            repeat("gate-events", "follow the gate", WATCH_RETRY,
                    () -> GateEvents.follow(container.files(PodLayout.FILES), () -> {
                        changed.release();
                        gatesChanged.release();
                    }));
        }
        new RepeatedTask("grant the gates", this::log, this::keepGates).start("gates", gatesChanged,
                () -> gates.isSteady() ? STEADY_GATES_POLL : GATES_POLL);
        repeat("probes", "serve probes", WATCH_RETRY, probes::serve);
        repeat("lease-watch", "watch the lease", WATCH_RETRY, () -> cache.follow(object.path(), event -> {
            witnesses.announce(event);
            drill.announce(event);
            object.announce(event);
            changed.release();
        }));
        new RepeatedTask("choose witnesses, or offer to be one", this::log, witnesses::maintain).start("witnesses",
                offersChanged, duration.dividedBy(6));
        // The label comes first, as clients wait for it.
        new RepeatedTask("read or label the pod", this::log, () -> role.label(lease.previousHolder()), this::keepPod,
                api::refreshToken, new HeapTrimmer()::trim).start("own-pod", roleChanged, duration.dividedBy(3));
        Thread.ofPlatform().daemon().name("startup").start(() -> AgentStartup.await(apiHost, apiPort, this::log));
        if (scaler.isDue()) {
            repeat("standbys", "scale to the standbys", duration.dividedBy(3), scaler::scale);
        }
    }

    private void run() throws InterruptedException {
        startThreads();
        // After SIGTERM it goes on until every program has stopped, however long that takes.
        Runtime.getRuntime().addShutdownHook(new Thread(this::awaitEnd, "shutdown"));
        try {
            while (true) {
                boolean last = terminating;
                Duration pause = !last && drill.pausesAgent() ? Drill.POLL : agent.step();
                if (role.hasProgressed()) {
                    roleChanged.release();
                }
                if (witnesses.needsMaintenance()) {
                    offersChanged.release();
                }
                if (last && (agent.idle() || !holder)) {
                    return;
                }
                // On a saturated node, each idle turn uses CPU that the next renewal needs.
                Duration quiet = !last && role.isSettled() ? agent.quietTime() : Duration.ZERO;
                RepeatedTask.sleep(changed, Collections.max(List.of(pause, quiet)));
            }
        } finally {
            finished.countDown();
        }
    }

    private void keepPod() throws IOException {
        if (pod.abandoned(!lease.successor().isEmpty())) {
            agent.retire();
            throw new IOException("the pod was deleted; its program is stopped and not started again");
        }
        role.update(gates.current().filter(claim -> claim.state() == GateStatus.State.WAITING).isPresent(),
                witnesses.protocol().awaitsTolerance());
        AgentStartup.reached();
        if (!warmedUp) {
            warmedUp = true;
            WarmUp.run(duration, time, clock);
        }
        if (kubernetesVersion.isEmpty()) {
            // For the User-Agent of probes.
            Map<String, String> version = Json.flatten(api.send("GET", "/version", "").succeeded());
            kubernetesVersion = version.get("/major") + "." + version.get("/minor");
        }
    }

    private void awaitEnd() {
        gates.terminate();
        terminating = true;
        changed.release();
        try {
            finished.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void repeat(String thread, String what, Duration period, RepeatedTask.Step step) {
        new RepeatedTask(what, this::log, step).start(thread, new Semaphore(0), period);
    }

    private void log(String line) {
        System.err.println(clock.instant() + " " + line);
    }

    private static boolean isSet(Map<String, String> environment, Variable variable) {
        return Boolean.parseBoolean(environment.get(variable.name()));
    }

    private static String required(Map<String, String> environment, String name) throws IOException {
        String value = environment.get(name);
        if (value == null || value.isEmpty()) {
            throw new IOException(
                    "the variable " + name + " is not set; the agent runs only in a pod that Highlander has guarded");
        }
        return value;
    }

    private final class RestartEvidence implements MainRestarts.Evidence {
        @Override
        public Optional<LeaseRecord> lease() {
            return lease.lastRecord();
        }

        @Override
        public boolean othersWait() {
            return hasStandbys || role.isCanary();
        }

        @Override
        public boolean isDeleted() throws IOException {
            return pod.isDeleted(api.within(() -> QUICK));
        }

        @Override
        public void checkTraffic() throws IOException {
            if (labelsHolder) {
                pod.tryLabel(api.within(() -> QUICK));
            }
        }
    }
}
