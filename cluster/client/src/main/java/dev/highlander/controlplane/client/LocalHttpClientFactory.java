package dev.highlander.controlplane.client;

import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.http.Handler;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.utils.ImpersonatorInterceptor;
import java.util.Map;

/** Creates fabric8 HTTP clients that call a {@link Handler} directly. */
final class LocalHttpClientFactory implements HttpClient.Factory {
    private final Handler handler;
    private final TrustedUser user;

    LocalHttpClientFactory(Handler handler, TrustedUser user) {
        this.handler = handler;
        this.user = user;
    }

    @Override
    public LocalHttpClientBuilder newBuilder() {
        return new LocalHttpClientBuilder(this);
    }

    @Override
    public LocalHttpClientBuilder newBuilder(Config config) {
        // Skip TLS, proxies, tokens and compatibility retries: they slow down startup and do not apply in process.
        LocalHttpClientBuilder builder = newBuilder();
        // fabric8 reads the retry limit from this tag, and retries ten times without it.
        builder.tag(config.getRequestConfig());
        builder.addOrReplaceInterceptor(ImpersonatorInterceptor.NAME,
                new ImpersonatorInterceptor(config.getRequestConfig()));
        Map<String, String> headers = config.getCustomHeaders();
        if (headers != null && !headers.isEmpty()) {
            builder.addOrReplaceInterceptor("headers", new Interceptor() {
                @Override
                public void before(BasicBuilder request, HttpRequest unchanged, RequestTags tags) {
                    headers.forEach(request::setHeader);
                }
            });
        }
        return builder;
    }

    LocalTransport newTransport() {
        return new LocalTransport(handler, user);
    }
}
