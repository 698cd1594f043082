package dev.highlander.ownership.redis;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection that has received no data for too long after a request, so that the client reconnects.
 *
 * <p>If a server disappears without closing its connections, TCP would take about 15 minutes to notice.
 */
final class SilenceWatch extends ChannelDuplexHandler {
    private static final Logger log = LoggerFactory.getLogger(SilenceWatch.class);

    private final Duration longest;
    // Of the connection's event loop alone.
    private @Nullable Future<?> alarm;

    SilenceWatch(Duration longest) {
        this.longest = longest;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
        if (alarm == null) {
            alarm = context.executor().schedule(() -> silent(context), longest.toNanos(), TimeUnit.NANOSECONDS);
        }
        super.write(context, message, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        rest();
        super.channelRead(context, message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        rest();
        super.channelInactive(context);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        rest();
    }

    private void rest() {
        Future<?> pending = alarm;
        alarm = null;
        if (pending != null) {
            pending.cancel(false);
        }
    }

    private void silent(ChannelHandlerContext context) {
        alarm = null;
        log.info("server={} event=silent for={} next='a new connection'", context.channel().remoteAddress(), longest);
        var ignored = context.close();
    }
}
