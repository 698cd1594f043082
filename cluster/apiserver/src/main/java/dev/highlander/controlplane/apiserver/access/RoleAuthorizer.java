package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.RoleBook.Grant;
import dev.highlander.controlplane.apiserver.cluster.StoreReader;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.View;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Role-based access control: what roles and their bindings, as stored, allow. They count from the very next request on.
 *
 * <p>The roles of a moment are read into a {@link RoleBook}, which is used until one of them changes. Whether one has is seen from the
 * revisions of their entries: a few hundred numbers, and no object is read.
 */
public final class RoleAuthorizer implements Authorizer {
    private static final List<String> COLLECTIONS = List.of("clusterroles", "roles", "clusterrolebindings",
            "rolebindings");

    private final Store store;
    private final StoreReader reader;
    private volatile Read last = new Read(-1, -1, new RoleBook(List.of(), List.of(), List.of(), List.of()));

    /** A book, and by what the collections were known when it was read: a change raises the newest revision, a deletion lowers the count. */
    private record Read(long newest, long count, RoleBook book) {}

    /** Roles are read from {@code store}. */
    public RoleAuthorizer(Store store) {
        this.store = store;
        this.reader = new StoreReader(store);
    }

    @Override
    public Decision authorize(User user, Attributes attributes) {
        for (Grant grant : book().of(user, attributes.namespace())) {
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
        book().of(user, namespace).forEach(grant -> rules.addAll(grant.rules()));
        return rules.stream().map(Rule::document).toList();
    }

    private RoleBook book() {
        View view = store.view();
        long newest = 0;
        long count = 0;
        for (String collection : COLLECTIONS) {
            for (Entry entry : view.range(range(collection))) {
                newest = Math.max(newest, entry.modified().value());
                count++;
            }
        }
        Read read = last;
        if (read.newest != newest || read.count != count) {
            List<List<ObjectNode>> all = new ArrayList<>();
            COLLECTIONS.forEach(collection -> all.add(reader.list(collection + "." + RoleBook.GROUP, "")));
            read = new Read(newest, count, new RoleBook(all.get(0), all.get(1), all.get(2), all.get(3)));
            last = read;
        }
        return read.book;
    }

    private static Range range(String collection) {
        return Range.collection(collection + "." + RoleBook.GROUP);
    }
}
