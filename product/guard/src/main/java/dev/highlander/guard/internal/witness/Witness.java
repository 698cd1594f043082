package dev.highlander.guard.internal.witness;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One start of a standby's agent or of a controller, as a Lease names it.
 *
 * @param name for people
 * @param place where only one process runs at a time, such as a pod's uid. A process there knows that those before it are gone
 * @param id new at every start
 * @param node empty outside the cluster
 * @param zone empty if it is not known
 */
public record Witness(String name, String place, String id, String host, int port, String node, String zone) {
    private static final int PARTS = 7;
    private static final String AGENT = "pod-";
    /** A holder of 0.10.0 sends no heartbeats and lists at most two witnesses unless all ids end with it. Later ones do not read it. */
    private static final String KNOWS_HEARTBEATS = "-m";
    private static final Pattern SEPARATOR = Pattern.compile("[\\s,]");
    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

    /** Replaces the characters that separate the entries of a list. */
    public Witness {
        name = SEPARATOR.matcher(name).replaceAll("_");
        place = SEPARATOR.matcher(place).replaceAll("_");
    }

    /** The id for a pod's agent, whose name and place are its pod's name and uid. */
    public static String agentId(String random) {
        return AGENT + controllerId(random);
    }

    /** The id for a controller. */
    public static String controllerId(String random) {
        return random + KNOWS_HEARTBEATS;
    }

    /** Whether it is known to be a pod in the Lease's namespace. */
    public boolean isAgent() {
        return id.startsWith(AGENT);
    }

    /** Reads what {@link #format} wrote, without entries that are malformed. */
    public static List<Witness> parse(String list) {
        return Arrays.stream(list.split(" ", -1)).map(entry -> entry.split(",", -1))
                .filter(parts -> parts.length >= PARTS && PORT.matcher(parts[4]).matches()
                        && Integer.parseInt(parts[4]) <= 65_535)
                .map(parts -> new Witness(parts[0], parts[1], parts[2], parts[3], Integer.parseInt(parts[4]), parts[5],
                        parts[6]))
                .toList();
    }

    static String format(Collection<Witness> witnesses) {
        return witnesses.stream().map(one -> String.join(",", one.name, one.place, one.id, one.host,
                Integer.toString(one.port), one.node, one.zone)).collect(Collectors.joining(" "));
    }

    static List<Witness> union(List<Witness> first, List<Witness> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    /** This witness, to be asked at the address of its successor. */
    Witness at(Witness successor) {
        return new Witness(name, place, id, successor.host, successor.port, node, zone);
    }
}
