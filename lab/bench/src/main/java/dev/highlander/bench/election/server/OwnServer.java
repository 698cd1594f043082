package dev.highlander.bench.election.server;

import dev.highlander.bench.election.ElectionException;
import java.io.IOException;

/** The base class of servers that the benchmark starts itself, and can therefore stop, restart and pause. */
abstract class OwnServer implements StoreServer {
    final ServerProcess process;

    /** Takes ownership of the server's process. */
    OwnServer(ServerProcess process) {
        this.process = process;
    }

    @Override
    public void stop(boolean abruptly) throws ElectionException, IOException, InterruptedException {
        process.stop(abruptly);
    }

    @Override
    public void start() throws ElectionException, IOException, InterruptedException {
        process.start();
    }

    @Override
    public void freeze() throws IOException, InterruptedException {
        process.child().freeze();
    }

    @Override
    public void thaw() throws IOException, InterruptedException {
        process.child().thaw();
    }

    @Override
    public void close() {
        process.close();
    }
}
