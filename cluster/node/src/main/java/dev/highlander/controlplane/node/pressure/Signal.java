package dev.highlander.controlplane.node.pressure;

/** Something that can run out. */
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

    /** What it is called in thresholds. */
    public String word() {
        return word;
    }

    /** What pods ask for of it. */
    public String resource() {
        return resource;
    }

    /** The node's condition that tells of it. */
    public String condition() {
        return condition;
    }
}
