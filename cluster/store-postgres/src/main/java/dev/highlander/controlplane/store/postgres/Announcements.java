package dev.highlander.controlplane.store.postgres;

import org.jspecify.annotations.Nullable;

/**
 * How the servers of one store tell each other that they have appended something. It may be lost, late or doubled: revisions decide what
 * is new, and the log has it all. Nothing depends on this but speed.
 */
interface Announcements extends AutoCloseable {
    /** Begins to listen. */
    void start();

    /** What the database is to tell all who listen there, with the commit; null if it needs not. */
    @Nullable
    String notice();

    /**
     * Tells the others of a batch that has been kept, unless the database has.
     *
     * @param changes its changes, if they are all in one piece
     */
    void kept(LogRow row, byte @Nullable [] changes);

    /** Says which log this is about; told again when it has moved. */
    void at(String place);

    @Override
    void close();
}
