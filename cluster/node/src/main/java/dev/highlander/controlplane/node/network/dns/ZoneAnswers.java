package dev.highlander.controlplane.node.network.dns;

import dev.highlander.controlplane.node.network.dns.ClusterZone.Lookup;
import dev.highlander.controlplane.node.network.dns.ClusterZone.SrvTarget;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** Builds DNS responses from {@link ClusterZone} lookups. */
final class ZoneAnswers {
    /** The TTL in seconds. It is short, as in CoreDNS, because pods change often. */
    private static final long TTL_SECONDS = 5;
    /** The advertised EDNS UDP payload size. */
    private static final int PAYLOAD = 1232;
    private static final Name ADDRESS = Name.fromConstantString("in-addr.arpa.");
    private static final Name SERVER = Name.fromConstantString("ns.dns.cluster.local.");
    private static final Name CONTACT = Name.fromConstantString("hostmaster.cluster.local.");

    private final ClusterZone zone;
    private final String identity;

    /**
     * Creates the responder.
     *
     * @param identity the cluster's identity, served as the TXT record of {@code cluster.local}
     */
    ZoneAnswers(ClusterZone zone, String identity) {
        this.zone = zone;
        this.identity = identity;
    }

    /** Whether a name is in the cluster domain. */
    static boolean concerns(Name name) {
        return name.subdomain(ClusterZone.ORIGIN);
    }

    /** Answers a PTR query for a cluster IP. Returns null for any other query. */
    @Nullable
    Message reverse(Message query) {
        Name name = query.getQuestion().getName();
        if (query.getQuestion().getType() != Type.PTR || name.labels() != ADDRESS.labels() + 4
                || !name.subdomain(ADDRESS)) {
            return null;
        }
        Name service = zone.at(name.getLabelString(3) + "." + name.getLabelString(2) + "." + name.getLabelString(1)
                + "." + name.getLabelString(0));
        if (service == null) {
            return null;
        }
        Message answer = reply(query);
        answer.addRecord(new PTRRecord(name, DClass.IN, TTL_SECONDS, service), Section.ANSWER);
        return answer;
    }

    /** Answers a query, without following CNAMEs. */
    Message answer(Message query) {
        Record question = query.getQuestion();
        Name name = question.getName();
        Message answer = reply(query);
        answer.getHeader().setFlag(Flags.AA);
        int type = question.getType();
        Lookup lookup = zone.look(labels(name));
        switch (lookup) {
            case Lookup.Nothing() -> answer.getHeader().setRcode(Rcode.NXDOMAIN);
            case Lookup.Domain() -> {
                if (name.equals(ClusterZone.ORIGIN) && type == Type.TXT) {
                    answer.addRecord(new TXTRecord(name, DClass.IN, TTL_SECONDS, identity), Section.ANSWER);
                }
            }
            case Lookup.Hosts(List<String> addresses) -> {
                if (type == Type.A || type == Type.ANY) {
                    addresses.forEach(one -> answer.addRecord(host(name, one), Section.ANSWER));
                }
            }
            case Lookup.Alias(Name target) -> answer.addRecord(new CNAMERecord(name, DClass.IN, TTL_SECONDS, target),
                    Section.ANSWER);
            case Lookup.SrvTargets(List<SrvTarget> places) -> {
                if (type == Type.SRV || type == Type.ANY) {
                    places.forEach(place -> answer.addRecord(new SRVRecord(name, DClass.IN, TTL_SECONDS, 0,
                            100 / places.size(), place.port(), place.host()), Section.ANSWER));
                    places.stream().map(place -> host(place.host(), place.address())).distinct()
                            .forEach(one -> answer.addRecord(one, Section.ADDITIONAL));
                }
            }
        }
        if (answer.getSection(Section.ANSWER).isEmpty()) {
            answer.addRecord(new SOARecord(ClusterZone.ORIGIN, DClass.IN, TTL_SECONDS, SERVER, CONTACT, 1, 7200, 1800,
                    86_400, TTL_SECONDS), Section.AUTHORITY);
        }
        return answer;
    }

    /** Returns an empty response to a query. */
    static Message reply(Message query) {
        Message reply = new Message(query.getHeader().getID());
        reply.getHeader().setFlag(Flags.QR);
        reply.getHeader().setFlag(Flags.RA);
        if (query.getHeader().getFlag(Flags.RD)) {
            reply.getHeader().setFlag(Flags.RD);
        }
        if (query.getQuestion() != null) {
            reply.addRecord(query.getQuestion(), Section.QUESTION);
        }
        if (query.getOPT() != null) {
            reply.addRecord(new OPTRecord(PAYLOAD, 0, 0), Section.ADDITIONAL);
        }
        return reply;
    }

    private static ARecord host(Name name, String address) {
        try {
            // A literal is parsed, never looked up.
            return new ARecord(name, DClass.IN, TTL_SECONDS, InetAddress.getByName(address));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("address " + address + " of " + name, e);
        }
    }

    /** Returns the labels below the cluster domain, in lower case. */
    private static List<String> labels(Name name) {
        List<String> labels = new ArrayList<>();
        int own = name.labels() - ClusterZone.ORIGIN.labels();
        for (int i = 0; i < own; i++) {
            labels.add(name.getLabelString(i).toLowerCase(Locale.ROOT));
        }
        return labels;
    }
}
