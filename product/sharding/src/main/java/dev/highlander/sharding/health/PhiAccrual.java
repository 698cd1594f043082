package dev.highlander.sharding.health;

/**
 * The φ accrual failure detector (Hayashibara, Défago, Yared and Katayama, 2004): the suspicion is -log₁₀ of the chance that a heartbeat comes later
 * than now, if intervals are distributed normally with the mean and deviation of the latest ones.
 */
public final class PhiAccrual implements FailureDetector {
    private static final int KEPT = 100;
    /**
     * The minimum standard deviation, as a fraction of the mean, so that a very regular worker is not suspected after a
     * small delay.
     */
    private static final double LEAST_DEVIATION = 0.25;
    /** The cap on φ. */
    private static final double MOST = 300;

    private final double[] intervals = new double[KEPT];
    private int count;
    private long last;
    private boolean begun;

    /**
     * Creates a detector.
     *
     * @param expected the expected heartbeat interval in nanoseconds, used as the first sample
     */
    public PhiAccrual(long expected) {
        intervals[0] = expected;
        count = 1;
    }

    @Override
    public void heartbeat(long now) {
        if (begun) {
            intervals[count++ % KEPT] = now - last;
        }
        begun = true;
        last = now;
    }

    @Override
    public double suspicion(long now) {
        if (!begun) {
            return 0;
        }
        int known = Math.min(count, KEPT);
        double sum = 0;
        double squares = 0;
        for (int i = 0; i < known; i++) {
            sum += intervals[i];
            squares += intervals[i] * intervals[i];
        }
        double mean = sum / known;
        double deviation = Math.max(Math.sqrt(Math.max(0, squares / known - mean * mean)), LEAST_DEVIATION * mean);
        return phi((now - last - mean) / deviation);
    }

    /** Uses the logistic approximation of the normal distribution, as Akka's detector does. Accurate to 0.00014. */
    private static double phi(double deviations) {
        double exponent = -deviations * (1.5976 + 0.070566 * deviations * deviations);
        if (exponent < -600) {
            return MOST;
        }
        double e = Math.exp(exponent);
        double later = deviations > 0 ? e / (1 + e) : 1 - 1 / (1 + e);
        return Math.clamp(-Math.log10(later), 0, MOST);
    }
}
