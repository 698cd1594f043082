package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.ArrayList;
import java.util.List;

/** How clients that speak SPDY say what they want to speak over it. */
final class Upgrades {
    /** The protocol below. */
    static final String SPDY = "SPDY/3.1";
    /** The header that names what is spoken over it. */
    static final String VERSION = "X-Stream-Protocol-Version";

    private Upgrades() {}

    /**
     * Chooses the first of the client's protocols that is spoken here.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if the client does not want to change to SPDY, or none
     *     of its protocols is spoken
     */
    static String choose(Exchange exchange, List<String> spoken) {
        if (!exchange.wants(SPDY)) {
            throw ApiStatus.badRequest("Upgrade request required");
        }
        List<String> offered = new ArrayList<>();
        for (String header : exchange.headers(VERSION)) {
            for (String name : header.split(",", -1)) {
                offered.add(name.strip());
            }
        }
        for (String name : offered) {
            if (spoken.contains(name)) {
                return name;
            }
        }
        throw ApiStatus.badRequest("the header " + VERSION + " names " + offered + "; expected one of " + spoken);
    }
}
