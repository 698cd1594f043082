package dev.highlander.ownership.redis;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The most replicas that have been in sync with a primary at one time. Pure.
 *
 * <p>The count reaches a replica with the other data, and is void once that replica is promoted. The replication id
 * cannot show a promotion: it also changes after {@code repl-backlog-ttl}, and a primary that restarts from a snapshot
 * has a second id as a promoted replica has.
 *
 * @param server the {@code run_id} of the primary's process
 */
record SeenReplicas(int count, String server) {
    static final SeenReplicas NONE = new SeenReplicas(0, "");

    private static final Pattern STORED = Pattern.compile("([0-9]{1,4}) (.+)");
    private static final Pattern REPLICA_FIELD = Pattern.compile("slave[0-9]+");

    /** Reads the value of the key, which is empty if there is none. */
    static SeenReplicas parse(String stored) {
        Matcher parts = STORED.matcher(stored);
        return parts.matches() ? new SeenReplicas(Integer.parseInt(parts.group(1)), parts.group(2)) : NONE;
    }

    /**
     * The count after a look at the primary.
     *
     * @param remembered this process's previous result, which outlasts a restart of the server without its data. It
     *     does not outlast the deletion of the key, by which an operator starts the count again
     * @param info the fields of {@code INFO}; none if the user may not ask
     */
    static SeenReplicas of(SeenReplicas stored, SeenReplicas remembered, Map<String, String> info) {
        String server = info.get("run_id");
        if (server == null) {
            return stored;
        }
        int count = inSync(info);
        boolean promoted = hasBeenReplica(info);
        if (stored.server.equals(server) || !promoted) {
            count = Math.max(count, stored.count);
        }
        if (!remembered.server.equals(server) && !promoted) {
            count = Math.max(count, remembered.count);
        }
        return new SeenReplicas(count, server);
    }

    /** Half, rounded up. */
    int required() {
        return (count + 1) / 2;
    }

    private static int inSync(Map<String, String> info) {
        boolean nothingToReplicate = "0".equals(info.get("master_repl_offset"));
        int count = 0;
        for (Map.Entry<String, String> field : info.entrySet()) {
            if (REPLICA_FIELD.matcher(field.getKey()).matches()) {
                String replica = "," + field.getValue() + ",";
                // A replica that still loads its snapshot is online at offset 0. A backup tool has no port.
                boolean loaded = nothingToReplicate || !replica.contains(",offset=0,");
                if (replica.contains(",state=online,") && loaded && !replica.contains(",port=0,")) {
                    count++;
                }
            }
        }
        return count;
    }

    private static boolean hasBeenReplica(Map<String, String> info) {
        String received = info.get("total_net_repl_input_bytes");
        if (received != null) {
            return !received.equals("0");
        }
        // Redis 6 lacks that field, but there only a promotion gives a primary a second id.
        return info.getOrDefault("redis_version", "").startsWith("6.")
                && !info.getOrDefault("master_replid2", "0").matches("0+");
    }
}
