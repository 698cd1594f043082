package dev.highlander.controlplane.apiserver.admission.review;

import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.objects.Compiled;
import dev.highlander.controlplane.apiserver.remote.Reviewers;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ValidatingAdmissionWebhook} plugin. Calls all matching webhooks in parallel, and returns the first denial
 * in configuration order.
 */
public final class ValidatingWebhooks implements AdmissionStep {
    private final Compiled<List<Webhook>> configurations;
    private final WebhookCaller caller;
    private final Authorizer authorizer;

    /**
     * Creates the plugin.
     *
     * @param store holds the webhook configurations
     * @param reviewers the client that calls webhooks
     * @param authorizer backs the CEL variable {@code authorizer} in match conditions
     */
    public ValidatingWebhooks(Store store, Reviewers reviewers, Authorizer authorizer) {
        this.configurations = new Compiled<>(store, "validatingwebhookconfigurations.admissionregistration.k8s.io",
                Webhook::read);
        this.caller = new WebhookCaller(reviewers);
        this.authorizer = authorizer;
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        List<List<Webhook>> all = configurations.now();
        if (all.isEmpty() || WebhookCaller.isExempt(request.kind().group(), request.kind().plural())) {
            return;
        }
        List<Callable<@Nullable WebhookResponse>> asking = new ArrayList<>();
        VersionedRequest write = new VersionedRequest(request);
        for (List<Webhook> webhooks : all) {
            for (Webhook webhook : webhooks) {
                VersionedRequest matched = webhook.match(write, cluster, authorizer);
                if (matched != null) {
                    // One instance per call, because it is not thread-safe.
                    VersionedRequest own = new VersionedRequest(request).as(matched.kind());
                    asking.add(() -> caller.ask(webhook, own, false));
                }
            }
        }
        for (WebhookResponse verdict : verdicts(asking)) {
            request.warnings().addAll(verdict.warnings());
            if (verdict.refusal() != null) {
                throw verdict.refusal();
            }
        }
    }

    private static List<WebhookResponse> verdicts(List<Callable<@Nullable WebhookResponse>> asking) {
        List<WebhookResponse> verdicts = new ArrayList<>();
        if (asking.isEmpty()) {
            return verdicts;
        }
        try (ExecutorService together = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<@Nullable WebhookResponse> one : together.invokeAll(asking)) {
                WebhookResponse verdict = one.get();
                if (verdict != null) {
                    verdicts.add(verdict);
                }
            }
            return verdicts;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while asking webhooks", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StatusException refused) {
                throw refused;
            }
            throw new IllegalStateException("asking a webhook failed", e.getCause());
        }
    }
}
