package dev.highlander.postgres;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A socket whose timeout also ends a write that makes no progress. When packets are dropped, a statement larger than
 * the send buffer otherwise blocks until TCP gives up, after about 15 minutes.
 */
final class TcpSocket extends Socket {
    /** The driver hands a long message over in pieces above this size; a shorter message always fits into the send buffer. */
    private static final int LARGE = 4096;
    private static final int CHUNK = 64 * 1024;
    private static final ScheduledThreadPoolExecutor ALARMS = alarms();

    @Override
    public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
            private boolean afterLarge;

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                boolean mayBlock = afterLarge || length >= LARGE;
                afterLarge = length >= LARGE;
                if (!mayBlock || getSoTimeout() == 0) {
                    out.write(bytes, offset, length);
                    return;
                }
                for (int done = 0; done < length; done += CHUNK) {
                    writeInTime(out, bytes, offset + done, Math.min(CHUNK, length - done));
                }
            }
        };
    }

    private void writeInTime(OutputStream out, byte[] bytes, int offset, int length) throws IOException {
        int millis = getSoTimeout();
        Future<?> alarm = ALARMS.schedule(() -> {
            close();
            return true;
        }, millis, TimeUnit.MILLISECONDS);
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            if (isClosed()) {
                throw (IOException) new SocketTimeoutException("Write timed out").initCause(e);
            }
            throw e;
        } finally {
            alarm.cancel(false);
        }
    }

    /** Its thread ends when it is idle, so nobody has to close it. */
    private static ScheduledThreadPoolExecutor alarms() {
        ScheduledThreadPoolExecutor alarms = new ScheduledThreadPoolExecutor(1,
                Thread.ofPlatform().name("postgres-write-timeout").daemon().factory());
        alarms.setRemoveOnCancelPolicy(true);
        alarms.setKeepAliveTime(10, TimeUnit.SECONDS);
        alarms.allowCoreThreadTimeOut(true);
        return alarms;
    }
}
