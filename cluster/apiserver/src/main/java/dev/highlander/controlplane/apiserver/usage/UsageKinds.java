package dev.highlander.controlplane.apiserver.usage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Column;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.NameRule;
import dev.highlander.controlplane.apiserver.kinds.Names;
import dev.highlander.controlplane.apiserver.kinds.Printer;
import dev.highlander.controlplane.apiserver.kinds.Scope;
import dev.highlander.controlplane.apiserver.kinds.Storage;
import dev.highlander.controlplane.apiserver.kinds.Strategy;
import dev.highlander.controlplane.apiserver.kinds.Verb;
import dev.highlander.controlplane.apiserver.schema.BuiltInSchemas;
import dev.highlander.controlplane.apiserver.schema.Schema;
import dev.highlander.controlplane.apiserver.schema.StructuralSchemas;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The kinds of {@code metrics.k8s.io/v1beta1}. Their objects are computed on request and never stored. */
public final class UsageKinds {
    /** The API group. */
    public static final String GROUP = "metrics.k8s.io";

    private static final GroupVersion VERSION = new GroupVersion(GROUP, "v1beta1");
    private static final Set<Verb> VERBS = Collections
            .unmodifiableSet(new LinkedHashSet<>(List.of(Verb.GET, Verb.LIST)));

    private UsageKinds() {}

    /** Returns NodeMetrics and PodMetrics. */
    public static List<Kind> all(BuiltInSchemas schemas) {
        Schema schema = StructuralSchemas.compile(
                Json.object().put("type", "object").put("x-kubernetes-preserve-unknown-fields", true), false, schemas);
        return List.of(kind("NodeMetrics", "nodes", Scope.CLUSTER, schema),
                kind("PodMetrics", "pods", Scope.NAMESPACED, schema));
    }

    private static Kind kind(String name, String plural, Scope scope, Schema schema) {
        return new Kind(VERSION, new Names(name, name + "List", plural, "", List.of(), List.of()), scope, VERBS,
                Map.of(), schema, Strategy.PLAIN, new Table(), List.of(), null, NameRule.DNS_SUBDOMAIN,
                Storage.same(plural + "." + GROUP, VERSION), false);
    }

    private static final class Table implements Printer {
        @Override
        public List<Column> columns() {
            return List.of(new Column("Name", "string", "name", "Name of the resource", 0),
                    new Column("cpu", "string", "", "", 0), new Column("memory", "string", "", "", 0),
                    new Column("Window", "string", "", "", 0));
        }

        @Override
        public List<JsonNode> cells(ObjectNode object, Instant now) {
            JsonNode usage = UsageObjects.total(object);
            return List.of(object.path("metadata").path("name"), usage.path("cpu"), usage.path("memory"),
                    TextNode.valueOf(object.path("window").asText()));
        }
    }
}
