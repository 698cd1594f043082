package dev.highlander.bench.election.faults;

/** The faults that the election suite injects, each with its expected outcome. */
public enum Fault {
    /** The owner is killed with SIGKILL. */
    KILL("kill", "kill -9 of the owner", Outcome.TAKEN_OVER, false),
    /** The owner is paused for longer than the TTL, and then resumed. */
    STOP("stop", "owner paused (SIGSTOP)", Outcome.TAKEN_OVER, false),
    /** All traffic between the owner and the store is dropped, leaving half-open connections. */
    CUT("cut", "packets dropped, both ways", Outcome.TAKEN_OVER, true),
    /** The owner's requests are dropped. */
    CUT_REQUESTS("cut-requests", "packets to the store dropped", Outcome.TAKEN_OVER, true),
    /** The store's responses are dropped, so the owner's writes take effect without its knowledge. */
    CUT_ANSWERS("cut-answers", "packets from the store dropped", Outcome.TAKEN_OVER, true),
    /** The owner's connections break and new ones are refused. */
    SEVER("sever", "network severed", Outcome.TAKEN_OVER, true),
    /** Both contenders' connections are reset once. */
    RESET("reset", "connections reset once", Outcome.KEPT, true),
    /** Both contenders are disconnected and reconnected four times within half a TTL. */
    FLAP("flap", "network flaps", Outcome.KEPT, true),
    /** The store is restarted gracefully. */
    RESTART("restart", "store restarted", Outcome.OWNED_AGAIN, false),
    /** The store is killed and started again with its data. */
    CRASH("crash", "store killed, restarted", Outcome.OWNED_AGAIN, false),
    /** The store is paused for longer than the TTL, with its connections open. */
    PAUSE("pause", "store paused (SIGSTOP)", Outcome.OWNED_AGAIN, false),
    /** Each message to or from the store is delayed by one TTL. */
    SLOW("slow", "store delayed by one TTL", Outcome.OWNED_AGAIN, true),
    /** The store rejects writes for longer than the TTL. */
    FULL("full", "store can't write", Outcome.OWNED_AGAIN, false),
    /** The owner receives SIGTERM. */
    HAND_OVER("hand-over", "planned hand-over (SIGTERM)", Outcome.TAKEN_OVER, false);

    /** The expected outcome of a fault, in addition to mutual exclusion. */
    public enum Outcome {
        /** The other contender takes over during the fault. */
        TAKEN_OVER,
        /** The lease has an owner after the fault. */
        OWNED_AGAIN,
        /** The owner does not change. */
        KEPT
    }

    private final String id;
    private final String title;
    private final Outcome outcome;
    private final boolean proxied;

    Fault(String id, String title, Outcome outcome, boolean proxied) {
        this.id = id;
        this.title = title;
        this.outcome = outcome;
        this.proxied = proxied;
    }

    /** Its name on the command line and in JSON. */
    public String id() {
        return id;
    }

    /** Its name in the table. */
    public String title() {
        return title;
    }

    /** The expected outcome. */
    public Outcome outcome() {
        return outcome;
    }

    /** Whether this is a network fault, which requires proxies. */
    public boolean proxied() {
        return proxied;
    }

    /** Whether the owner can be paused between a check and its write. Only fencing can stop such a late write. */
    public boolean stopsOwner() {
        return this == STOP;
    }
}
