package dev.highlander.app.doctor;

import dev.highlander.app.controller.ConfiguredCertificate;
import dev.highlander.reconcile.connection.KubeconfigException;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.resources.config.HighlanderConfig;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.CertUtils;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks that the configured certificates are readable, valid, and not about to expire. */
record CertificateCheck(HighlanderConfig config, InstantSource clock) implements Check {
    private static final Duration NOTICE = Duration.ofDays(30);

    @Override
    public List<Finding> run() {
        List<Finding> found = new ArrayList<>(kubeconfig());
        ConfiguredCertificate.of(config).forEach(each -> found.add(file(each.setting(), each.file(), each.bundle())));
        return Finding.orOk(found, "none is configured");
    }

    private List<Finding> kubeconfig() {
        Config kube;
        try {
            kube = config.cluster().kubeconfig().map(Kubeconfigs::read).orElseGet(Kubeconfigs::ambient);
        } catch (KubeconfigException e) {
            return List.of(Finding.skip("the kubeconfig's are not checked", "make the kubeconfig usable first"));
        }
        List<Finding> found = new ArrayList<>();
        if (kube.getCaCertData() != null || kube.getCaCertFile() != null) {
            found.add(judge("the cluster's CA", kube.getCaCertData(), kube.getCaCertFile(), true));
        }
        if (kube.getClientCertData() != null || kube.getClientCertFile() != null) {
            found.add(judge("the kubeconfig's client certificate", kube.getClientCertData(), kube.getClientCertFile(),
                    false));
        }
        return Collections.unmodifiableList(found);
    }

    private Finding file(String setting, Path file, boolean bundle) {
        return judge(setting + " (" + file + ")", null, file.toString(), bundle);
    }

    /**
     * A CA bundle is judged by its last expiry, since it may still contain an old CA. A chain is judged by its first.
     */
    private Finding judge(String what, @Nullable String data, @Nullable String file, boolean bundle) {
        List<X509Certificate> certificates;
        try {
            certificates = CertificateFactory.getInstance("X.509")
                    .generateCertificates(CertUtils.getInputStreamFromDataOrFile(data, file)).stream()
                    .map(X509Certificate.class::cast).sorted(Comparator.comparing(X509Certificate::getNotAfter))
                    .toList();
        } catch (IOException | CertificateException e) {
            return Finding.fail(what + " cannot be read: " + e, "provide a readable certificate in PEM");
        }
        if (certificates.isEmpty()) {
            return Finding.fail(what + " holds no certificate", "provide a certificate in PEM");
        }
        X509Certificate certificate = bundle ? certificates.getLast() : certificates.getFirst();
        Instant begins = certificate.getNotBefore().toInstant();
        Instant ends = certificate.getNotAfter().toInstant();
        Instant now = clock.instant();
        if (now.isAfter(ends)) {
            return Finding.fail(what + " expired at " + ends, "renew it, and restart the controller");
        }
        if (now.isBefore(begins)) {
            return Finding.fail(what + " is not valid before " + begins,
                    "check this machine's clock, and the issuer's");
        }
        // A short-lived certificate is always near its end.
        Duration notice = Collections.min(List.of(NOTICE, Duration.between(begins, ends).dividedBy(5)));
        return now.plus(notice).isAfter(ends)
                ? Finding.warn(what + " expires at " + ends, "renew it before then")
                : Finding.ok(what + " is valid until " + ends);
    }
}
