package dev.highlander.ownership.raft.tls;

import java.lang.reflect.Field;
import java.util.List;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.util.BouncyCastleUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Ratis' Netty from looking for Bouncy Castle. Where that is on the class path, for whatever reason, Netty makes its whole provider at the
 * first connection, to find out whether connections are made by it: hundreds of classes, each checked against the signature of its archive. That
 * takes more than a second of a node's start, and megabytes for as long as it runs. Ours are made by the JDK. Netty has no switch for it, hence
 * the reflection.
 */
final class NettyWithoutBouncyCastle {
    private static final Logger LOG = LoggerFactory.getLogger(NettyWithoutBouncyCastle.class);
    private static final List<String> REASONS = List.of("unavailabilityCauseBcProv", "unavailabilityCauseBcPkix",
            "unavailabilityCauseBcTls");

    private NettyWithoutBouncyCastle() {}

    /** Before the first connection; again it changes nothing. */
    static void choose() {
        try {
            Throwable reason = new UnsupportedOperationException("not looked for: connections are made by the JDK");
            for (String name : REASONS) {
                field(name).set(null, reason);
            }
            field("attemptedLoading").setBoolean(null, true);
        } catch (NoSuchFieldException | IllegalAccessException e) {
            // It works all the same, only slower.
            LOG.warn("event=raft-netty-looks-for-bouncy-castle reason=\"{}\"", e.toString());
        }
    }

    private static Field field(String name) throws NoSuchFieldException {
        Field field = BouncyCastleUtil.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
