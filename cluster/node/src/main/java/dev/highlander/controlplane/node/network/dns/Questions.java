package dev.highlander.controlplane.node.network.dns;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;

/** Queries to other DNS servers. */
public final class Questions {
    private static final Logger log = LoggerFactory.getLogger(Questions.class);

    private Questions() {}

    /**
     * Returns the identity of the cluster that a Highlander DNS server serves; empty for any other server or on
     * failure.
     */
    public static Optional<String> identityAt(String address, int port) {
        Message query = Message.newQuery(Record.newRecord(ClusterZone.ORIGIN, Type.TXT, DClass.IN));
        try {
            Message answer = new Message(new Upstream(() -> List.of(address), port).ask(query.toWire(), false));
            return answer.getSection(Section.ANSWER).stream().filter(TXTRecord.class::isInstance)
                    .map(record -> ((TXTRecord) record).getStrings().getFirst()).findFirst();
        } catch (IOException e) {
            log.debug("{}:{} did not return a cluster identity: {}", address, port, e.toString());
            return Optional.empty();
        }
    }
}
