package dev.highlander.controlplane.node.network.dns;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** The DNS resolver: answers queries for cluster names, and forwards all others to the host's name servers. */
public final class Resolution {
    private static final Logger log = LoggerFactory.getLogger(Resolution.class);
    /** The maximum UDP response size without EDNS (RFC 1035). */
    private static final int USUAL_DATAGRAM = 512;
    private static final int LARGEST = 65_535;

    private final ZoneAnswers zone;
    private final Upstream upstream;

    /**
     * Creates a resolver.
     *
     * @param identity the cluster's identity, served as the TXT record of {@code cluster.local}
     */
    public Resolution(ClusterZone zone, String identity, Upstream upstream) {
        this.zone = new ZoneAnswers(zone, identity);
        this.upstream = upstream;
    }

    /** Returns the response to a query, both in wire format; empty if the query is malformed. */
    byte[] answer(byte[] bytes, boolean stream) {
        Message query;
        try {
            query = new Message(bytes);
        } catch (IOException e) {
            log.debug("malformed DNS query: {}", e.toString());
            return new byte[0];
        }
        Record question = query.getQuestion();
        if (question == null || query.getHeader().getOpcode() != Opcode.QUERY) {
            return refusal(query, Rcode.NOTIMP);
        }
        Message reverse = zone.reverse(query);
        if (reverse != null) {
            return reverse.toWire();
        }
        if (!ZoneAnswers.concerns(question.getName())) {
            byte[] answer = upstream.ask(bytes, stream);
            return answer.length == 0 ? refusal(query, Rcode.SERVFAIL) : answer;
        }
        Message answer = zone.answer(query);
        follow(answer, question);
        int room = stream
                ? LARGEST
                : query.getOPT() == null ? USUAL_DATAGRAM : Math.max(USUAL_DATAGRAM, query.getOPT().getPayloadSize());
        return answer.toWire(room);
    }

    /** Adds the records of a CNAME's target, because libc's stub resolver does not follow CNAMEs itself. */
    private void follow(Message answer, Record question) {
        if (question.getType() == Type.CNAME || answer.getSection(Section.ANSWER).isEmpty()
                || !(answer.getSection(Section.ANSWER).getFirst() instanceof CNAMERecord alias)) {
            return;
        }
        Name target = alias.getTarget();
        Message next = Message.newQuery(Record.newRecord(target, question.getType(), DClass.IN));
        try {
            // Follow only one CNAME within the cluster, so that a Service that names itself cannot loop.
            Message found = ZoneAnswers.concerns(target)
                    ? zone.answer(next)
                    : new Message(upstream.ask(next.toWire(), false));
            found.getSection(Section.ANSWER).forEach(one -> answer.addRecord(one, Section.ANSWER));
        } catch (IOException e) {
            log.debug("{} is an alias of {}, which cannot be resolved: {}", question.getName(), target, e.toString());
        }
    }

    private static byte[] refusal(Message query, int code) {
        Message refusal = ZoneAnswers.reply(query);
        refusal.getHeader().setRcode(code);
        return refusal.toWire();
    }
}
