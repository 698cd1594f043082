package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.ArrayList;
import java.util.List;

/** Negotiates the stream protocol of a SPDY upgrade. */
final class Upgrades {
    /** The value of the Upgrade header. */
    static final String SPDY = "SPDY/3.1";
    /** The header that lists the stream protocols. */
    static final String VERSION = "X-Stream-Protocol-Version";

    private Upgrades() {}

    /**
     * Chooses the first supported protocol that the client offers.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if the request is not a SPDY upgrade or
     *     offers no supported protocol
     */
    static String choose(Exchange exchange, List<String> supported) {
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
            if (supported.contains(name)) {
                return name;
            }
        }
        throw ApiStatus.badRequest("the header " + VERSION + " names " + offered + "; expected one of " + supported);
    }
}
