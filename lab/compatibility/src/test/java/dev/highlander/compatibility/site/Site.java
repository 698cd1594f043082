package dev.highlander.compatibility.site;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import org.jspecify.annotations.Nullable;

/** A test custom resource for a web page and its servers. */
@Group("web.example.com")
@Version("v1")
public class Site extends CustomResource<Site.Spec, Site.Status> implements Namespaced {
    /** The desired state. */
    public static class Spec {
        /** What the page says. */
        public String text = "";
        /** How many servers. */
        public int replicas = 1;
        /** A secret that the servers use; they are replaced when it changes. */
        public @Nullable String secret;
    }

    /** The observed state. */
    public static class Status {
        /** How many servers are ready. */
        public int ready;
        /** What the page says now. */
        public String text = "";
    }
}
