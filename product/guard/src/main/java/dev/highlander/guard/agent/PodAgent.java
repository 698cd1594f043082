package dev.highlander.guard.agent;

import static dev.highlander.guard.agent.AgentParts.required;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.internal.Drill;
import dev.highlander.guard.internal.GateEvents;
import dev.highlander.guard.internal.api.AgentTokens;
import dev.highlander.guard.internal.api.InClusterApi;
import dev.highlander.guard.internal.api.WatchCache;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.internal.probe.ProbeServer;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.guard.lease.Json;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/**
 * The program {@code highlander-guard} in a pod: {@code install} copies the gate's tools, and {@code agent} is the sidecar. With {@code --local} before either, the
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

    private final OwnProcess process;
    private final AgentStartup startup;
    private final Duration duration;
    private final boolean belongsToJob;
    private final String apiHost;
    private final int apiPort;
    private final InClusterApi api;
    private final WatchCache cache;
    private final RemoteLeaseObject object;
    private final AgentParts parts;
    private final ProbeServer probes;
    private final Drill drill;
    private final Semaphore changed = new Semaphore(0);
    private final Semaphore gatesChanged = new Semaphore(0);
    private final Semaphore roleChanged = new Semaphore(0);
    private final Semaphore offersChanged = new Semaphore(0);
    private final CountDownLatch finished = new CountDownLatch(1);
    private volatile boolean holder;
    private volatile boolean terminating;
    private volatile String kubernetesVersion = "";
    private String waitsFor = "?";
    private Optional<GateStatus.State> claimState = Optional.empty();

    PodAgent(Map<String, String> environment, Optional<LeaseStore> shared, OwnProcess process, TimeSource time,
            InstantSource clock) throws IOException {
        PodFiles files = PodFiles.OWN;
        this.process = process;
        this.startup = new AgentStartup(files);
        this.duration = leaseDuration(environment);
        String name = required(environment, Variable.POD_NAME.name());
        String namespace = required(environment, Variable.POD_NAMESPACE.name());
        String leaseName = required(environment, Variable.GUARD_LEASE.name());
        this.apiHost = required(environment, "KUBERNETES_SERVICE_HOST");
        this.apiPort = Integer.parseInt(required(environment, "KUBERNETES_SERVICE_PORT"));
        this.api = new InClusterApi(apiHost, Integer.toString(apiPort), files.authorities(),
                new AgentTokens(files.credentials().resolve("token"), files.podCredentials().resolve("token"),
                        namespace, leaseName.replaceFirst("\\.$", ""), time),
                duration, time);
        this.object = new RemoteLeaseObject(api.within(this::requestTimeout, this::whileWaiting), namespace,
                PodLayout.leaseName(leaseName, name));
        KubernetesApi background = api
                .within(() -> Collections.max(List.of(duration.multipliedBy(2).dividedBy(3), SHORTEST_TIMEOUT)));
        this.cache = new WatchCache(background, api::watch, watch -> process.start("watch", watch),
                roleChanged::release, time, this::log);
        this.belongsToJob = !environment.getOrDefault(Variable.GUARD_JOB.name(), "").isEmpty();
        this.parts = new AgentParts(environment,
                new AgentParts.ApiServer(cache, api.within(this::requestTimeout), api.within(() -> QUICK), background,
                        object,
                        new RemoteLeaseObject(this::sendCached, namespace, PodLayout.leaseName(leaseName, name)),
                        other -> new RemoteLeaseObject(background, namespace, other)),
                new ContainerHost(environment.getOrDefault(Variable.POD_IP.name(), ""), files, time, this::log), shared,
                this,
                time, clock, this::log);
        this.drill = new Drill(parts.gates::current, duration, time, this::log);
        this.probes = new ProbeServer(files.grantVolume().resolve("probes"), () -> kubernetesVersion, time);
    }

    /** Runs the agent of a pod that must also hold a lease in a store that clusters share. The store stays the caller's. */
    public static void runWith(LeaseStore shared, Map<String, String> environment, TimeSource time, InstantSource clock)
            throws IOException, InterruptedException {
        OwnProcess.run(environment, Optional.of(shared), time, clock);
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
            OwnProcess.run(System.getenv(), Optional.empty(), new SystemTime("timer"), InstantSource.system());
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
        parts.role.acquired(epoch);
        roleChanged.release();
    }

    @Override
    public void denied(GuardLease.Result.Denied denial) {
        if (denial.completed() && belongsToJob) {
            skipProgram(denial.holder());
            return;
        }
        if (parts.isAnotherPod(denial.holder())) {
            parts.gates.heldByAnotherPod();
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
        parts.role.ended();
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

    static Duration leaseDuration(Map<String, String> environment) throws IOException {
        return Duration.ofMillis(Long.parseLong(required(environment, Variable.GUARD_LEASE_MILLIS.name())));
    }

    private void whileWaiting() throws IOException {
        parts.agent.whileWaiting();
    }

    private Duration requestTimeout() {
        boolean waits = !holder && parts.gates.current().filter(claim -> claim.epoch() == 0).isPresent();
        return Collections.max(List.of(parts.agent.requestTimeout(), waits ? SHORTEST_TIMEOUT : Duration.ZERO));
    }

    private KubernetesApi.Response sendCached(String method, String path, String body) throws IOException {
        return cache.send(method, method.equals("GET") ? path + WatchCache.CACHED : path, body);
    }

    private void skipProgram(String completedBy) {
        try {
            log("the Job's work has been done; no program is started completedBy=" + completedBy);
            parts.gates.skipAll();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** On a thread of its own, so that a container restarts at once while the agent's waits for the API server. */
    private void keepGates() throws IOException {
        boolean restarting = parts.keepGates();
        // A gate that is killed sends no event.
        Optional<GateStatus.State> state = parts.gates.current().map(GateStatus::state);
        if (restarting || !state.equals(claimState)) {
            claimState = state;
            changed.release();
        }
    }

    private void startThreads() {
        for (GuardedContainer container : parts.containers) {
            repeat("gate-events", "follow the gate", WATCH_RETRY,
                    () -> GateEvents.follow(container.files(PodFiles.OWN.mainGate()), () -> {
                        changed.release();
                        gatesChanged.release();
                    }));
        }
        new RepeatedTask("grant the gates", this::log, this::keepGates).start(process, "gates", gatesChanged,
                () -> parts.gates.isSteady() ? STEADY_GATES_POLL : GATES_POLL);
        repeat("probes", "serve probes", WATCH_RETRY, probes::serve);
        repeat("lease-watch", "watch the lease", WATCH_RETRY, this::watchLease);
        new RepeatedTask("choose witnesses, or offer to be one", this::log, parts.witnesses::maintain).start(process,
                "witnesses", offersChanged, duration.dividedBy(6));
        // The label comes first, as clients wait for it.
        new RepeatedTask("read or label the pod", this::log, parts::labelPod, this::keepPod,
                api::refreshToken, process::upkeep).start(process, "own-pod", roleChanged, duration.dividedBy(3));
        process.start("startup", () -> startup.await(apiHost, apiPort, this::log));
    }

    /** After {@link #terminate} it goes on until every program has stopped, however long that takes. */
    void run() throws InterruptedException {
        try {
            startThreads();
            while (true) {
                // A process's pod ends with its program. A release at that SIGTERM would spare the drill the lease's expiry.
                boolean drilling = drill.pausesAgent();
                boolean last = terminating && !drilling;
                Duration pause = drilling ? Drill.POLL : parts.agent.step();
                if (parts.role.hasProgressed()) {
                    roleChanged.release();
                }
                if (parts.witnesses.needsMaintenance()) {
                    offersChanged.release();
                }
                if (last && (parts.agent.idle() || !holder)) {
                    return;
                }
                // On a saturated node, each idle turn uses CPU that the next renewal needs.
                Duration quiet = !last && parts.role.isSettled() ? parts.agent.quietTime() : Duration.ZERO;
                RepeatedTask.sleep(changed, Collections.max(List.of(pause, quiet)));
            }
        } finally {
            finished.countDown();
        }
    }

    private void watchLease() throws IOException {
        cache.follow(object.path(), event -> {
            parts.witnesses.announce(event);
            drill.announce(event);
            object.announce(event);
            changed.release();
        });
    }

    private void keepPod() throws IOException {
        parts.keepPod();
        startup.reached();
        if (kubernetesVersion.isEmpty()) {
            // For the User-Agent of probes.
            Map<String, String> version = Json.flatten(api.send("GET", "/version", "").succeeded());
            kubernetesVersion = version.get("/major") + "." + version.get("/minor");
        }
    }

    /** What SIGTERM does. */
    void terminate() {
        parts.gates.terminate();
        terminating = true;
        changed.release();
    }

    void terminateAndWait() {
        terminate();
        try {
            finished.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void repeat(String thread, String what, Duration period, RepeatedTask.Step step) {
        new RepeatedTask(what, this::log, step).start(process, thread, new Semaphore(0), period);
    }

    private void log(String line) {
        process.log(line);
    }
}
