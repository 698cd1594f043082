package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import dev.highlander.controlplane.apiserver.access.Attributes;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.access.Decision;
import dev.highlander.controlplane.apiserver.expressions.FunctionTable.Parameter;
import dev.highlander.controlplane.apiserver.identity.User;
import java.util.List;
import java.util.Map;

/**
 * Kubernetes' CEL authorizer library: {@code
 * authorizer.group('apps').resource('deployments').namespace('x').check('create').allowed()}.
 */
final class AuthorizerFunctions {
    private static final String PACKAGE = "kubernetes.authorization.";
    private static final Parameter TEXT = new Parameter(SimpleType.STRING, String.class);
    /** The type of the variable {@code authorizer}. */
    static final OpaqueType AUTHORIZER = OpaqueType.create(PACKAGE + "Authorizer");
    /** The type of the variable {@code authorizer.requestResource}. */
    static final OpaqueType RESOURCE_CHECK = OpaqueType.create(PACKAGE + "ResourceCheck");
    private static final Parameter SUBJECT = new Parameter(AUTHORIZER, Subject.class);
    private static final Parameter PATH = new Parameter(OpaqueType.create(PACKAGE + "PathCheck"), PathCheck.class);
    private static final Parameter GROUP = new Parameter(OpaqueType.create(PACKAGE + "GroupCheck"), GroupCheck.class);
    private static final Parameter RESOURCE = new Parameter(RESOURCE_CHECK, ResourceCheck.class);
    private static final Parameter DECISION = new Parameter(OpaqueType.create(PACKAGE + "Decision"), Decision.class);

    private AuthorizerFunctions() {}

    /** An authorizer bound to the user whose permissions are checked. */
    record Subject(Authorizer authorizer, User user) {
        private Decision check(Attributes attributes) {
            return authorizer.authorize(user, attributes);
        }
    }

    private record PathCheck(Subject subject, String path) {}

    private record GroupCheck(Subject subject, String group) {}

    /** The attributes of a resource check, except for the verb. */
    record ResourceCheck(Subject subject, String group, String resource, String subresource, String namespace,
            String name) {
        private Decision check(String verb) {
            return subject.check(new Attributes(verb, group, resource, subresource, namespace, name, ""));
        }
    }

    static void addTo(FunctionTable table) {
        table.member("path", PATH.type(), given -> new PathCheck((Subject) given[0], (String) given[1]), SUBJECT, TEXT);
        table.member("check", DECISION.type(), given -> {
            PathCheck check = (PathCheck) given[0];
            return check.subject.check(new Attributes((String) given[1], "", "", "", "", "", check.path));
        }, PATH, TEXT);
        table.member("serviceAccount", SUBJECT.type(),
                given -> account((Subject) given[0], (String) given[1], (String) given[2]), SUBJECT, TEXT, TEXT);
        table.member("group", GROUP.type(), given -> new GroupCheck((Subject) given[0], (String) given[1]), SUBJECT,
                TEXT);
        table.member("resource", RESOURCE.type(), given -> {
            GroupCheck check = (GroupCheck) given[0];
            return new ResourceCheck(check.subject, check.group, (String) given[1], "", "", "");
        }, GROUP, TEXT);
        narrowing(table);
        table.member("check", DECISION.type(), given -> ((ResourceCheck) given[0]).check((String) given[1]), RESOURCE,
                TEXT);
        table.member("allowed", SimpleType.BOOL, given -> ((Decision) given[0]).allowed(), DECISION);
        table.member("reason", SimpleType.STRING, given -> ((Decision) given[0]).reason(), DECISION);
        // This server's authorizers never return an error.
        table.member("errored", SimpleType.BOOL, _ -> false, DECISION);
        table.member("error", SimpleType.STRING, _ -> "", DECISION);
    }

    private static void narrowing(FunctionTable table) {
        // No authorizer here looks at selectors, so they do not change the decision.
        table.member("fieldSelector", RESOURCE.type(), given -> given[0], RESOURCE, TEXT);
        table.member("labelSelector", RESOURCE.type(), given -> given[0], RESOURCE, TEXT);
        table.member("subresource", RESOURCE.type(), given -> {
            ResourceCheck check = (ResourceCheck) given[0];
            return new ResourceCheck(check.subject, check.group, check.resource, (String) given[1], check.namespace,
                    check.name);
        }, RESOURCE, TEXT);
        table.member("namespace", RESOURCE.type(), given -> {
            ResourceCheck check = (ResourceCheck) given[0];
            return new ResourceCheck(check.subject, check.group, check.resource, check.subresource, (String) given[1],
                    check.name);
        }, RESOURCE, TEXT);
        table.member("name", RESOURCE.type(), given -> {
            ResourceCheck check = (ResourceCheck) given[0];
            return new ResourceCheck(check.subject, check.group, check.resource, check.subresource, check.namespace,
                    (String) given[1]);
        }, RESOURCE, TEXT);
    }

    private static Subject account(Subject asking, String namespace, String name) {
        return new Subject(asking.authorizer, new User("system:serviceaccount:" + namespace + ":" + name, "",
                List.of("system:serviceaccounts", "system:serviceaccounts:" + namespace, User.AUTHENTICATED),
                Map.of()));
    }
}
