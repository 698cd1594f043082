package dev.highlander.console.internal;

import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.WorkloadControl;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes that give a workload or the tenant an order. They block on the API server. */
public final class OrderRoutes {
    private static final Logger log = LoggerFactory.getLogger(OrderRoutes.class);
    private static final Pattern ORDER = Pattern.compile("/api/workloads/" + Route.NAME + "/[a-z]+");
    private static final Set<String> TENANT_ORDERS = Set.of("/api/pause", "/api/unpause");

    private final WorkloadLookup lookup;
    private final WorkloadSource source;
    private final WorkloadControl control;
    private final String author;

    OrderRoutes(WorkloadLookup lookup, WorkloadControl control, String author) {
        this.lookup = lookup;
        this.source = lookup.source();
        this.control = control;
        this.author = author;
    }

    public BufferedResponse carryOut(Route order, String path, QueryParameters query) {
        try {
            if (TENANT_ORDERS.contains(path)) {
                return BufferedResponse.success(orderTenant(order, path, query));
            }
            Map<String, Object> done = orderWorkload(order, path, query);
            if (!done.containsKey("copies")) {
                OrderLog.write(order, "workload",
                        done.get("type") + " " + done.get("namespace") + "/" + done.get("name"),
                        author, String.valueOf(done.get("message")));
            }
            return BufferedResponse.success(done);
        } catch (InvalidRequest e) {
            return e.response();
        } catch (RefusedException e) {
            return BufferedResponse.error(409, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            log.error("event=order-failed path=\"{}\"", path, e);
            return BufferedResponse.error(500, "the command failed; the controller's log says why");
        }
    }

    private Map<String, Object> orderTenant(Route order, String path, QueryParameters query) {
        if (query.has("namespace") || query.has("kind")) {
            throw new InvalidRequest(400, path + " covers the whole tenant, so it takes neither namespace nor kind");
        }
        String tenant = source.tenant();
        String message = pauseOrUnpause(order, Optional.empty(), query);
        OrderLog.write(order, "tenant", tenant, author, message);
        return Map.of("tenant", tenant, "message", message);
    }

    Map<String, Object> orderWorkload(Route order, String path, QueryParameters query) {
        Target target = switch (order) {
            case SUSPEND, RESUME, RESTART, SIGNAL -> lookup.findTarget(ORDER, path, query);
            case UNPAUSE -> new Target(lookup.findOrPaused(ORDER, path, query), List.of());
            default -> new Target(lookup.find(ORDER, path, query), List.of());
        };
        WorkloadControl.Name name = target.name();
        Map<String, String> parameters = query.runParameters();
        if (!parameters.isEmpty() && order != Route.RUN) {
            throw new InvalidRequest(400, "only /run takes set.NAME=VALUE");
        }
        Map<String, Object> done = new LinkedHashMap<>();
        String message = switch (order) {
            case RUN -> {
                WorkloadControl.StartedRun run = control.startRun(name, parameters);
                if (!run.name().isEmpty()) {
                    done.put("run", run.name());
                }
                yield run.message();
            }
            case STOP ->
                control.stop(name, query.text("run")) + (source.isLeaderless()
                        ? ". No controller leads, and it runs on until one does"
                        : "");
            case SWITCHOVER -> control.switchover(name, query.text("to"));
            case BACKFILL -> control.backfill(name, query.requiredTime("from"),
                    query.requiredTime("to"),
                    query.flag("force"));
            case CANCEL -> control.cancelBackfill(name);
            case PAUSE, UNPAUSE -> pauseOrUnpause(order, Optional.of(name), query);
            case SIGNAL -> {
                String signal = query
                        .read("name", "a signal such as HUP",
                                text -> text.matches("[A-Za-z0-9]{1,12}") ? Optional.of(text) : Optional.empty())
                        .orElseThrow(() -> new InvalidRequest(400,
                                "the parameter name is missing; expected a signal such as HUP"));
                yield orderEach(order, target, workload -> control.signal(workload, signal));
            }
            default -> orderEach(order, target,
                    workload -> control.carryOut(WorkloadControl.Order.valueOf(order.name()), workload));
        };
        done.put("type", name.kind().type());
        done.put("namespace", name.namespace());
        done.put("name", name.name());
        if (!target.copies().isEmpty()) {
            done.put("copies", target.copyNames());
        }
        done.put("message", message);
        return done;
    }

    /** Each copy gets the order, even if another refuses it. The result, or the refusal, has a line for each. */
    private String orderEach(Route order, Target target, Function<WorkloadControl.Name, String> action) {
        if (target.copies().isEmpty()) {
            return action.apply(target.name());
        }
        List<String> lines = new ArrayList<>();
        boolean refused = false;
        for (WorkloadControl.Name copy : target.copies()) {
            try {
                lines.add(action.apply(copy));
                OrderLog.write(order, "workload", copy.toString(), author, lines.getLast());
            } catch (RefusedException e) {
                lines.add(String.valueOf(e.getMessage()));
                refused = true;
            }
        }
        if (refused) {
            throw new RefusedException(String.join("\n", lines));
        }
        return String.join("\n", lines);
    }

    /** Agents see only their Lease, and it is the leader that writes a pause there. */
    private String pauseOrUnpause(Route order, Optional<WorkloadControl.Name> workload, QueryParameters query) {
        String message = order == Route.PAUSE
                ? control.pause(workload, query.raw("reason"))
                : control.unpause(workload);
        return source.isLeaderless()
                ? message + ". No controller leads, and standbys learn of this only when one does"
                : message;
    }
}
