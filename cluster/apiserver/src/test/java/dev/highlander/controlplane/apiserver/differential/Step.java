package dev.highlander.controlplane.apiserver.differential;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * One request of a {@link Scenario}.
 *
 * @param subresource empty, or with its leading slash
 * @param query further parameters, each with its leading ampersand
 */
record Step(Action action, String subresource, String query, JsonNode body) {
    /** What a step does, with its HTTP method and media type. */
    enum Action {
        /** Replaces the CRD's only version with the body. */
        DEFINE("PATCH", "application/json-patch+json"),
        CREATE("POST", "application/json"),
        CREATE_IF_ABSENT("POST", "application/json"),
        GET("GET", "application/json"),
        UPDATE("PUT", "application/json"),
        MERGE_PATCH("PATCH", "application/merge-patch+json"),
        JSON_PATCH("PATCH", "application/json-patch+json"),
        STRATEGIC_PATCH("PATCH", "application/strategic-merge-patch+json"),
        APPLY("PATCH", "application/apply-patch+yaml"),
        DELETE("DELETE", "application/json");

        final String method;
        final String mediaType;

        Action(String method, String mediaType) {
            this.method = method;
            this.mediaType = mediaType;
        }
    }

    @Override
    public String toString() {
        return action + subresource + query + " " + body;
    }
}
