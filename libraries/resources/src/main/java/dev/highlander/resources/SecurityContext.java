package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.List;
import java.util.Optional;

/** A container's security context, as in Kubernetes. Omitted fields take the defaults of the image and the cluster. */
public record SecurityContext(
        @Field(doc = "Whether the container is privileged.") Optional<Boolean> privileged,
        @Field(doc = "The UID that the container runs as.", min = 0) Optional<Long> runAsUser,
        @Field(doc = "The GID that the container runs as.", min = 0) Optional<Long> runAsGroup,
        @Field(doc = "Whether the container must run as a user other than root.") Optional<Boolean> runAsNonRoot,
        @Field(doc = "Whether the root file system is read-only.") Optional<Boolean> readOnlyRootFilesystem,
        @Field(doc = "Whether a process can gain more privileges than its parent.") Optional<Boolean> allowPrivilegeEscalation,
        @Field(doc = "Linux capabilities to add or drop.") Optional<Capabilities> capabilities,
        @Field(doc = "The seccomp profile.") Optional<SeccompProfile> seccompProfile) {

    /** Linux capabilities, such as {@code NET_BIND_SERVICE} or {@code ALL}. */
    public record Capabilities(
            @Field(doc = "Capabilities to add.", format = Format.FILLED, max = 100) List<String> add,
            @Field(doc = "Capabilities to drop.", format = Format.FILLED, max = 100) List<String> drop) {}

    /** The seccomp profile, which restricts a container's system calls. */
    public record SeccompProfile(
            @Field(doc = "RuntimeDefault, Unconfined or Localhost.", presence = Field.Presence.REQUIRED) Type type,
            @Field(doc = "The path of the profile on the node, for the type Localhost.", format = Format.FILLED) Optional<String> localhostProfile) {

        /** Where the profile is from. */
        public enum Type {
            /** The container runtime's default profile. */
            RuntimeDefault,
            /** No profile. */
            Unconfined,
            /** A profile file on the node. */
            Localhost
        }
    }
}
