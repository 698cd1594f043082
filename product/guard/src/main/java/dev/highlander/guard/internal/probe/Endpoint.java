package dev.highlander.guard.internal.probe;

/**
 * Where a probe connects.
 *
 * @param host a name or an address, without brackets
 */
record Endpoint(String host, int port) {
    /** As in a URL and a Host header. */
    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
