package dev.highlander.workloads.report.notify;

import dev.highlander.resources.config.NotificationConfig.Encryption;
import dev.highlander.resources.config.NotificationConfig.Mail;
import dev.highlander.resources.schema.Spans;
import dev.highlander.tls.PemCertificates;
import jakarta.mail.AuthenticationFailedException;
import jakarta.mail.Message.RecipientType;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.eclipse.angus.mail.smtp.SMTPAddressFailedException;
import org.eclipse.angus.mail.smtp.SMTPSendFailedException;
import org.eclipse.angus.mail.util.MailConnectException;
import org.jspecify.annotations.Nullable;

/** Sends a message by SMTP, as plain text. Causes and output go only into the body. No error quotes the password, or the server's reply to a login. */
record Mailer(Mail mail, Map<String, String> environment) {
    private static final int MAX_BODY = 64 * 1024;
    private static final int MAX_REPLY = 200;
    private static final Pattern FULL_NAME = Pattern.compile("(?i)(?!localhost\\.)([a-z0-9-]+\\.)+[a-z][a-z0-9-]*");

    /** Throws if the password or the CA certificates cannot be read. */
    void checkFiles() throws IOException {
        var _ = password();
        var _ = socketFactory();
    }

    Delivery send(Message message, Duration connectTimeout, Duration replyTimeout) throws IOException {
        Session session = Session.getInstance(properties(connectTimeout, replyTimeout));
        boolean accepted = false;
        try (Transport transport = session.getTransport("smtp")) {
            MimeMessage mime = compose(session, message);
            transport.connect(mail.host(), port(), mail.username().orElse(null), password());
            transport.sendMessage(mime, mime.getAllRecipients());
            accepted = true;
            return Delivery.SUCCESS;
        } catch (MessagingException e) {
            if (accepted) {
                return Delivery.SUCCESS; // only QUIT has failed, and a retry would send a copy
            }
            return new Delivery(isFinal(e) ? Delivery.Status.REJECTED : Delivery.Status.RETRY,
                    describe(e, replyTimeout), 0);
        }
    }

    private int port() {
        return mail.port().orElse(switch (mail.encryption()) {
            case starttls -> 587;
            case tls -> 465;
            case none -> 25;
        });
    }

    private Properties properties(Duration connectTimeout, Duration replyTimeout) throws IOException {
        Properties properties = new Properties();
        properties.put("mail.from", mail.from());
        properties.put("mail.smtp.localhost", greeting());
        properties.put("mail.smtp.starttls.enable", mail.encryption() == Encryption.starttls);
        properties.put("mail.smtp.starttls.required", mail.encryption() == Encryption.starttls);
        properties.put("mail.smtp.ssl.enable", mail.encryption() == Encryption.tls);
        properties.put("mail.smtp.ssl.checkserveridentity", true);
        properties.put("mail.smtp.ssl.socketFactory", socketFactory());
        // Otherwise a certificate that caFile rejects would be tried against the JVM's CAs.
        properties.put("mail.smtp.socketFactory.fallback", false);
        properties.put("mail.smtp.auth.mechanisms", "PLAIN LOGIN");
        properties.put("mail.smtp.sendpartial", true);
        properties.put("mail.smtp.quitwait", false);
        properties.put("mail.smtp.connectiontimeout", Long.toString(connectTimeout.toMillis()));
        properties.put("mail.smtp.timeout", Long.toString(replyTimeout.toMillis()));
        properties.put("mail.smtp.writetimeout", Long.toString(replyTimeout.toMillis()));
        return properties;
    }

