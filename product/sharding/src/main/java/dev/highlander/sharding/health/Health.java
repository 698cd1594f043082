package dev.highlander.sharding.health;

/** What can be said of a worker from its heartbeats alone. */
public enum Health {
    /** It reports as it did before. */
    ALIVE,
    /** It is silent for longer than its past lets expect: it gets nothing new, and loses nothing. */
    SUSPECT,
    /** Its lease has ended: it acts no more, by its own clock. */
    LAPSED,
    /** It has been silent for two leases: if others are, too, that is no hiccup between them and the watcher. */
    GONE
}
