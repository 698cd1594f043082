package dev.highlander.ownership.raft.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A DNS resolver without a cache. The JVM's own resolver caches for 30 s and does not support SRV records. The
 * {@code search} list and the {@code ndots} option of {@code resolv.conf} apply as in the C library, because names
 * within a Kubernetes cluster rely on them.
 */
public final class DnsNames implements Names {
    private static final Logger LOG = LoggerFactory.getLogger(DnsNames.class);
    private static final Path RESOLVER = Path.of("/etc/resolv.conf");
    private static final Pattern NDOTS = Pattern.compile("ndots:([0-9]{1,9})");
    private static final int DEFAULT_NDOTS = 1;
    private static final String FIRST_WAIT_MILLIS = "500";
    private static final String TRIES = "3";

    private final String server;
    private final List<String> domains;
    private final int ndots;

    /** Returns a resolver with this machine's DNS servers and search domains. */
    public static DnsNames ofMachine() {
        try {
            return configured("dns:", Files.readAllLines(RESOLVER));
        } catch (IOException e) {
            // Without resolv.conf, there are no search domains.
            return new DnsNames("dns:", List.of());
        }
    }

    /** Returns a resolver with the search list and {@code ndots} from the lines of a {@code resolv.conf}. */
    static DnsNames configured(String server, List<String> resolvConf) {
        List<String> domains = List.of();
        int ndots = DEFAULT_NDOTS;
        for (String line : resolvConf) {
            List<String> words = List.of(line.strip().split("\\s+", -1));
            if (words.getFirst().equals("search") || words.getFirst().equals("domain")) {
                domains = words.stream().skip(1).filter(domain -> !domain.equals(".")).toList();
            } else if (words.getFirst().equals("options")) {
                Matcher option = NDOTS.matcher(line);
                while (option.find()) {
                    ndots = Integer.parseInt(option.group(1));
                }
            }
        }
        return new DnsNames(server, domains, ndots);
    }

    /**
     * Creates a resolver for a specific server.
     *
     * @param server {@code dns://HOST:PORT}, or {@code dns:} for the machine's servers
     * @param domains the search domains, in order
     */
    public DnsNames(String server, List<String> domains) {
        this(server, domains, DEFAULT_NDOTS);
    }

    private DnsNames(String server, List<String> domains, int ndots) {
        this.server = server;
        this.domains = List.copyOf(domains);
        this.ndots = ndots;
    }

    @Override
    public List<String> services(String name) throws IOException {
        List<String> hosts = new ArrayList<>();
        for (String record : records(name, "SRV")) {
            // priority, weight, port, host
            String[] words = record.split("\\s+", -1);
            if (words.length == 4) {
                hosts.add(words[3].endsWith(".") ? words[3].substring(0, words[3].length() - 1) : words[3]);
            }
        }
        return hosts;
    }

    @Override
    public List<String> addresses(String name) throws IOException {
        return records(name, "A", "AAAA");
    }

    @SuppressWarnings("JdkObsolete") // JNDI requires a Hashtable.
    private List<String> records(String name, String... types) throws IOException {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, server);
        environment.put("com.sun.jndi.dns.timeout.initial", FIRST_WAIT_MILLIS);
        environment.put("com.sun.jndi.dns.timeout.retries", TRIES);
        try {
            DirContext context = new InitialDirContext(environment);
            try {
                return search(context, name, types);
            } finally {
                context.close();
            }
        } catch (NamingException e) {
            throw new IOException("DNS does not answer for " + name + ": " + e.getMessage(), e);
        }
    }

    /**
     * The records of the first candidate that has any. A cluster's DNS server may fail every name outside the cluster, so the search goes on
     * after a failure. If nothing is found, that counts as "no such name" only if the first search domain, the cluster's own, has answered.
     */
    private List<String> search(DirContext context, String name, String... types) throws NamingException {
        String local = domains.isEmpty() || name.endsWith(".") ? name : name + "." + domains.getFirst();
        NamingException failure = null;
        for (String candidate : candidates(name)) {
            try {
                List<String> found = records(context, candidate, types);
                if (!found.isEmpty()) {
                    return found;
                }
            } catch (NamingException e) {
                if (candidate.equals(local)) {
                    failure = e;
                } else {
                    LOG.debug("DNS query failed, search continues: name={} cause={}", candidate, e.getMessage());
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
        return List.of();
    }

    /** As resolv.conf(5) says: a name with fewer than {@code ndots} dots is tried with the search domains first. */
    private List<String> candidates(String name) {
        if (name.endsWith(".")) {
            return List.of(name);
        }
        List<String> candidates = new ArrayList<>(domains.stream().map(domain -> name + "." + domain).toList());
        long dots = name.chars().filter(character -> character == '.').count();
        candidates.add(dots >= ndots ? 0 : candidates.size(), name);
        return Collections.unmodifiableList(candidates);
    }

    /**
     * Sends one query per record type. Given several types, JNDI sends an ANY query, which servers may refuse (RFC
     * 8482).
     */
    // JNDI's DNS provider returns strings and deserializes no objects.
    @SuppressWarnings("BanJNDI")
    private static List<String> records(DirContext context, String name, String... types) throws NamingException {
        List<String> found = new ArrayList<>();
        try {
            for (String type : types) {
                NamingEnumeration<? extends Attribute> each = context.getAttributes(name, new String[]{type}).getAll();
                while (each.hasMore()) {
                    NamingEnumeration<?> values = each.next().getAll();
                    while (values.hasMore()) {
                        found.add(String.valueOf(values.next()));
                    }
                }
            }
        } catch (NameNotFoundException e) {
            // NXDOMAIN.
            return List.of();
        }
        return Collections.unmodifiableList(found);
    }
}
