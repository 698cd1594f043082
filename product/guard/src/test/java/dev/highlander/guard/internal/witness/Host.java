package dev.highlander.guard.internal.witness;

import dev.highlander.guard.internal.witness.World.Mistake;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** A process of the {@link World}, with its clock, its witness, and its ways to the others. While a request travels, everything else goes on. */
abstract class Host implements Network {
    final World world;
    final String name;
    final TimeSource time;
    String node;
    String bootId;
    boolean noApi;
    /** Hosts reach each other if this is the same. */
    String side = "";
    /** It cannot reach these, whatever their side. */
    final Set<Host> unreachable = new HashSet<>();
    boolean frozen;
    /** Requests are delayed and lost at random. */
    boolean slow;
    /** Runs once, between the next request that witnesses grant and their responses. */
    Optional<Runnable> inFlight = Optional.empty();
    Optional<Promises> promises = Optional.empty();
    /** The list in the last write that this host knows to have happened. */
    List<Witness> confirmed = List.of();
    /** The list in the last write that it has sent. */
    List<Witness> proposed = List.of();
    final Set<Request.Kind> asked = EnumSet.noneOf(Request.Kind.class);
    /** The proof in the last release that it has announced. */
    Optional<String> revealed = Optional.empty();
    int requests;
    private boolean busy;
    private boolean wasCleared;
    private final Set<Witness> everCleared = new HashSet<>();
    private long backdated;
    private Optional<LeaseRecord> watched = Optional.empty();

    Host(World world, String name, double rate) {
        this.world = world;
        this.name = name;
        this.node = name;
        this.bootId = world.unique();
        this.time = new TimeSource() {
            @Override
            public long nanos() {
                return (long) (world.millis() * rate * 1_000_000) - backdated;
            }

            @Override
            public Cancellable after(Duration delay, Runnable action) {
                throw new UnsupportedOperationException();
            }
        };
    }

    /** Forgets everything that is kept in the process. */
    abstract void start() throws IOException;

    abstract void step() throws IOException;

    boolean isWitness() {
        return true;
    }

    /** The id with which it offers itself. */
    String newId() {
        return world.mistake == Mistake.CONTROLLER_COUNTS_AS_NEIGHBOR
                ? Witness.agentId(world.unique())
                : Witness.controllerId(world.unique());
    }

