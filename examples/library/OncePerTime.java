import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseLock;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.RunOutcome;
import dev.highlander.ownership.time.SystemTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Work that is skipped, not waited for, when another process does it. */
public class OncePerTime {
    public static void main(String[] arguments) throws InterruptedException {
        try (SystemTime time = new SystemTime("example-time");
                LeaseManager leases = LeaseManager.over(new InProcessLeaseStore(time), time).as("node-a").open()) {
            boolean ran = leases.tryRun("cleanup", ownership -> System.out.println("cleaning with epoch " + ownership.epoch()));
            System.out.println("ran: " + ran);

            Optional<LeaseLock> taken = leases.tryTake("cleanup");
            if (taken.isPresent()) {
                try (LeaseLock lock = taken.get()) {
                    System.out.println("cleaning with epoch " + lock.ownership().epoch());
                }
            }

            for (int replica = 0; replica < 2; replica++) {
                Instant scheduled = Instant.parse("2026-03-01T02:00:00Z"); // the same instant on every replica
                RunOutcome outcome = leases.runOnce("reports/nightly", scheduled, ownership -> System.out.println("reporting"));
                System.out.println(outcome);
            }

            long period = Duration.ofSeconds(10).toMillis();
            Instant start = Instant.ofEpochMilli(System.currentTimeMillis() / period * period);
            leases.runOnce("inbox/poll", start, ownership -> System.out.println("polling"));
        }
    }
}
