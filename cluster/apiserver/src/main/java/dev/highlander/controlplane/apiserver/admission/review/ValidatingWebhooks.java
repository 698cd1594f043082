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

/** Lets webhooks refuse objects ({@code ValidatingWebhookConfiguration}), all at the same time; the first refusal in their order is told. */
public final class ValidatingWebhooks implements AdmissionStep {
    private final Compiled<List<Webhook>> configurations;
    private final Questions questions;
    private final Authorizer authorizer;

    /**
     * A step that asks webhooks.
     *
     * @param store where the configurations are
     * @param reviewers asks webhooks
     * @param authorizer knows what users may do, for match conditions that ask
     */
    public ValidatingWebhooks(Store store, Reviewers reviewers, Authorizer authorizer) {
        this.configurations = new Compiled<>(store, "validatingwebhookconfigurations.admissionregistration.k8s.io",
                Webhook::read);
        this.questions = new Questions(reviewers);
        this.authorizer = authorizer;
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        List<List<Webhook>> all = configurations.now();
        if (all.isEmpty() || Questions.isExempt(request.kind().group(), request.kind().plural())) {
            return;
        }
        List<Callable<@Nullable Verdict>> asking = new ArrayList<>();
        ReviewedWrite write = new ReviewedWrite(request);
        for (List<Webhook> webhooks : all) {
            for (Webhook webhook : webhooks) {
                ReviewedWrite meant = webhook.match(write, cluster, authorizer);
                if (meant != null) {
                    // Each has its own: what it makes of the objects is for one thread.
                    ReviewedWrite own = new ReviewedWrite(request).as(meant.kind());
                    asking.add(() -> questions.ask(webhook, own, false));
                }
            }
        }
        for (Verdict verdict : verdicts(asking)) {
            request.warnings().addAll(verdict.warnings());
            if (verdict.refusal() != null) {
                throw verdict.refusal();
            }
        }
    }

    private static List<Verdict> verdicts(List<Callable<@Nullable Verdict>> asking) {
        List<Verdict> verdicts = new ArrayList<>();
        if (asking.isEmpty()) {
            return verdicts;
        }
        try (ExecutorService together = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<@Nullable Verdict> one : together.invokeAll(asking)) {
                Verdict verdict = one.get();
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