    final void restart() {
        backdated = world.mistake == Mistake.RESTARTED_WITNESS_CLEARS_AT_ONCE ? World.LEASE.toNanos() : 0;
        promises = Optional.of(new Promises(new Witness(name, name, newId(), name, 1, node, ""), time))
                .filter(_ -> isWitness());
        backdated = 0;
        watched = Optional.empty();
        try {
            start();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    final void tick() {
        if (frozen) {
            return;
        }
        if (reachesApi() && !watched.equals(world.lease.record)) {
            watched = world.lease.record;
            promises.ifPresent(witness -> witness.observe(World.NAME, watched));
        }
        if (!busy) {
            busy = true;
            try {
                step();
            } catch (IOException _) {
                failed();
            }
            busy = false;
        }
    }

    void failed() {}

    void heal() {
        noApi = false;
        side = "";
        unreachable.clear();
        frozen = false;
        slow = false;
    }

    final boolean reachesApi() {
        return !noApi && !world.apiDown;
    }

    @Override
    public final Map<Witness, Boolean> ask(List<Witness> witnesses, Question question, Duration timeout) {
        asked.add(question.kind());
        revealed = question.proof().or(() -> revealed);
        Map<Witness, Boolean> responses = new HashMap<>();
        for (Witness witness : witnesses) {
            delay();
            world.hosts.stream().filter(host -> host.name.equals(witness.host()) && reaches(host)).findFirst()
                    .flatMap(host -> host.promises)
                    .filter(other -> other.key(question.kind(), World.NAME).equals(Optional.of(question.key())))
                    .flatMap(other -> other.respond(planted(question.to(witness), other))).filter(_ -> !isLost())
                    .ifPresent(granted -> responses.put(witness, granted));
        }
        if (world.mistake == Mistake.EVIDENCE_OVERRULES_A_WITNESS && question.kind() == Request.Kind.CLEAR) {
            responses.values().removeIf(granted -> !granted);
        }
        if (Set.of(Request.Kind.VOUCH, Request.Kind.CLEAR).contains(question.kind()) && responses.containsValue(true)) {
            Optional<Runnable> once = inFlight;
            inFlight = Optional.empty();
            once.ifPresent(Runnable::run);
        }
        delay();
        witnesses.stream().filter(witness -> isTakenForGranted(witness, question.kind(), responses)).toList()
                .forEach(witness -> responses.put(witness, true));
        if (question.kind() == Request.Kind.CLEAR) {
            everCleared.addAll(Network.agreeing(responses));
        }
        wasCleared |= question.kind() == Request.Kind.CLEAR && responses.containsValue(true);
        return responses;
    }

    final Marker marker() {
        return new Marker(remote(world.mistake == Mistake.DELETED_IS_LIKE_NEW ? world.new Stored() : world.marker));
    }

    final LeaseObject remote(World.Stored object) {
        return new LeaseObject() {
            @Override
            public Optional<LeaseRecord> read() throws IOException {
                return request(() -> object.record);
            }

            @Override
            public Optional<LeaseRecord> write(LeaseRecord next) throws IOException {
                return request(() -> object.write(next));
            }
        };
    }

    final <T> T request(Supplier<T> effect) throws IOException {
        requests++;
        travel();
        T result = effect.get();
        travel();
        return result;
    }

    /** Lets time pass while a request to the API server is pending. */
    void awaitResponse(Duration span) throws IOException {
        world.pass(span);
    }

    void travel() throws IOException {
        awaitResponse(nextDelay());
        if (!reachesApi() || isLost()) {
            throw new IOException("no response");
        }
    }

    private boolean reaches(Host other) {
        return other.side.equals(side) && !other.frozen && !unreachable.contains(other);
    }

    private boolean isLost() {
        return slow && world.random.nextInt(8) == 0;
    }

    private void delay() {
        world.pass(nextDelay());
    }

    private Duration nextDelay() {
        return Duration.ofMillis(slow && world.random.nextInt(8) == 0 ? world.random.nextInt(8000) : 0);
    }

    private Request planted(Request request, Promises witness) {
        boolean vouch = request.kind() == Request.Kind.VOUCH;
        return new Request(request.kind(), request.lease(), request.key(), request.place(),
                vouch && world.mistake == Mistake.RESTARTED_WITNESS_VOUCHES ? witness.self().id() : request.id(),
                vouch && noApi && world.mistake == Mistake.WITNESS_FORGETS_A_CLEARANCE
                        ? Long.MAX_VALUE
                        : request.version(),
                request.sentAt(), request.epoch(), request.proof());
    }

    private boolean isTakenForGranted(Witness witness, Request.Kind kind, Map<Witness, Boolean> responses) {
        return switch (kind) {
            case PING, RELEASE -> false;
            case CHECK -> world.mistake == Mistake.NO_VETO_FOR_THE_OWN_LEASE
                    || world.mistake == Mistake.NO_VETO_FOR_A_FREE_LEASE;
            case CLEAR -> (world.mistake == Mistake.CLEARANCE_OUTLIVES_A_RENEWAL && wasCleared)
                    || (world.mistake == Mistake.ONE_CLEARANCE_OF_THREE && responses.containsValue(true))
                    || (world.mistake == Mistake.CLEARANCES_OF_TWO_VERSIONS_ADD_UP && everCleared.contains(witness));
            case VOUCH -> world.mistake == Mistake.FORGED_RESPONSE_COUNTS
                    || (world.mistake == Mistake.ONE_WITNESS_IS_ENOUGH && responses.containsValue(true))
                    || (world.mistake == Mistake.OLD_LIST_UNTIL_CONFIRMED && !confirmed.contains(witness))
                    || (world.mistake == Mistake.OLD_QUORUM_IS_DROPPED && !proposed.contains(witness))
                    || (world.mistake == Mistake.MAJORITY_OF_BOTH_LISTS_TOGETHER
                            && 2 * Network.agreeing(responses).size() > Witness.union(confirmed, proposed).size());
        };
    }
}
