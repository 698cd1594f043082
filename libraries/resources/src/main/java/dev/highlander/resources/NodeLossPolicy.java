package dev.highlander.resources;

/** What becomes of a process whose node does not answer, so that nobody can say whether it still runs. */
public enum NodeLossPolicy {
    /** It is waited for: it never runs twice, and perhaps not at all until somebody looks. */
    WAIT("wait"),
    /** It is given up and started elsewhere: it runs again soon, and twice if its node was only cut off. */
    REPLACE("replace");

    private final String text;

    NodeLossPolicy(String text) {
        this.text = text;
    }

    /** As it is written in documents. */
    @Override
    public String toString() {
        return text;
    }
}
