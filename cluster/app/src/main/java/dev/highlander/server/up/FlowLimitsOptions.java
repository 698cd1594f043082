package dev.highlander.server.up;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.apiserver.fairness.FlowLimits;
import picocli.CommandLine.Option;

/** The API server's rate and concurrency limits. */
final class FlowLimitsOptions {
    @Option(names = "--client-rate", paramLabel = "N", defaultValue = "1000", description = "The rate limit of each client in requests a second, with a burst of twice that. Nodes, leases and administrators are exempt. Default: 1000.")
    double rate = FlowLimits.DEFAULT.rate();

    @Option(names = "--max-requests-inflight", paramLabel = "N", defaultValue = "600", description = "The maximum number of requests in flight, excluding watches and streams. Default: 600.")
    int seats = FlowLimits.DEFAULT.seats();

    /**
     * Validates and returns the limits.
     *
     * @throws UserError if a value is out of range
     */
    FlowLimits limits() {
        if (!(rate > 0) || rate > 1e9) {
            throw new UserError("--client-rate " + rate + ": expected more than 0 and at most 1e9 requests a second");
        }
        if (seats < 1) {
            throw new UserError("--max-requests-inflight " + seats + ": expected at least 1");
        }
        FlowLimits usual = FlowLimits.DEFAULT;
        return new FlowLimits(rate, (int) Math.max(1, 2 * rate), seats, usual.queue(), usual.patience());
    }
}
