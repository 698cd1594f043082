package dev.highlander.controlplane.apiserver.endpoint;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.util.List;

/** The supported patch types and their media types. */
enum PatchType {
    /** JSON Patch (RFC 6902). */
    JSON("application/json-patch+json"),
    /** JSON Merge Patch (RFC 7386). */
    MERGE("application/merge-patch+json"),
    /** Strategic merge patch, which custom resources do not support. */
    STRATEGIC("application/strategic-merge-patch+json"),
    /** Server-side apply. */
    APPLY("application/apply-patch+yaml");

    private static final List<String> BUILT_IN = List.of(JSON.mediaType, MERGE.mediaType, STRATEGIC.mediaType,
            APPLY.mediaType);
    private static final List<String> CUSTOM = List.of(JSON.mediaType, MERGE.mediaType, APPLY.mediaType);

    private final String mediaType;

    PatchType(String mediaType) {
        this.mediaType = mediaType;
    }

    /**
     * Returns the patch type that the request's Content-Type names.
     *
     * @throws StatusException 415 if it is unknown or the kind does not support it
     */
    static PatchType of(Exchange exchange, Kind kind) {
        String given = RequestBodies.mediaType(exchange);
        List<String> understood = kind.custom() ? CUSTOM : BUILT_IN;
        for (PatchType form : values()) {
            if (form.mediaType.equals(given)) {
                if (!understood.contains(given)) {
                    throw ApiStatus.unsupportedMediaType(understood);
                }
                return form;
            }
        }
        throw noPatch(understood);
    }

    /** As in Kubernetes, the error for an unknown patch type has empty details, unlike that for an unsupported one. */
    private static StatusException noPatch(List<String> understood) {
        ApiStatus refusal = ApiStatus.unsupportedMediaType(understood).status();
        return new ApiStatus(refusal.code(), refusal.reason(), refusal.message(), ApiStatus.Details.EMPTY).exception();
    }
}
