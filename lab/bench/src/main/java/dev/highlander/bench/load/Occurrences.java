package dev.highlander.bench.load;

import java.nio.charset.StandardCharsets;
import java.util.function.IntConsumer;

/**
 * Counts the occurrences of a string in a byte stream, including those that span chunks. It uses the Knuth-Morris-Pratt
 * algorithm (1977), so it needs linear time and no buffering.
 */
public final class Occurrences implements BodySink {
    private final byte[] text;
    private final int[] fallback;
    private final IntConsumer listener;
    private int matched;
    private int count;

    /**
     * Creates a counter.
     *
     * @param text a non-empty ASCII string
     * @param listener receives the running count at each occurrence
     */
    public Occurrences(String text, IntConsumer listener) {
        this.text = text.getBytes(StandardCharsets.US_ASCII);
        this.listener = listener;
        if (this.text.length == 0) {
            throw new IllegalArgumentException("the search text is empty");
        }
        this.fallback = new int[this.text.length];
        for (int i = 1, shorter = 0; i < this.text.length; i++) {
            while (shorter > 0 && this.text[i] != this.text[shorter]) {
                shorter = fallback[shorter - 1];
            }
            if (this.text[i] == this.text[shorter]) {
                shorter++;
            }
            fallback[i] = shorter;
        }
    }

    @Override
    public void accept(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            while (matched > 0 && bytes[i] != text[matched]) {
                matched = fallback[matched - 1];
            }
            if (bytes[i] == text[matched]) {
                matched++;
            }
            if (matched == text.length) {
                matched = fallback[matched - 1];
                listener.accept(++count);
            }
        }
    }

    /** The number of occurrences so far. */
    public int count() {
        return count;
    }
}
