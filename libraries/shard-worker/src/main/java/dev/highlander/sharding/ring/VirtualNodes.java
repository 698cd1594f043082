package dev.highlander.sharding.ring;

import java.util.List;

/**
 * The virtual nodes of a consistent hash ring. A position belongs to the first point at or after it, wrapping around.
 */
final class VirtualNodes {
    private static final int MEMBER_BITS = 16;

    /**
     * Sorted. Each entry has the position in its high bits and the member's index in its low bits, which breaks ties.
     */
    private final long[] points;

    /** Creates {@code each} points per member. Members must be sorted by name, so that ties break deterministically. */
    VirtualNodes(List<Member> members, int each) {
        points = new long[members.size() * each];
        for (int place = 0; place < members.size(); place++) {
            for (int i = 0; i < each; i++) {
                points[place * each + i] = KeyRule.mixed(members.get(place).name() + "#" + i) << MEMBER_BITS | place;
            }
        }
        java.util.Arrays.sort(points);
    }

    int size() {
        return points.length;
    }

    /** Returns the index of the first point at or after a position, wrapping around. */
    int after(long position) {
        int found = java.util.Arrays.binarySearch(points, position << MEMBER_BITS);
        int next = found >= 0 ? found : -found - 1;
        return next == points.length ? 0 : next;
    }

    /** Returns the index of the member that owns a point. */
    int memberAt(int point) {
        return (int) (points[point] & ((1 << MEMBER_BITS) - 1));
    }
}
