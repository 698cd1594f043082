package dev.highlander.sharding.ring;

import java.util.List;

/** The points at which members stand on the ring. A position belongs to the first point at or after it, counted round the ring. */
final class VirtualNodes {
    private static final int MEMBER_BITS = 16;

    /** Each a position with the member's place in the list below it, in order: of two at one position the earlier member comes first. */
    private final long[] points;

    /** So many points for each member. Members must come in the order of their names, or the rare tie would depend on it. */
    VirtualNodes(List<Member> members, int each) {
        points = new long[members.size() * each];
        for (int place = 0; place < members.size(); place++) {
            for (int i = 0; i < each; i++) {
                points[place * each + i] = KeyRule.mixed(members.get(place).name() + "#" + i) << MEMBER_BITS | place;
            }
        }
        java.util.Arrays.sort(points);
    }

    /** How many there are. */
    int size() {
        return points.length;
    }

    /** The number of the first point at or after a position, round the ring. */
    int after(long position) {
        int found = java.util.Arrays.binarySearch(points, position << MEMBER_BITS);
        int next = found >= 0 ? found : -found - 1;
        return next == points.length ? 0 : next;
    }

    /** Whose point it is, as a place in the list of members. */
    int memberAt(int point) {
        return (int) (points[point] & ((1 << MEMBER_BITS) - 1));
    }
}
