package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodLayout.Variable;
import dev.highlander.guard.agent.TakeOverPolicy.Probes;
import dev.highlander.guard.agent.TakeOverPolicy.Request;
import dev.highlander.guard.agent.TakeOverPolicy.Situation;
import dev.highlander.guard.agent.TakeOverPolicy.Start;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** In a pod without the lease: reads the holder's pod, tells the policies about it, and asks for the hand-over that they decide on. Not thread-safe. */
final class HolderObserver {
    private final OwnPod pod;
    private final LeaseObject lease;
    private final TakeOverPolicy policy;
    private final StandbyPolicy standby;
    private final InboundCheck inbound;
    private final TimeSource time;
    private final Consumer<String> log;
    /** The last holder that is known to have this pod's template. */
    private String equalHolder = "";
    private String fallback = "";
    /** The holder's last write, and when this pod first saw it. */
    private Instant written = Instant.EPOCH;
    private long writtenAt;

    /** Which of the pod's gates waits for the lease. */
    enum Waiting {
        NONE,
        /** It does not matter, because the pod must not start the program. */
        OUTDATED,
        /** That of an init container or a sidecar, or any in a Job's pod. Such a pod only replaces a holder that has been evicted. */
        AS_REPLACEMENT,
        /** That of the main container. */
        AS_STANDBY
    }

    HolderObserver(OwnPod pod, LeaseObject lease, TakeOverPolicy policy, StandbyPolicy standby, InboundCheck inbound,
            TimeSource time, Consumer<String> log) {
        this.pod = pod;
        this.lease = lease;
        this.policy = policy;
        this.standby = standby;
        this.inbound = inbound;
        this.time = time;
        this.log = log;
    }

    /** Does what is due; {@code edited} is whether the primary's template differs from that of its standby object. */
    void follow(PodView own, LeaseRecord record, Waiting waiting, boolean edited) throws IOException {
        if (!record.time(Field.RENEWED).equals(written)) {
            written = record.time(Field.RENEWED);
            writtenAt = time.nanos();
        }
        String name = record.get(Field.HOLDER);
        PodView holder = name.isEmpty() || name.equals(own.name()) ? null : pod.peer(name).orElse(null);
        boolean paused = PausePolicy.isPaused(record);
        boolean available = !own.isDeleted() && !own.isOnSilentNode();
        if (holder == null || holder.isDeleted()) {
            if (policy.isCanary() && pod.peer(fallback).filter(old -> !old.isDeleted()).isEmpty()) {
                policy.noFallback();
            }
            if (holder != null && holder.isEvictedByTaint()) {
                ask(own, record, policy.observeEviction(
                        new Situation(paused,
                                available && waiting != Waiting.NONE && waiting != Waiting.OUTDATED
                                        && standby.mayStart())));
            }
            return;
        }
        if (waiting == Waiting.AS_REPLACEMENT) {
            return;
        }
        TakeOverPolicy.Holder facts = facts(own, holder, record, edited);
        fallback = facts.outdated() ? name : fallback;
        standby.observeHolder(!facts.sameRevision() && facts.serves());
        Situation situation = new Situation(paused,
                available && waiting == Waiting.AS_STANDBY && standby.mayStart());
        Request request = policy.observe(facts, situation);
        ask(own, record, request);
        if (request == Request.NONE && situation.allowsRequest()) {
            Optional<String> report = inbound.report(own, holder, record.epoch());
            if (report.isPresent()) {
                log.accept("cannot connect to the holder's readiness port holder=" + name);
                pod.annotate(name, InboundCheck.ANNOTATION, report.get());
            }
        }
    }

    private void ask(PodView own, LeaseRecord record, Request request) throws IOException {
        if (request == Request.NONE) {
            return;
        }
        if (own.has(Variable.GUARD_LABELS_HOLDER)) {
            pod.tryLabel(); // a pod that could not get the traffic leaves the program where it is
        }
        if (new HandOverRequest(record, request == Request.CANARY ? own.name() : LeaseRecord.ANYBODY).writeTo(lease)) {
            policy.asked(request);
            log.accept("asked the holder to hand over holder=" + record.get(Field.HOLDER) + " reason=\""
                    + request.reason() + "\"");
        }
    }

    private TakeOverPolicy.Holder facts(PodView own, PodView holder, LeaseRecord record, boolean edited) {
        boolean otherObject = own.isInStandbyObject() != holder.isInStandbyObject();
        // Only the primary gets an edit or a restart by kubectl, and its pod then takes over from a standby that runs the program.
        boolean changed = otherObject && ((edited && !holder.name().equals(equalHolder))
                || own.restartRequested().isAfter(record.time(Field.ACQUIRED)));
        boolean sameRevision = own.hasSameRevision(holder) && !changed;
        equalHolder = sameRevision ? holder.name() : equalHolder;
        // An older holder's gate would stop it without its hooks. It is left to the rollout, if that can go on without a hand-over.
        boolean handsOver = own.has(Variable.GUARD_HAND_OVER_MILLIS)
                && (holder.has(Variable.GUARD_HAND_OVER_MILLIS) || !own.has(Variable.GUARD_LABELS_HOLDER));
        // Without a readiness probe of its own, a holder is unready only because of a sidecar or its node.
        boolean serves = holder.isServing() || (sameRevision && !holder.has(Variable.GUARD_START_MILLIS));
        // A label does not show that it has served: the kubelet may need several probes more to call the pod ready.
        Instant changedAt = holder.readinessChanged();
        boolean hasServed = changedAt.isAfter(record.time(Field.ACQUIRED)) && changedAt.isAfter(holder.mainStarted())
                && (!holder.has(Variable.GUARD_LABELS_HOLDER)
                        || (holder.isLabelled() && own.created().isAfter(changedAt)));
        boolean newer = !own.isInStandbyObject() && (changed || !own.created().isBefore(holder.created()));
        // The Lease may be a minute old.
        Instant now = Collections.max(List.of(written, own.created())).plus(time.since(writtenAt));
        return new TakeOverPolicy.Holder(new Start(record.epoch(), holder.mainRestarts()), serves, hasServed,
                sameRevision, handsOver && !sameRevision && newer,
                new Probes(holder.duration(Variable.GUARD_START_MILLIS), holder.hasStartupProbeAsReadiness()),
                Duration.between(record.time(Field.ACQUIRED), now));
    }
}
