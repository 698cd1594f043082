package dev.highlander.app.shards;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.sharding.manager.ManagerListener;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * Writes a line of JSON for each decision of a shard manager. Each line has an {@code epoch}, which also appears in the
 * workers' logs. Thread-safe if the consumer is.
 */
final class AuditLog implements ManagerListener {
    private final String manager;
    private final InstantSource clock;
    private final Consumer<String> lines;

    /**
     * Creates the log.
     *
     * @param manager the shard manager's name
     * @param lines receives each line, without a line break
     */
    AuditLog(String manager, InstantSource clock, Consumer<String> lines) {
        this.manager = manager;
        this.clock = clock;
        this.lines = lines;
    }

    private ObjectNode line(String namespace, String config) {
        return JsonNodeFactory.instance.objectNode().put("time", clock.instant().toString()).put("manager", manager)
                .put("config", namespace + "/" + config);
    }

    @Override
    public void decided(Decision decision) {
        lines.accept(line(decision.namespace(), decision.config()).put("shard", decision.shard())
                .put("epoch", decision.epoch()).put("decision", decision.what()).toString());
    }

    @Override
    public void scaled(String namespace, String config, int before, int now, String reason) {
        lines.accept(line(namespace, config).put("workersBefore", before).put("workers", now).put("reason", reason)
                .put("decision", "another number of workers").toString());
    }
}
