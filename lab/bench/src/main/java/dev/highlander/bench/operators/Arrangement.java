package dev.highlander.bench.operators;

/** How an operator's replicas divide their work. */
public enum Arrangement {
    /** One active replica with standbys, using fabric8's leader elector. */
    LEADER("leader election"),
    /** Objects are assigned by their hash modulo the number of replicas. */
    STATIC("static shards"),
    /** Objects are assigned dynamically by {@code ShardedReconciler}. */
    SHARDED("ShardedReconciler");

    private final String text;

    Arrangement(String text) {
        this.text = text;
    }

    /** The label in the table. */
    public String text() {
        return text;
    }
}