    /** RFC 5321, section 4.1.4: this machine's full name, or else its address. Strict relays refuse the short name, which the library would send. */
    private String greeting() throws IOException {
        // Connecting such a socket sends nothing, and chooses the address from which the server is reached.
        try (DatagramSocket route = new DatagramSocket()) {
            route.connect(new InetSocketAddress(InetAddress.getByName(mail.host()), port()));
            InetAddress own = route.getLocalAddress();
            String name = own.getCanonicalHostName();
            if (FULL_NAME.matcher(name).matches()) {
                return name;
            }
            return "[" + (own instanceof Inet6Address ? "IPv6:" : "") + own.getHostAddress().replaceFirst("%.*", "")
                    + "]";
        } catch (IOException e) {
            throw new IOException(cannotConnect(), e);
        }
    }

    private String cannotConnect() {
        return "cannot connect to " + mail.host() + ":" + port() + "; check the host, the port and the network policy";
    }

    private SSLSocketFactory socketFactory() throws IOException {
        if (mail.caFile().isEmpty()) {
            return MachineTrust.context(environment).getSocketFactory();
        }
        Path file = Path.of(mail.caFile().get());
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException("the caFile " + file + " is missing or unreadable");
        }
        try {
            return MachineTrust.trusting(PemCertificates.read(file)).getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException("the caFile " + file + " cannot be used: " + e.getMessage(), e);
        }
    }

    private @Nullable String password() throws IOException {
        if (mail.passwordFile().isEmpty()) {
            return null;
        }
        Path file = Path.of(mail.passwordFile().get());
        List<String> lines = SecretFile.read(file, "the password").lines().filter(line -> !line.isBlank()).toList();
        if (lines.size() != 1) {
            throw new IOException("the file " + file + " must hold the password on one line");
        }
        return lines.getFirst();
    }

    private MimeMessage compose(Session session, Message message) throws MessagingException, IOException {
        MimeMessage mime = new MimeMessage(session);
        mime.setFrom(new InternetAddress(mail.from(), "Highlander"));
        mime.setRecipients(RecipientType.TO, String.join(",", mail.to()));
        mime.setSubject(oneLine(message.title()), "UTF-8");
        mime.setText(message.plainText(MAX_BODY) + "\n", "UTF-8");
        // RFC 3834: asks for no automatic replies.
        mime.setHeader("Auto-Submitted", "auto-generated");
        // This sets the date, and a random id. Ours stays the same through retries.
        mime.saveChanges();
        mime.setHeader("Message-ID", "<" + message.id() + "." + Notice.digest(mail.to().toString())
                + mail.from().substring(mail.from().indexOf('@')) + ">");
        return mime;
    }

    /** A retry would repeat the message for those who have it, or meet the same verdict on its content. Anything else an operator can repair. */
    private static boolean isFinal(MessagingException error) {
        if (error instanceof SendFailedException failed && failed.getValidSentAddresses() != null
                && failed.getValidSentAddresses().length > 0) {
            return true;
        }
        return error instanceof SMTPSendFailedException failed && failed.getCommand().equals(".")
                && failed.getReturnCode() >= 500;
    }

    private String describe(MessagingException error, Duration timeout) {
        String server = mail.host() + ":" + port();
        if (error instanceof AuthenticationFailedException) {
            return server + " rejected the login; check username and passwordFile, and that it offers PLAIN or LOGIN";
        }
        if (error instanceof MailConnectException) {
            return cannotConnect();
        }
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof SMTPAddressFailedException failed) {
                return server + " rejected the recipient " + failed.getAddress() + ": " + reply(failed);
            }
            if (cause instanceof SocketTimeoutException) {
                return "no reply from " + server + " within " + Spans.format(timeout)
                        + "; check that encryption suits the port";
            }
            if (cause instanceof SSLException) {
                return "TLS with " + server + " failed; check host, encryption and caFile: " + reply(cause);
            }
        }
        return server + " did not take the message: " + reply(error);
    }

    private static String reply(Throwable error) {
        return PlainText.head(oneLine(String.valueOf(error.getMessage())), MAX_REPLY);
    }

    private static String oneLine(String text) {
        return PlainText.clean(text).replaceAll("\\s+", " ");
    }
}
