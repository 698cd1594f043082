package dev.highlander.resources.shard;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.highlander.resources.schema.Field;

/**
 * A contiguous range of the hash ring, whose positions are unsigned 32-bit integers.
 *
 * @param start the first position
 * @param end the last position, inclusive
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record HashRange(
        @Field(doc = "The range's first position on the hash ring.", presence = Field.Presence.REQUIRED, min = 0, max = HashRange.LAST) long start,
        @Field(doc = "The range's last position on the hash ring, inclusive.", presence = Field.Presence.REQUIRED, min = 0, max = HashRange.LAST) long end) {

    /** The ring's last position. */
    public static final long LAST = 0xFFFF_FFFFL;
    /** The whole ring. */
    public static final HashRange ALL = new HashRange(0, LAST);

    /** Returns the number of positions in the range. */
    public long size() {
        return end - start + 1;
    }

    /** Returns whether the range contains a position. */
    public boolean contains(long position) {
        return start <= position && position <= end;
    }

    @Override
    public String toString() {
        return start + "-" + end;
    }
}
