/*
 * Asks Kafka's own TLS engine which options can connect to which. It opens no socket.
 *
 *     java -cp 'LIBS/' tests/stack/Handshakes.java KEY.pem CERTIFICATE.pem >tests/golden/kafka/handshakes.tsv
 *
 * Put a star after LIBS/. The key is an EC key in PKCS#8, and its certificate is self-signed. Each line has ssl.protocol,
 * ssl.enabled.protocols and ssl.cipher.suites of a client, and then one digit for each line as the server: 1 if they connect.
 */
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

public class Handshakes {
    static final String A13 = "TLS_AES_128_GCM_SHA256", B13 = "TLS_AES_256_GCM_SHA384";
    static final String A12 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", B12 = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
    static final String RSA = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
    static final String[] KEYS = {"ssl.protocol", "ssl.enabled.protocols", "ssl.cipher.suites"};
    static final String[][] OPTIONS = {
        {"-", "-", "-"}, {"-", "TLSv1.2", "-"}, {"-", "TLSv1.3", "-"}, {"-", "TLSv1.1", "-"},
        {"TLSv1.2", "-", "-"}, {"TLSv1.2", "TLSv1.2", "-"}, {"TLSv1.2", "TLSv1.3", "-"}, {"TLSv1.2", "TLSv1.3", A13},
        {"-", "-", A13}, {"-", "-", B13}, {"-", "-", A12}, {"-", "-", B12},
        {"-", "-", A13 + "," + A12}, {"-", "-", B13 + "," + A12}, {"-", "TLSv1.2", B13 + "," + A12},
        {"-", "TLSv1.3", A12}, {"-", "TLSv1.2", A13}, {"-", "-", A12 + "," + RSA}, {"-", "-", B12 + "," + RSA},
    };

    static DefaultSslEngineFactory factory(String[] values, String key, String certificate) {
        Map<String, Object> options = new HashMap<>(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.key", key,
            "ssl.keystore.certificate.chain", certificate, "ssl.truststore.type", "PEM", "ssl.truststore.certificates", certificate));
        for (int i = 0; i < KEYS.length; i++)
            if (!values[i].equals("-"))
                options.put(KEYS[i], values[i]);
        DefaultSslEngineFactory factory = new DefaultSslEngineFactory();
        factory.configure(new ConfigDef().withClientSslSupport().parse(options));
        return factory;
    }

    static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.wrap(ByteBuffer.allocate(0), out);
        engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 16));
        in.compact();
        for (Runnable task; (task = engine.getDelegatedTask()) != null;)
            task.run();
    }

    static boolean connects(SSLEngine client, SSLEngine server) {
        ByteBuffer up = ByteBuffer.allocate(1 << 16), down = ByteBuffer.allocate(1 << 16);
        try {
            client.beginHandshake();
            server.beginHandshake();
            for (int i = 0; i < 30; i++) {
                step(client, down, up);
                step(server, up, down);
            }
        } catch (SSLException refused) {
            return false;
        }
        return client.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING && !client.isOutboundDone();
    }

    public static void main(String[] files) throws Exception {
        String key = Files.readString(Path.of(files[0])), certificate = Files.readString(Path.of(files[1]));
        for (String[] client : OPTIONS) {
            StringBuilder line = new StringBuilder(String.join("\t", client) + "\t");
            for (String[] server : OPTIONS)
                line.append(connects(factory(client, key, certificate).createClientSslEngine("peer", 1, ""),
                    factory(server, key, certificate).createServerSslEngine("peer", 1)) ? 1 : 0);
            System.out.println(line);
        }
    }
}
