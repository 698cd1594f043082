package dev.highlander.console;

import dev.highlander.console.internal.BufferedResponse;
import dev.highlander.console.internal.SocketOwners;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A console without credentials admits only connections from root and from the account that runs it. */
final class AccountRule {
    private static final Logger log = LoggerFactory.getLogger(AccountRule.class);
    /** The attribute of a connection that has been admitted. */
    private static final String ADMITTED = AccountRule.class.getName();

    private AccountRule() {}

    /** Whether an earlier request on this connection was admitted. Never blocks. */
    static boolean isAdmitted(Request request) {
        return request.getConnectionMetaData().getAttribute(ADMITTED) != null;
    }

    /** Checks the account of a request's connection, and remembers an admission. It reads files, so it blocks. */
    static boolean admit(Request request) {
        ConnectionMetaData connection = request.getConnectionMetaData();
        try {
            if (SocketOwners.OF_THIS_MACHINE.isRootOrOwn((InetSocketAddress) connection.getRemoteSocketAddress(),
                    (InetSocketAddress) connection.getLocalSocketAddress())) {
                connection.setAttribute(ADMITTED, true);
            }
        } catch (IOException e) {
            log.warn("cannot find the account of a connection to the console: {}", e.toString());
        }
        return isAdmitted(request);
    }

    /** The response to every other account. */
    static BufferedResponse refusal(Response response) {
        response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, Authenticator.CHALLENGE);
        return BufferedResponse.error(401,
                "this console has no tokens, so it admits only root and the account that runs"
                        + " it. Anybody else needs a token: `up --require-token` writes one to console-token in its data"
                        + " directory, and console.usersFile names others");
    }
}
