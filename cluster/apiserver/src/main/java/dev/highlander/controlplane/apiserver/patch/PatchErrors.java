package dev.highlander.controlplane.apiserver.patch;

import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;

/** Builds the API errors for rejected patches. */
final class PatchErrors {
    private PatchErrors() {}

    /** 400: the patch is malformed. */
    static StatusException malformed(String message) {
        return ApiStatus.badRequest(message);
    }

    /** 422: the patch cannot be applied to this document. */
    static StatusException inapplicable(String message) {
        return new ApiStatus(422, "Invalid",
                "the server rejected our request due to an error in our request: " + message, ApiStatus.Details.EMPTY)
                .exception();
    }

    /** 413: the patch exceeds a limit. */
    static StatusException tooMuch(String message) {
        return new ApiStatus(413, "RequestEntityTooLarge", "Request entity too large: " + message,
                ApiStatus.Details.EMPTY)
                .exception();
    }
}
