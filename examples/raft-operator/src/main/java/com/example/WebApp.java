package com.example;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.List;

/** The custom resource of crd.yaml. */
@Group("example.com")
@Version("v1")
public class WebApp extends CustomResource<WebApp.Spec, WebApp.Status> implements Namespaced {
    @JsonIgnoreProperties(ignoreUnknown = true) // a newer CRD may have more fields
    public record Spec(String image, List<String> command, int replicas, int port) {}

    /** {@code leader} and {@code epoch} are those of the replica that wrote this status. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Status(long observedGeneration, int readyReplicas, String leader, long epoch) {}
}
