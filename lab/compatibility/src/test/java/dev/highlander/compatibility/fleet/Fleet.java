package dev.highlander.compatibility.fleet;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.List;

/** A test custom resource with a variable number of ships and an optional harbour. */
@Group("sea.example.com")
@Version("v1")
public class Fleet extends CustomResource<Fleet.Spec, Fleet.Status> implements Namespaced {
    /** The desired state. */
    public static class Spec {
        /** The ships' names. */
        public List<String> ships = List.of();
        /** Whether they have a harbour. */
        public boolean harbour;
    }

    /** The observed state. */
    public static class Status {
        /** How many ships there are. */
        public int ships;
        /** The operator replica that reconciled the fleet. */
        public String admiral = "";
    }
}
