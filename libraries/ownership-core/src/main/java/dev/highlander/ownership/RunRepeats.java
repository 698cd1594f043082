package dev.highlander.ownership;

import java.time.Instant;
import java.util.List;

/**
 * How often the run for a scheduled time has crashed or hung. As in {@link RunRecord}, each value is the epoch of a
 * companion lease. They are read only before a run is repeated.
 *
 * @param crashes {@code <lease>/crashes}: 128 times the scheduled time in milliseconds, plus the crashes before its
 *     latest run
 * @param survived {@code <lease>/survived}: the epoch of the latest run that was abandoned by a process that went on
 */
record RunRepeats(Epoch crashes, Epoch survived) {
    /** The highest limit that the encoding can count to. */
    static final int MOST = 127;

    static List<LeaseRequest> read(LeaseName lease) {
        return List.of(new LeaseRequest.Read(crashesOf(lease)), new LeaseRequest.Read(survivedOf(lease)));
    }

    /** Parses the responses to {@link #read}. */
    static RunRepeats of(List<LeaseAnswer> responses) {
        return new RunRepeats(((LeaseAnswer.State) responses.get(0)).lease().epoch(),
                ((LeaseAnswer.State) responses.get(1)).lease().epoch());
    }

    static LeaseRequest recordCrashes(LeaseName lease, Instant time, int count) {
        return new LeaseRequest.Advance(crashesOf(lease), new Epoch(time.toEpochMilli() * (MOST + 1) + count));
    }

    static LeaseRequest recordSurvival(LeaseName lease, Epoch run) {
        return new LeaseRequest.Advance(survivedOf(lease), run);
    }

    /** The crashes of a time, up to and including its abandoned run. */
    int count(Instant time, Epoch abandoned) {
        int before = crashes.value() / (MOST + 1) == time.toEpochMilli() ? (int) (crashes.value() % (MOST + 1)) : 0;
        return abandoned.isAfter(survived) ? before + 1 : before;
    }

    private static LeaseName crashesOf(LeaseName lease) {
        return LeaseName.of(lease + "/crashes");
    }

    private static LeaseName survivedOf(LeaseName lease) {
        return LeaseName.of(lease + "/survived");
    }
}
