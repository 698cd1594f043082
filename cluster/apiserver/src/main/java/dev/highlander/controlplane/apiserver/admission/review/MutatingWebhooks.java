package dev.highlander.controlplane.apiserver.admission.review;

import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.objects.Compiled;
import dev.highlander.controlplane.apiserver.patch.JsonPatch;
import dev.highlander.controlplane.apiserver.remote.Reviewers;
import dev.highlander.controlplane.apiserver.schema.DocumentException;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Store;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The {@code MutatingAdmissionWebhook} plugin. Calls webhooks sequentially, ordered by configuration name and then by
 * position.
 *
 * <p>If a webhook changes the object, the preceding built-in plugins run again. Then each webhook with
 * {@code reinvocationPolicy: IfNeeded} is called once more if the object changed after its first call. There is no
 * third pass.
 */
public final class MutatingWebhooks implements AdmissionStep {
    private final Compiled<List<Webhook>> configurations;
    private final WebhookCaller caller;
    private final List<AdmissionStep> before;
    private final Authorizer authorizer;

    /**
     * Creates the plugin.
     *
     * @param store holds the webhook configurations
     * @param reviewers the client that calls webhooks
     * @param before the mutating plugins that precede this one
     * @param authorizer backs the CEL variable {@code authorizer} in match conditions
     */
    public MutatingWebhooks(Store store, Reviewers reviewers, List<AdmissionStep> before, Authorizer authorizer) {
        this.configurations = new Compiled<>(store, "mutatingwebhookconfigurations.admissionregistration.k8s.io",
                Webhook::read);
        this.caller = new WebhookCaller(reviewers);
        this.before = List.copyOf(before);
        this.authorizer = authorizer;
    }

    @Override
    public void mutate(AdmissionRequest request, ClusterReader cluster) {
        List<List<Webhook>> all = configurations.now();
        if (all.isEmpty() || WebhookCaller.isExempt(request.kind().group(), request.kind().plural())) {
            return;
        }
        Round first = new Round(request, cluster, null);
        all.forEach(webhooks -> webhooks.forEach(first::ask));
        if (!first.changed) {
            return;
        }
        Object after = request.object() == null ? "" : request.object().deepCopy();
        before.forEach(step -> step.mutate(request, cluster));
        Set<String> again = first.again;
        if (!after.equals(request.object())) {
            again.addAll(first.asked);
        }
        if (!again.isEmpty()) {
            Round second = new Round(request, cluster, again);
            all.forEach(webhooks -> webhooks.forEach(second::ask));
        }
    }

    /** One pass through all webhooks. */
    private final class Round {
        private final AdmissionRequest request;
        private final ClusterReader cluster;
        private final Set<String> only;
        private final boolean all;
        /** The webhooks to reinvoke if the object changes from now on. */
        private final Set<String> asked = new HashSet<>();
        /** The webhooks to reinvoke because the object changed after their call. */
        private final Set<String> again = new HashSet<>();
        private boolean changed;

        Round(AdmissionRequest request, ClusterReader cluster, @org.jspecify.annotations.Nullable Set<String> only) {
            this.request = request;
            this.cluster = cluster;
            this.only = only == null ? Set.of() : Set.copyOf(only);
            this.all = only == null;
        }

        void ask(Webhook webhook) {
            VersionedRequest write = all || only.contains(webhook.id())
                    ? webhook.match(new VersionedRequest(request), cluster, authorizer)
                    : null;
            if (write == null) {
                return;
            }
            WebhookResponse verdict = caller.ask(webhook, write, true);
            if (verdict != null) {
                request.warnings().addAll(verdict.warnings());
                if (verdict.refusal() != null) {
                    throw verdict.refusal();
                }
                if (verdict.patch() != null && apply(webhook, write, verdict.patch())) {
                    changed = true;
                    again.addAll(asked);
                    asked.clear();
                }
            }
            if (webhook.again()) {
                asked.add(webhook.id());
            }
        }

        private boolean apply(Webhook webhook, VersionedRequest write, JsonPatch patch) {
            if (write.object() == null) {
                throw ApiStatus.internal("admission webhook \"" + webhook.name()
                        + "\" attempted to modify the object, which is not supported for this operation");
            }
            try {
                return write.replace(patch.apply(write.object()));
            } catch (StatusException e) {
                throw ApiStatus.internal(e.status().message());
            } catch (DocumentException e) {
                throw ApiStatus.internal(String.valueOf(e.getMessage()));
            }
        }
    }
}
