package dev.highlander.e2e.generated;

/**
 * One start of one container, as it names itself in its heartbeats and responses.
 *
 * @param revision its version, and whether this container runs under the guard
 */
record Instance(String id, String pod, String podUid, String container, boolean active, Revision revision) {
    /** Reads the words that {@code container.sh} calls its identity. */
    static Instance parse(String identity) {
        String[] words = identity.split(" ", -1);
        return new Instance(words[0], words[1], words[2], words[3], words[4].equals("active"),
                new Revision(Integer.parseInt(words[5]), words[6].equals("guarded")));
    }

    boolean isMain() {
        return container.equals(Shape.MAIN);
    }

    @Override
    public String toString() {
        return "%s/%s (%s, pod %.8s)".formatted(pod, container, revision, podUid);
    }
}
