package dev.highlander.controlplane.apiserver.proxy;

import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.List;

/**
 * What stands for an object's name before {@code /proxy}: {@code NAME}, {@code NAME:PORT} or {@code SCHEME:NAME:PORT}.
 *
 * @param scheme {@code http} or {@code https}
 * @param name the object's name
 * @param port a number or, for services, a name; empty: the only or the first
 */
public record ProxyName(String scheme, String name, String port) {
    /**
     * Takes the parts apart.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if it has another form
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
