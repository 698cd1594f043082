package dev.highlander.app.roles;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.sharding.manager.ManagerListener;
import java.time.InstantSource;
import java.util.function.Consumer;

/**
 * Who owns what since when, and why: a line of JSON for each decision of a shard manager. Each has its own {@code epoch}, by which the workers' logs can be found. Thread-safe
 * if what takes the lines is.
 */
final class AuditLog implements ManagerListener {
    private final String manager;
    private final InstantSource clock;
    private final Consumer<String> lines;

    /**
     * A log.
     *
     * @param manager who decides
     * @param lines takes each line, without its end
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
