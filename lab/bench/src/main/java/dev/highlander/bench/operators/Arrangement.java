package dev.highlander.bench.operators;

/** How replicas share their work. */
public enum Arrangement {
    /** One acts, the others stand by: fabric8's leader elector. */
    LEADER("leader election"),
    /** Each has what a hash modulo their number gives it. */
    STATIC("static shards"),
    /** All that there are share, by ShardedReconciler. */
    SHARDED("ShardedReconciler");

    private final String text;

    Arrangement(String text) {
        this.text = text;
    }

    /** For people. */
    public String text() {
        return text;
    }
}
