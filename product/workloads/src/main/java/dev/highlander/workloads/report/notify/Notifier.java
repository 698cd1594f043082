package dev.highlander.workloads.report.notify;

import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.config.NotificationConfig;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.Authority;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a tenant's notifications during one term. It only reads what the reconcilers have stored, so none of them waits for it. One thread at a time.
 *
 * <ol>
 * <li>Compare each workload with its mark, and add what is new to the outboxes of its receivers.
 * <li>Store marks and outboxes in one write.
 * <li>Send what is due, each request on a thread of its own. A notice stays in its outbox until the response.
 * </ol>
 *
 * <p>After a crash, the next leader therefore either derives a notice again or finds it in an outbox. For the same reason it is safe to send when the write fails.
 */
public final class Notifier {
    private static final Logger log = LoggerFactory.getLogger(Notifier.class);
    private static final long SCAN_SECONDS = 5;
    /** After this much of a scan, notices go without output rather than wait for more nodes. */
    private static final long LOG_SECONDS = 3;
    private static final int MAX_MISROUTED = 10;
    /** Before a workload's name, the mark of its kept suspension. */
    private static final String STILL_SUSPENDED = NoticeType.StillSuspended + ":";

    private final WorkloadObserver observer;
    private final StateStore store;
    private final Authority authority;
    private final ApiWriter api;
    private final InstantSource clock;
    private final Map<String, WorkloadMark> marks = new TreeMap<>();
    private final Dispatcher dispatcher = new Dispatcher();
    private final List<String> misrouted = new ArrayList<>();
    private Map<String, String> unmatched = Map.of();
    private final Map<String, String> ambiguous = new TreeMap<>();
    /** What this term has stored. Its first write is never skipped, because that may move the record. */
    private Optional<NotificationState> stored = Optional.empty();
    private long enabledAt;
    private long scanned;
    private long saveNotBefore;

    /** The outboxes by receiver, and whether the last write of the state has failed. */
    public record Status(Map<String, Outbox> outboxes, boolean unsaved) {
        public static final Status STANDBY = new Status(Map.of(), false);
    }

    public Notifier(WorkloadObserver observer, StateStore store, Authority authority, ApiWriter api,
            InstantSource clock) {
        this.observer = observer;
        this.store = store;
        this.authority = authority;
        this.api = api;
        this.clock = clock;
    }

    /**
     * Takes the three steps once. Waits for the API server, but for no receiver.
     *
     * @param problems the server's present problems, with their causes
     */
    public Status tick(Sender sender, Map<ServerProblem, String> problems) {
        List<Receiver> receivers = sender.settings().receivers();
        long now = clock.instant().getEpochSecond();
        if (enabledAt == 0) {
            load(now);
        }
        if (Math.abs(now - scanned) >= SCAN_SECONDS) {
            scan(sender.settings(), now);
            scanServer(problems, receivers, now);
            scanned = now;
        }
        dispatcher.advance(receivers, now);
        try {
            save(now);
            dispatcher.send(sender, receivers, this::start, now);
        } catch (OwnershipLostException e) {
            log.debug("notifications withheld error=\"{}\"", e.getMessage());
        }
        return new Status(dispatcher.outboxes(), saveNotBefore > 0);
    }

    private void load(long now) {
        Optional<NotificationState> found = store.load();
        found.ifPresent(state -> {
            marks.putAll(state.marks());
            dispatcher.restore(state.outboxes());
        });
        enabledAt = found.map(NotificationState::enabledAt).orElse(now);
    }

    private void scan(NotificationConfig settings, long now) {
        Set<WorkloadKey> keys = observer.keys();
        List<String> ofReceivers = settings.receivers().stream().map(Notifier::markName).toList();
        Predicate<String> deleted = observer.deleted(keys);
        marks.keySet().removeIf(name -> deleted.test(name.replace(STILL_SUSPENDED, ""))
                && !ServerProblem.isMarkName(name) && !ofReceivers.contains(name));
        misrouted.clear();
        Set<WorkloadKey> named = new HashSet<>(keys);
        keys.forEach(key -> named.add(observer.entryOf(key)));
        unmatched = Routing.unmatched(settings.receivers(), named);
        AmbiguousNames names = new AmbiguousNames(named);
        scanReceivers(settings.receivers(), names, now);
        for (WorkloadKey key : keys) {
            tryScan(key, names.contains(key.name()) || names.contains(observer.entryOf(key).name()), settings, now);
        }
        for (WorkloadKey job : observer.removedJobs(keys)) {
            tryScan(job, keys.stream().anyMatch(key -> key.name().equals(job.name())), settings, now);
        }
    }

