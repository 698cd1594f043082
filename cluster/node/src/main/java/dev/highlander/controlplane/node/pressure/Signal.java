package dev.highlander.controlplane.node.pressure;

/** An eviction signal. */
public enum Signal {
    /** The machine's memory. */
    MEMORY("memory.available", "memory", "MemoryPressure"),
    /** The file system with the pods' files. */
    DISK("nodefs.available", "ephemeral-storage", "DiskPressure");

    private final String word;
    private final String resource;
    private final String condition;

    Signal(String word, String resource, String condition) {
        this.word = word;
        this.resource = resource;
        this.condition = condition;
    }

    /** The signal's name in {@code --eviction-hard}. */
    public String word() {
        return word;
    }

    /** The corresponding resource name in pod requests. */
    public String resource() {
        return resource;
    }

    /** The corresponding Node condition. */
    public String condition() {
        return condition;
    }
}
