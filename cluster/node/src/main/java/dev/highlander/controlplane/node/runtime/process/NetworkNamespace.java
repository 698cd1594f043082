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
 * The kernel's side of a pod's own network: a named namespace (ip-netns(8)) with its own loopback, and a pair of virtual links (veth(4)) by
 * which the machine routes to it. All that is made bears the name or dies with the namespace, so {@link #delete} needs no record of how far a
 * killed process had come.
 *
 * @param name as {@code ip netns} lists it
 */
record NetworkNamespace(String name) {
    private static final Logger log = LoggerFactory.getLogger(NetworkNamespace.class);

    /** The machine's own address on every link, as an index in the range; pods have those after it, but for the last. */
    private static final int GATEWAY = 1;
    private static final String LINK = "hl";
    /** Locally administered. A link that is given none may get another from udev after the pod has learned the first. */
    private static final String HARDWARE_ADDRESS = "02:48:4c:00:00:01";

    static NetworkNamespace of(PodUid pod) {
        return new NetworkNamespace("highlander-" + pod.value());
    }

    /** Whether a link of the machine leads to a pod. */
    static boolean isOurs(String link) {
        return link.matches(LINK + "[0-9a-f]{8}");
    }

    Path file() {
        return Path.of("/run/netns", name);
    }

    /** What to put before a command that is to run inside. */
    List<String> entrance() {
        return List.of("nsenter", "--net=" + file());
    }

    /**
     * Makes it; after a failure the caller deletes what there is of it.
     *
     * @return its address
     */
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
            // Appended: what the machine's operator forbids stays forbidden.
            String mark = " -m comment --comment " + name;
            run("iptables -w -A FORWARD -i " + link + mark + " -j ACCEPT");
            run("iptables -w -A FORWARD -o " + link + " -m conntrack --ctstate RELATED,ESTABLISHED" + mark
                    + " -j ACCEPT");
            run("iptables -w -t nat -A POSTROUTING -s " + address + " ! -d " + range + mark + " -j MASQUERADE");
        }
        return address;
    }

    /** Takes away whatever there is of it. Idempotent. */
    void delete() throws IOException, InterruptedException {
        if (!Files.exists(file())) {
            return;
        }
        if (hasFirewall()) {
            deleteRules("filter", "FORWARD");
            deleteRules("nat", "POSTROUTING");
        }
        try {
            // The kernel would do that too, but some time later, and the address is taken until then.
            inside("ip link delete eth0");
        } catch (IOException e) {
            log.debug("network {} had no link yet: {}", name, e.getMessage());
        }
        run("ip netns delete " + name);
    }

    /** Whether addresses can be translated for the way beyond this machine. */
    static boolean hasFirewall() throws InterruptedException {
        try {
            run("iptables -w -t nat -S POSTROUTING");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** A link is named after its address, and the kernel gives a name to one link only: so all nodes of a machine can share a range. */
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
        run(String.join(" ", entrance()) + " " + command);
    }

    /** Runs words that are parted by blanks, without a shell, and returns what they say. */
    private static String run(String command) throws IOException, InterruptedException {
        // Through env, as Java would search its own path, which often lacks /usr/sbin.
        ProcessBuilder builder = new ProcessBuilder("env", "-i", "PATH=" + Machine.PATH).redirectErrorStream(true);
        builder.command().addAll(List.of(command.split(" ", -1)));
        ProgramResult result = ProgramResult.of(builder, Machine.PATIENCE);
        if (result.exitCode() != 0) {
            throw new IOException(command + ": " + result.output().strip().replace('\n', ' '));
        }
        return result.output();
    }
}
