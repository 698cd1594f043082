package dev.highlander.guard.agent;

import dev.highlander.guard.agent.PodLayout.Variable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;
import java.util.Optional;

/**
 * Finds a holder to which nobody can connect. Its readiness probe cannot, because it runs inside the pod.
 *
 * <p>A standby that cannot connect to the probe's port says so in an annotation on the holder's pod. The holder then tries the same port of that standby,
 * and hands over only if that gets through. So a NetworkPolicy or a partition that blocks both directions moves nothing.
 */
final class InboundCheck {
    /** The holder's epoch, and the address of the standby. */
    static final String ANNOTATION = "guard.highlander.plexobject.io/unreachable-from";
    private static final int FAILURES = 3;
    private static final int TIMEOUT_MILLIS = 2000;

    private final Network network;
    private long epoch;
    private int failures;
    /** False after a hand-over until a holder has been reached: a policy that isolates every holder must not move the program for ever. */
    private boolean mayReport = true;
    private String checked = "";

    /** The pod's network. */
    interface Network {
        /** Whether a connection is accepted or refused, as opposed to dropped. */
        boolean reaches(String ip, int port);
    }

    InboundCheck(Network network) {
        this.network = network;
    }

    static boolean connect(String ip, int port) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(ip), port), TIMEOUT_MILLIS);
            return true;
        } catch (ConnectException _) {
            // Refused. The kernel's connect timeout has the same type, but ours expires before it.
            return true;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    /** As a standby: tries the holder, and returns the annotation to write on its pod, if any. */
    Optional<String> report(PodView own, PodView holder, long holderEpoch) {
        int port = port(holder);
        if (port == 0 || port != port(own) || !holder.isServing()) {
            return Optional.empty();
        }
        failures = holderEpoch == epoch ? failures : 0;
        epoch = holderEpoch;
        if (network.reaches(holder.ip(), port)) {
            failures = 0;
            mayReport = true;
        } else if (++failures >= FAILURES && mayReport) {
            mayReport = false;
            return Optional.of(epoch + " " + own.ip());
        }
        return Optional.empty();
    }

    /** As the holder: whether a standby that can be reached has reported this pod as unreachable. */
    boolean isConfirmed(PodView own, long ownEpoch) {
        String report = own.annotation(ANNOTATION);
        List<String> words = List.of(report.split(" ", -1));
        if (words.size() != 2 || !words.getFirst().equals(Long.toString(ownEpoch)) || report.equals(checked)) {
            return false;
        }
        if (!network.reaches(words.getLast(), port(own))) {
            checked = report;
            return false;
        }
        mayReport = false;
        return true;
    }

    private static int port(PodView pod) {
        String text = pod.variable(Variable.GUARD_READINESS_PORT);
        return text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
    }
}
