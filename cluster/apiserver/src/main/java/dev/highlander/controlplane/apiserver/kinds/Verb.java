package dev.highlander.controlplane.apiserver.kinds;

/** A Kubernetes API verb. */
public enum Verb {
    CREATE("create"),
    DELETE("delete"),
    DELETE_COLLECTION("deletecollection"),
    GET("get"),
    LIST("list"),
    PATCH("patch"),
    UPDATE("update"),
    WATCH("watch");

    private final String word;

    Verb(String word) {
        this.word = word;
    }

    /** The verb's name in discovery, authorization and audit logs. */
    public String word() {
        return word;
    }
}
