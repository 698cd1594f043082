package dev.highlander.e2e.csi;

import dev.highlander.e2e.Command;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An ext4 image that nodes attach as its {@link Mode} allows. What is mounted is always read from the kernel, so a node that boots has lost its mounts.
 * Every operation is idempotent, as CSI demands.
 */
public final class Disk {
    /** A loop device of its own gives the node its own page cache. Detached while it is mounted, the device is released with its last mount. */
    private static final String MOUNT = """
            device=$(losetup --find --show "$1")
            trap 'losetup --detach "$device"' EXIT
            mount -t ext4 "$device" "$2"
            """;

    private final String name;
    private final Mode mode;
    private final Path image;
    private final Map<String, Node> nodes;
    private final InstantSource clock;
    /** Guarded by {@code this}, as are the next three. */
    private final List<Event> events = new ArrayList<>();
    private final List<String> hazards = new ArrayList<>();
    private final Set<String> attachedTo = new LinkedHashSet<>();
    private boolean busy;

    /** What the driver does with a disk. */
    public enum Operation {
        ATTACH,
        STAGE,
        PUBLISH,
        UNPUBLISH,
        UNSTAGE,
        /** The part of a detach that cuts off a node that has not unstaged. */
        FENCE,
        DETACH
    }

    /** An operation that has changed something, and when it had ended. */
    public record Event(Instant time, Operation operation, String node) {}

    Disk(String name, Mode mode, Path image, Map<String, Node> nodes, InstantSource clock) {
        this.name = name;
        this.mode = mode;
        this.image = image;
        this.nodes = nodes;
        this.clock = clock;
        Command.run("", List.of("mkfs.ext4", "-q", "-b", "4096", image.toString(), "256M")).succeeded();
    }

    /** Also the name of its PersistentVolume, its volume handle and its storage class. */
    public String name() {
        return name;
    }

    public Mode mode() {
        return mode;
    }

    public Path image() {
        return image;
    }

    public synchronized List<Event> events() {
        return List.copyOf(events);
    }

    /** What must never happen to a guarded pod's volume: a fence under a running program, a pod on a stale mount, or two writable mounts. */
    public synchronized List<String> hazards() {
        return List.copyOf(hazards);
    }

    /** The node that has had it for longest. */
    public synchronized Optional<String> attachedTo() {
        return attachedTo.stream().findFirst();
    }

    /** While it is set, every detach fails. */
    public synchronized void setBusy(boolean failing) {
        busy = failing;
    }

    /** Its mounts on a node, stale ones included: the staged one, then those of pods. */
    public List<String> mountsOn(String node) {
        return node(node).mountPoints(loopDevices());
    }

    public List<String> loopDevices() {
        return Command.run("", List.of("losetup", "--noheadings", "--output", "NAME", "--associated", image.toString()))
                .succeeded().lines().map(String::strip).toList();
    }

    /** Returns false if the driver refuses, because it is attached to another node. */
    synchronized boolean attach(String node) {
        if (!mode.tracksAttachment()) {
            return true;
        }
        if ((attachedTo.isEmpty() || mode == Mode.PERMISSIVE) && attachedTo.add(node)) {
            record(Operation.ATTACH, node);
        }
        return attachedTo.contains(node);
    }

    /** Returns false while the detach hangs. */
    synchronized boolean detach(String node) {
        if (!attachedTo.contains(node)) {
            return true;
        }
        List<String> mounts = mountsOn(node);
        if (busy || (!mounts.isEmpty() && mode == Mode.HANGING)) {
            return false;
        }
        if (!mounts.isEmpty() && mode != Mode.NO_FENCE) {
            String staged = mounts.getFirst();
            List<String> processes = node(node).processesIn(staged);
            if (!processes.isEmpty()) {
                hazards.add("fenced on " + node + " under the running processes " + processes);
            }
            node(node).unplug(staged);
            record(Operation.FENCE, node);
        }
        attachedTo.remove(node);
        record(Operation.DETACH, node);
        return true;
    }

    /** Like real drivers, it assumes that an existing mount is valid. */
    synchronized void stage(String node, String path) {
        if (mountsOn(node).contains(path)) {
            return;
        }
        if (mode.tracksAttachment() && !attachedTo.contains(node)) {
            throw new IllegalStateException("disk " + name + " is not attached to " + node);
        }
        for (String other : nodes.keySet()) {
            if (mountsOn(other).stream().anyMatch(mount -> isWritable(other, mount))) {
                hazards.add("staged on " + node + " while writable on " + other);
            }
        }
        node(node).shell(MOUNT, image.toString(), path).succeeded();
        record(Operation.STAGE, node);
    }

    synchronized void publish(String node, String staged, String path, boolean readOnly) {
        List<String> mounts = mountsOn(node);
        if (mounts.contains(path)) {
            return;
        }
        if (!mounts.contains(staged)) {
            throw new IllegalStateException("disk " + name + " is not staged on " + node + " at " + staged);
        }
        node(node).shell("mkdir -p \"$2\"; mount -o \"$3\" \"$1\" \"$2\"", staged, path, readOnly ? "bind,ro" : "bind")
                .succeeded();
        if (!isWritable(node, staged)) {
            hazards.add("published from a stale mount on " + node);
        }
        record(Operation.PUBLISH, node);
    }

    synchronized void unpublish(String node, String path) {
        unmount(node, path, Operation.UNPUBLISH);
        node(node).shell("[ ! -d \"$1\" ] || rmdir \"$1\"", path).succeeded();
    }

    synchronized void unstage(String node, String path) {
        unmount(node, path, Operation.UNSTAGE);
    }

    private void unmount(String node, String path, Operation operation) {
        if (mountsOn(node).contains(path)) {
            node(node).shell("umount \"$1\"", path).succeeded();
            record(operation, node);
        }
    }

    private boolean isWritable(String node, String mount) {
        return node(node).shell("rm \"$(mktemp -p \"$1\")\"", mount).exitCode() == 0;
    }

    private Node node(String node) {
        return Optional.ofNullable(nodes.get(node))
                .orElseThrow(() -> new IllegalArgumentException("found " + node + ", expected " + nodes.keySet()));
    }

    private void record(Operation operation, String node) {
        events.add(new Event(clock.instant(), operation, node));
    }
}
