package dev.highlander.bench.api;

import java.nio.charset.StandardCharsets;

/** A JSON template for objects that differ only in their names. */
final class ObjectTemplate {
    /** The size of a ConfigMap's value in bytes. */
    private static final int VALUE = 1024;
    static final String PADDING = "highlander".repeat(VALUE / 10 + 1).substring(0, VALUE);

    /** ConfigMaps with 1 KiB in one key. */
    static final ObjectTemplate CONFIG_MAP = new ObjectTemplate("configmaps",
            ascii("{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\""),
            ascii("\"},\"data\":{\"value\":\"" + PADDING + "\"}}"));

    /** Pods that name a nonexistent scheduler, and so stay pending. */
    static final ObjectTemplate POD = new ObjectTemplate("pods",
            ascii("{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\""),
            ascii("""
                    ","labels":{"app":"bench"}},"spec":{"schedulerName":"nobody","automountServiceAccountToken":false,\
                    "containers":[{"name":"main","image":"bench","command":["sleep","1000000"],\
                    "resources":{"requests":{"cpu":"10m","memory":"16Mi"}}}]}}"""));

    private final String resource;
    private final byte[] before;
    private final byte[] after;

    private ObjectTemplate(String resource, byte[] before, byte[] after) {
        this.resource = resource;
        this.before = before;
        this.after = after;
    }

    /** The plural resource name. */
    String resource() {
        return resource;
    }

    /** The JSON before the name. Callers must not modify it. */
    byte[] before() {
        return before;
    }

    /** The JSON after the name. Callers must not modify it. */
    byte[] after() {
        return after;
    }

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
