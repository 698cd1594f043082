package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.tls.TlsFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A test CA that issues nodes' TLS files. */
public final class TestAuthority {
    private static final AtomicLong SERIAL = new AtomicLong(1);
    private static final String LOOPBACK = "127.0.0.1";

    private final X500Principal name;
    private final KeyPair keys;
    private final X509Certificate certificate;

    /** Creates a self-signed root CA. */
    public TestAuthority(String name) throws Exception {
        this.name = new X500Principal("CN=" + name);
        this.keys = keys("EC");
        this.certificate = sign(this.name, keys, tomorrow(), null);
    }

    private TestAuthority(String name, TestAuthority above) throws Exception {
        this.name = new X500Principal("CN=" + name);
        this.keys = keys("EC");
        this.certificate = above.sign(this.name, keys, tomorrow(), null);
    }

    /** A node's certificate and key pair. */
    public record Pair(X509Certificate certificate, KeyPair keys) {
        /** The private key in PKCS #8 format. */
        public Object pkcs8() throws Exception {
            return new JcaPKCS8Generator(keys.getPrivate(), null);
        }
    }

    /** Creates an intermediate CA signed by this one. */
    public TestAuthority below(String name) throws Exception {
        return new TestAuthority(name, this);
    }

    /** The CA's certificate. */
    public X509Certificate certificate() {
        return certificate;
    }

    /** Issues a certificate for an address, with an EC, RSA or Ed25519 key. */
    public Pair issue(String node, Instant until, String address, String kind) throws Exception {
        KeyPair own = keys(kind);
        return new Pair(sign(new X500Principal("CN=" + node), own, until, address), own);
    }

    /** Issues a certificate for a local node, valid for a day. */
    public Pair issue(String node) throws Exception {
        return issue(node, tomorrow(), LOOPBACK, "EC");
    }

    /** Writes a node's TLS files, valid until the given time. */
    public TlsFiles files(Path folder, String node, Instant until) throws Exception {
        return files(folder, issue(node, until, LOOPBACK, "EC"));
    }

    /** Writes a node's TLS files, valid for a day. */
    public TlsFiles files(Path folder, String node) throws Exception {
        return files(folder, issue(node));
    }

    /** Writes the TLS files for a certificate, trusting this CA and the given others. */
    public TlsFiles files(Path folder, Pair pair, TestAuthority... others) throws Exception {
        Files.createDirectories(folder);
        TlsFiles files = TlsFiles.in(folder);
        write(files.ca(), Stream.concat(Stream.of(this), Stream.of(others)).map(TestAuthority::certificate).toArray());
        write(files.certificate(), pair.certificate());
        write(files.key(), pair.pkcs8());
        return files;
    }

    /** The default expiry time of a new certificate. */
    public static Instant tomorrow() {
        return Instant.now().plus(Duration.ofDays(1));
    }

    private static KeyPair keys(String kind) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(kind);
        switch (kind) {
            case "EC" -> generator.initialize(256);
            case "RSA" -> generator.initialize(2048);
            default -> {
                // The algorithm's name determines the key size.
            }
        }
        return generator.generateKeyPair();
    }

    private X509Certificate sign(X500Principal subject, KeyPair own, Instant until,
            @Nullable String address) throws Exception {
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(name,
                BigInteger.valueOf(SERIAL.getAndIncrement()), Date.from(Instant.now().minus(Duration.ofDays(2))),
                Date.from(until), subject, own.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(address == null));
        if (address != null) {
            builder.addExtension(Extension.subjectAlternativeName, false,
                    new GeneralNames(new GeneralName(GeneralName.iPAddress, address)));
        }
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }

    /** Atomically replaces a file with PEM-encoded objects. */
    public static void write(Path file, Object... objects) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            for (Object object : List.of(objects)) {
                writer.writeObject(object);
            }
        }
        Path written = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(written, text.toString());
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
