package dev.highlander.bench.peers;

/**
 * An adapter for another library's lock or leader election, used as a careful application would use it. Not
 * thread-safe.
 */
interface Peer extends AutoCloseable {
    /**
     * Sends one request to establish the connection.
     *
     * @throws Exception if the store does not respond
     */
    void connect() throws Exception;

    /**
     * Waits until this process is the leader.
     *
     * @throws Exception if the store does not respond; the caller retries
     */
    void acquire() throws Exception;

    /**
     * Whether this process is still the leader, as far as the library reports. Also renews the lock, if the library
     * leaves that to the application.
     */
    boolean leads() throws InterruptedException;

    /**
     * Releases the lock.
     *
     * @throws Exception if the store does not respond
     */
    void release() throws Exception;

    @Override
    void close();
}
