package dev.highlander.testkit.history;

/**
 * A key's value and revision.
 *
 * @param value the value; empty if the key is absent
 * @param revision the log index of the write, starting at 1; 0 if the key is absent
 */
public record Entry(String value, long revision) {
    /** The entry of an absent key. */
    public static final Entry ABSENT = new Entry("", 0);

    public Entry {
        if (revision < 0) {
            throw new IllegalArgumentException("revision " + revision + ", expected 0 or more");
        }
    }

    @Override
    public String toString() {
        return revision == 0 ? "nothing" : "'" + value + "' of revision " + revision;
    }
}
