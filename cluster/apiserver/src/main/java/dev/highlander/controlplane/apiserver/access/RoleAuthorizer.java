package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.RbacIndex.Grant;
import dev.highlander.controlplane.apiserver.cluster.StoreReader;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.View;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The RBAC authorizer. Changes to roles and bindings apply from the next request on.
 *
 * <p>Roles and bindings are cached in a {@link RbacIndex}. Each request validates the cache by the entries' revisions,
 * without parsing objects. After a change, one request rebuilds it and parses only the changed objects.
 */
public final class RoleAuthorizer implements Authorizer {
    private static final List<String> COLLECTIONS = List.of("clusterroles", "roles", "clusterrolebindings",
            "rolebindings");
    // Separate constants, because the reader caches results per function instance.
    private static final Function<ObjectNode, ObjectNode> CLUSTER_ROLE = Function.identity();
    private static final Function<ObjectNode, RbacIndex.Role> ROLE = RbacIndex.Role::of;
    private static final Function<ObjectNode, RbacIndex.Binding> CLUSTER_BINDING = RbacIndex.Binding::of;
    private static final Function<ObjectNode, RbacIndex.Binding> BINDING = RbacIndex.Binding::of;

    private final Store store;
    private final StoreReader reader;
    private volatile Read last = new Read(new Version(-1, -1),
            new RbacIndex(List.of(), List.of(), List.of(), List.of()));

    /** A fingerprint of the four collections: a write raises the newest revision, and a deletion lowers the count. */
    private record Version(long newest, long count) {}

    private record Read(Version version, RbacIndex index) {}

    public RoleAuthorizer(Store store) {
        this.store = store;
        this.reader = new StoreReader(store);
    }

    @Override
    public Decision authorize(User user, Attributes attributes) {
        for (Grant grant : index().of(user, attributes.namespace())) {
            for (Rule rule : grant.rules()) {
                if (rule.allows(attributes)) {
                    return Decision.allow(grant.reason());
                }
            }
        }
        return Decision.deny("");
    }

    /** Everything that a user may do in a namespace, cluster-wide rights included, as rules of a {@code SelfSubjectRulesReview}. */
    public List<ObjectNode> rules(User user, String namespace) {
        Set<Rule> rules = new LinkedHashSet<>();
        index().of(user, namespace).forEach(grant -> rules.addAll(grant.rules()));
        return rules.stream().map(Rule::document).toList();
    }

    private RbacIndex index() {
        Read read = last;
        return read.version.equals(version()) ? read.index : rebuild();
    }

    private synchronized RbacIndex rebuild() {
        // Take the fingerprint before reading the objects, so that a concurrent change causes another rebuild.
        Version version = version();
        if (!last.version.equals(version)) {
            last = new Read(version,
                    new RbacIndex(read("clusterroles", CLUSTER_ROLE), read("roles", ROLE),
                            read("clusterrolebindings", CLUSTER_BINDING), read("rolebindings", BINDING)));
        }
        return last.index;
    }

    private <T> List<T> read(String collection, Function<ObjectNode, T> parser) {
        return reader.summaries(collection + "." + RbacIndex.GROUP, parser);
    }

    private Version version() {
        View view = store.view();
        long newest = 0;
        long count = 0;
        for (String collection : COLLECTIONS) {
            for (Entry entry : view.range(Range.collection(collection + "." + RbacIndex.GROUP))) {
                newest = Math.max(newest, entry.modified().value());
                count++;
            }
        }
        return new Version(newest, count);
    }
}
