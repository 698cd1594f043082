package dev.highlander.controlplane.apiserver.proxy;

import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.List;

/**
 * The object name in a proxy URL: {@code NAME}, {@code NAME:PORT} or {@code SCHEME:NAME:PORT}.
 *
 * @param scheme {@code http} or {@code https}
 * @param name the object's name
 * @param port a port number or a Service's port name; empty for the default port
 */
public record ProxyName(String scheme, String name, String port) {
    /**
     * Parses the name.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if it is malformed
     */
    public static ProxyName parse(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length > 3 || (parts.length == 3 && !List.of("", "http", "https").contains(parts[0]))) {
            throw ApiStatus.badRequest("invalid proxy request \"" + text
                    + "\": expected NAME, NAME:PORT or SCHEME:NAME:PORT with the scheme http or https");
        }
        return switch (parts.length) {
            case 1 -> new ProxyName("http", parts[0], "");
            case 2 -> new ProxyName("http", parts[0], parts[1]);
            default -> new ProxyName(parts[0].isEmpty() ? "http" : parts[0], parts[1], parts[2]);
        };
    }
}
