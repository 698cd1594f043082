package dev.highlander.reconcile.informer;

/** Content negotiation for metadata-only responses ({@code PartialObjectMetadata}, KEP-2334). */
public final class PartialMetadata {
    /** The Accept header for the metadata of an object or a watch, with whole objects as the fallback. */
    public static final String ACCEPT = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,"
            + "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";
    /** The same for a list. Kubernetes takes the first type that it knows, and refuses a list as a single object. */
    public static final String ACCEPT_LIST = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";

    private PartialMetadata() {}
}
