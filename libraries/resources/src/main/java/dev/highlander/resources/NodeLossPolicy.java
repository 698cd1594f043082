package dev.highlander.resources;

/** What happens to a process, or a service with one replica, whose node is unreachable, so that it may or may not still be running. */
public enum NodeLossPolicy {
    /** Wait for the node. The process never runs twice, but may stay down until an operator intervenes. */
    WAIT("wait"),
    /**
     * Start a replacement on another node. The process recovers quickly, but runs twice if its node was only
     * partitioned.
     */
    REPLACE("replace");

    private final String text;

    NodeLossPolicy(String text) {
        this.text = text;
    }

    /** Returns the value as it is written in YAML. */
    @Override
    public String toString() {
        return text;
    }
}