    private void tryScan(WorkloadKey key, boolean isAmbiguous, NotificationConfig settings, long now) {
        try {
            scan(key, isAmbiguous, settings, now);
        } catch (RuntimeException e) {
            log.warn("cannot check for notifications workload=\"{}\" error=\"{}\"", key, ApiErrors.message(e));
        }
    }

    private void scan(WorkloadKey key, boolean isAmbiguous, NotificationConfig settings, long now) {
        String name = WorkloadObserver.name(key);
        Routing routing = Routing.of(settings.receivers(), observer.annotation(key)).asCopyOf(observer.entryOf(key));
        if (routing.namesUnknownReceiver() && misrouted.size() < MAX_MISROUTED) {
            misrouted.add(name);
        }
        List<Receiver> receivers = new ArrayList<>(routing.receivers(key));
        List<Receiver> restricted = receivers.stream()
                .filter(receiver -> isAmbiguous && routing.isByBareName(receiver, key)).toList();
        receivers.removeAll(restricted);
        WorkloadMark mark = marks.getOrDefault(name, WorkloadMark.NONE);
        Observation seen = observer.observe(key, mark, () -> receivers.stream().anyMatch(Receiver::includeOutput)
                && clock.instant().getEpochSecond() - now < LOG_SECONDS, Instant.ofEpochSecond(now));
        NoticeRules.Result result = NoticeRules.apply(mark, seen, settings.unhealthyAfter(), enabledAt, now);
        enqueue(name, result, receivers, now);
        dispatcher.enqueue(AmbiguousNames.restrict(result), restricted, now);
        scanSuspension(key, routing.receivers(key), now);
    }

    private void scanSuspension(WorkloadKey key, List<Receiver> receivers, long now) {
        String name = STILL_SUSPENDED + WorkloadObserver.name(key);
        Notice kept = observer.keptSuspension(key);
        if (kept == null) {
            marks.remove(name);
            return;
        }
        WorkloadMark mark = WorkloadMark.ofEventAt(kept.time());
        if (!mark.equals(marks.get(name))) {
            enqueue(name, new NoticeRules.Result(mark, List.of(kept), List.of()), receivers, now);
        }
    }

    /** Reports an ambiguous name to the receiver that lists it, and to the default receivers. */
    private void scanReceivers(List<Receiver> receivers, AmbiguousNames names, long now) {
        ambiguous.clear();
        for (Receiver receiver : receivers) {
            String cause = names.problemOf(receiver);
            if (cause != null) {
                ambiguous.put(receiver.name(), cause);
                cause += "; " + NotificationState.AMBIGUITY_REMEDY;
            }
            WorkloadMark mark = marks.getOrDefault(markName(receiver), WorkloadMark.NONE);
            enqueue(markName(receiver), NoticeRules.apply(mark, ServerProblem.AMBIGUOUS_NAME, cause, now),
                    Stream.concat(Routing.defaults(receivers).stream(), Stream.of(receiver)).distinct().toList(), now);
        }
    }

    private static String markName(Receiver receiver) {
        return ServerProblem.AMBIGUOUS_NAME.markName() + ":" + receiver.name();
    }

    private void scanServer(Map<ServerProblem, String> problems, List<Receiver> receivers, long now) {
        List<Receiver> defaults = Routing.defaults(receivers);
        for (ServerProblem problem : ServerProblem.values()) {
            WorkloadMark mark = marks.getOrDefault(problem.markName(), WorkloadMark.NONE);
            enqueue(problem.markName(), NoticeRules.apply(mark, problem, problems.get(problem), now), defaults, now);
        }
    }

    private void enqueue(String name, NoticeRules.Result result, List<Receiver> receivers, long now) {
        marks.put(name, result.mark());
        marks.remove(name, WorkloadMark.NONE);
        dispatcher.enqueue(result, receivers, now);
    }

    private void save(long now) {
        NotificationState state = new NotificationState(enabledAt, new TreeMap<>(marks), dispatcher.outboxes(),
                List.copyOf(misrouted), unmatched, new TreeMap<>(ambiguous));
        if (now < saveNotBefore || (saveNotBefore == 0 && stored.equals(Optional.of(state)))) {
            return;
        }
        try {
            store.save(api, state);
            stored = Optional.of(state);
            saveNotBefore = 0;
        } catch (KubernetesClientException e) {
            if (saveNotBefore == 0) {
                log.warn("cannot store the state of notifications, so the next leader may repeat some error=\"{}\"",
                        ApiErrors.message(e));
            }
            saveNotBefore = now + SCAN_SECONDS;
        }
    }

    /** Only the start needs the ownership: a handover must not wait for the response. */
    private void start(Runnable request) {
        var _ = authority.within(Duration.ofMillis(1), () -> Thread.ofVirtual().name("notify").start(request));
    }
}
