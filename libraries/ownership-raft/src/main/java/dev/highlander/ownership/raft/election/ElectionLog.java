package dev.highlander.ownership.raft.election;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Locale;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetrics;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.metrics.LeaderElectionMetrics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Logs each leader change with its cause, and counts elections. */
public final class ElectionLog {
    /**
     * The probe's connect timeout. On a network that allows sub-second elections, a live host accepts or refuses
     * sooner.
     */
    private static final int PROBE_TIMEOUT_MILLIS = 300;

    private static final String GONE = "process gone: ";

    private ElectionLog() {}

    /**
     * Logs a leader change. After an election timeout, it first probes the previous leader's port, so it may block
     * briefly.
     *
     * @param address the previous leader's address; null if unknown
     */
    public static void tell(Logger log, String group, String leader, long term, LeadershipSigns.Change change,
            @Nullable String address) {
        String cause = change.cause().name().toLowerCase(Locale.ROOT).replace('_', '-');
        switch (change.cause()) {
            case FIRST -> log.info("group={} event=raft-leader leader={} term={} before=nobody", group, leader, term);
            case TRANSFER, STEPPED_DOWN, OVERRULED -> log.info(
                    "group={} event=raft-leader leader={} term={} before={} cause={}", group, leader, term,
                    change.before(), cause);
            case TIME_OUT -> {
                String found = probe(address);
                log.info("group={} event=raft-leader leader={} term={} before={} cause={} silent={} before-now=\"{}\"",
                        group, leader, term, change.before(), found.startsWith(GONE) ? "process-gone" : cause,
                        change.silentNanos() < 0 ? "unknown" : change.silentNanos() / 1_000_000 + "ms", found);
            }
        }
    }

    /** Returns the number of elections that a member in this process has started, from Ratis' metrics. */
    public static long begun(RaftGroupMemberId member) {
        MetricRegistryInfo elections = new MetricRegistryInfo(member.toString(),
                RatisMetrics.RATIS_APPLICATION_NAME_METRICS, LeaderElectionMetrics.RATIS_LEADER_ELECTION_METRICS,
                LeaderElectionMetrics.RATIS_LEADER_ELECTION_METRICS_DESC);
        return MetricRegistries.global().get(elections)
                .map(registry -> registry.counter(LeaderElectionMetrics.LEADER_ELECTION_COUNT_METRIC).getCount())
                .orElse(0L);
    }

    /** Probes the previous leader's port with a TCP connection, without exchanging data, and describes the result. */
    private static String probe(@Nullable String address) {
        if (address == null) {
            return "no longer a member";
        }
        int colon = address.lastIndexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.substring(0, colon),
                    Integer.parseInt(address.substring(colon + 1))), PROBE_TIMEOUT_MILLIS);
            return "its port is open: it was slow, paused or partitioned";
        } catch (ConnectException e) {
            return GONE + e.getMessage();
        } catch (SocketTimeoutException e) {
            return "unreachable: no response for " + PROBE_TIMEOUT_MILLIS + " ms";
        } catch (IOException e) {
            return "unreachable: " + e.getMessage();
        }
    }
}
