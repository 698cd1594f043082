package dev.highlander.controlplane.apiserver.access;

import dev.highlander.controlplane.apiserver.internal.rbac.Rule;
import dev.highlander.controlplane.apiserver.internal.rbac.RbacIndex;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.internal.rbac.RbacIndex.Grant;
import dev.highlander.controlplane.apiserver.cluster.StoreReader;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.View;
import java.util.List;

/**
 * The RBAC authorizer. Changes to roles and bindings apply from the next request on.
 *
 * <p>Roles and bindings are cached in a {@link RbacIndex}. Each request validates the cache by the entries' revisions,
 * without parsing objects. After a change, one request rebuilds it and parses only the changed objects.
 */
public final class RoleAuthorizer implements Authorizer {
    private static final List<String> COLLECTIONS = List.of("clusterroles", "roles", "clusterrolebindings",
            "rolebindings");
    private final Store store;
    private final StoreReader reader;
    private volatile Read last;

    /** A fingerprint of the four collections: a write raises the newest revision, and a deletion lowers the count. */
    private record Version(long newest, long count) {}

    private record Read(Version version, RbacIndex index) {}

    public RoleAuthorizer(Store store) {
        this.store = store;
        this.reader = new StoreReader(store);
        this.last = new Read(version(), new RbacIndex(reader));
    }

    @Override
    public Decision authorize(User user, Attributes attributes) {
        String resource = attributes.resourceAndSubresource();
        for (Grant grant : index().of(user, attributes.namespace())) {
            for (Rule rule : grant.rules()) {
                boolean allowed = attributes.path().isEmpty()
                        ? rule.allowsResource(attributes.verb(), attributes.group(), resource, attributes.name())
                        : rule.allowsPath(attributes.verb(), attributes.path());
                if (allowed) {
                    return Decision.allow(grant.reason());
                }
            }
        }
        return Decision.deny("");
    }

    /** Everything that a user may do in a namespace, cluster-wide rights included, as rules of a {@code SelfSubjectRulesReview}. */
    public List<ObjectNode> rules(User user, String namespace) {
        return index().heldBy(user, namespace).stream().map(Rule::document).toList();
    }

    private RbacIndex index() {
        Read read = last;
        return read.version.equals(version()) ? read.index : rebuild();
    }

    private synchronized RbacIndex rebuild() {
        // Take the fingerprint before reading the objects, so that a concurrent change causes another rebuild.
        Version version = version();
        if (!last.version.equals(version)) {
            last = new Read(version, new RbacIndex(reader));
        }
        return last.index;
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
