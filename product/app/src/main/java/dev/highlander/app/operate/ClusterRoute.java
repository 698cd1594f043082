package dev.highlander.app.operate;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.operate.ConsoleClient.Connection;
import dev.highlander.app.operate.ConsoleClient.Connector;
import org.jspecify.annotations.Nullable;

/**
 * Chooses between a controller's console and the API server. The first connection decides, before any order is sent. It never switches later, because
 * an order whose response was lost may have been carried out.
 */
final class ClusterRoute implements Connector {
    private final PortForwards console;
    private final Connector apiServer;
    private @Nullable Connector chosen;

    ClusterRoute(PortForwards console, Connector apiServer) {
        this.console = console;
        this.apiServer = apiServer;
    }

    @Override
    public Connection connect() throws InterruptedException {
        if (chosen != null) {
            return chosen.connect();
        }
        chosen = console;
        try {
            return console.connect();
        } catch (UserError e) {
            if (!console.isOutOfReach()) {
                throw e;
            }
            chosen = apiServer;
            try {
                return apiServer.connect();
            } catch (UserError refusal) {
                throw new UserError(refusal.getMessage() + "\nnor can a console be reached: " + e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        console.close();
    }
}
