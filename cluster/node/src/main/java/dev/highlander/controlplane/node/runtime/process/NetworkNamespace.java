package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.AddressRange;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.ProgramResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pod's named network namespace (ip-netns(8)), connected to the host by a veth(4) pair. Everything created either
 * carries the name or disappears with the namespace, so {@link #delete} needs no record to clean up after a crash.
 *
 * @param name as {@code ip netns} lists it
 */
record NetworkNamespace(String name) {
    private static final Logger log = LoggerFactory.getLogger(NetworkNamespace.class);

    /** The index in the range of the host's address on every link. Pods get the following ones, except the last. */
    private static final int GATEWAY = 1;
    private static final String LINK = "hl";
    /** Locally administered. Without a fixed MAC address, udev may change it after the pod has cached it. */
    private static final String HARDWARE_ADDRESS = "02:48:4c:00:00:01";

    static NetworkNamespace of(PodUid pod) {
        return new NetworkNamespace("highlander-" + pod.value());
    }

    /** Whether a host interface belongs to a pod. */
    static boolean isOurs(String link) {
        return link.matches(LINK + "[0-9a-f]{8}");
    }

    Path file() {
        return Path.of("/run/netns", name);
    }

    /** The prefix that runs a command in this namespace. */
    List<String> nsenterPrefix() {
        return List.of("nsenter", "--net=" + file());
    }

    /** Creates the namespace and returns its address. After a failure the caller must call {@link #delete}. */
    String create(AddressRange range) throws IOException, InterruptedException {
        run("ip netns add " + name);
        int index = claim(range);
        String link = link(range, index);
        String address = range.address(index);
        String gateway = range.address(GATEWAY);
        run("ip address add " + gateway + " peer " + address + " dev " + link);
        run("ip link set " + link + " up");
        Files.writeString(Path.of("/proc/sys/net/ipv4/conf", link, "forwarding"), "1");
        inside("ip link set lo up");
        inside("ip address add " + address + " peer " + gateway + " dev eth0");
        inside("ip link set eth0 up");
        inside("ip route add default via " + gateway);
        if (hasFirewall()) {
            // Appended, so that the administrator's rules take precedence.
            String mark = " -m comment --comment " + name;
            run("iptables -w -A FORWARD -i " + link + mark + " -j ACCEPT");
            run("iptables -w -A FORWARD -o " + link + " -m conntrack --ctstate RELATED,ESTABLISHED" + mark
                    + " -j ACCEPT");
            run("iptables -w -t nat -A POSTROUTING -s " + address + " ! -d " + range + mark + " -j MASQUERADE");
        }
        return address;
    }

    /** Deletes the namespace, even if it is incomplete. Idempotent. */
    void delete() throws IOException, InterruptedException {
        if (!Files.exists(file())) {
            return;
        }
        if (hasFirewall()) {
            deleteRules("filter", "FORWARD");
            deleteRules("nat", "POSTROUTING");
        }
        try {
            // The kernel would delete it asynchronously, and the address is taken until then.
            inside("ip link delete eth0");
        } catch (IOException e) {
            log.debug("network {} had no link yet: {}", name, e.getMessage());
        }
        run("ip netns delete " + name);
    }

    /** Whether iptables is available for NAT. */
    static boolean hasFirewall() throws InterruptedException {
        try {
            run("iptables -w -t nat -S POSTROUTING");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Allocates an address. Links are named after their address and link names are unique, so all nodes of a host can
     * share a range.
     */
    private int claim(AddressRange range) throws IOException, InterruptedException {
        int usable = range.size() - GATEWAY - 2;
        for (int tried = 0; tried < usable; tried++) {
            int index = GATEWAY + 1 + Math.floorMod((long) name.hashCode() + tried, usable);
            try {
                run("ip link add " + link(range, index) + " address " + HARDWARE_ADDRESS
                        + " type veth peer name eth0 netns " + name);
                return index;
            } catch (IOException e) {
                if (!String.valueOf(e.getMessage()).contains("File exists")) {
                    throw e;
                }
            }
        }
        throw new IOException("all " + usable + " addresses for pods in " + range + " are taken");
    }

    private static String link(AddressRange range, int index) {
        return LINK + HexFormat.of().toHexDigits(range.base() + index);
    }

    private void deleteRules(String table, String chain) throws IOException, InterruptedException {
        String iptables = "iptables -w -t " + table;
        for (String rule : run(iptables + " -S " + chain).replace("\"", "").lines().toList()) {
            if (rule.contains(" --comment " + name + " ")) {
                run(iptables + rule.replaceFirst("-A", " -D"));
            }
        }
    }

    private void inside(String command) throws IOException, InterruptedException {
        run(String.join(" ", nsenterPrefix()) + " " + command);
    }

    /** Runs a space-separated command without a shell, and returns its output. */
    private static String run(String command) throws IOException, InterruptedException {
        // Through env, as Java would search its own path, which often lacks /usr/sbin.
        ProcessBuilder builder = new ProcessBuilder("env", "-i", "PATH=" + Machine.PATH).redirectErrorStream(true);
        builder.command().addAll(List.of(command.split(" ", -1)));
        ProgramResult result = ProgramResult.of(builder, Machine.TIMEOUT);
        if (result.exitCode() != 0) {
            throw new IOException(command + ": " + result.output().strip().replace('\n', ' '));
        }
        return result.output();
    }
}
