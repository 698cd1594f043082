package dev.highlander.bench.load;

/** Generates one client's sequence of requests. */
public interface Script {
    /** Writes the next request. */
    void next(RequestBuffer request);

    /** The status code that indicates success, for example 201. */
    int expected();

    /** Receives the first 8 KiB of the response body. The array is reused afterwards. */
    default void answered(byte[] body, int length) {}
}
