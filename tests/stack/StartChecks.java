// StartChecks FILE...: prints "FILE starts" or "FILE fails WHY" for each. The name's ending says what reads the file: a broker's
// listener, a client, an authorizer, a connector, or Prometheus' agent. An authorization server is imitated on 127.0.0.1:8080.
import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.server.authorizer.Authorizer;

public class StartChecks {
    static Map<String, Object> read(Path file, String prefix) throws Exception {
        Map<String, Object> options = new HashMap<>();
        for (String line : Files.readAllLines(file))
            options.put(prefix + line.split("=", 2)[0], line.split("=", 2)[1]);
        return options;
    }

    static Map<String, Object> broker(Map<String, Object> options) {
        options.putAll(Map.of("process.roles", "broker", "node.id", "1", "controller.listener.names", "C", "controller.quorum.voters", "2@localhost:9090",
                "listeners", "PLAINTEXT://:9092,APPS://:9093", "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,C:PLAINTEXT,APPS:SASL_PLAINTEXT"));
        return options;
    }

    static Object field(Object object, String name) throws Exception {
        java.lang.reflect.Field field = object.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(object);
    }

    static void start(Path file) throws Exception {
        switch (file.toString().replaceAll(".*\\.", "")) {
        case "listener" -> ChannelBuilders.serverChannelBuilder(new ListenerName("APPS"), false, SecurityProtocol.SASL_PLAINTEXT,
                new kafka.server.KafkaConfig(broker(read(file, "listener.name.apps."))), new CredentialCache(), null, Time.SYSTEM, new LogContext(), version -> null).close();
        case "client" -> {
            Properties options = new Properties();
            options.putAll(Map.of("bootstrap.servers", "127.0.0.1:9092", "security.protocol", "SASL_PLAINTEXT"));
            options.putAll(read(file, ""));
            Admin.create(options).close();
        }
        case "authorizer" -> {
            Map<String, Object> options = broker(read(file, ""));
            Utils.newInstance((String) options.get("authorizer.class.name"), Authorizer.class).configure(options);
        }
        case "connector" -> {
            Map<String, String> options = new HashMap<>(Map.of("name", "m", "source.cluster.alias", "a"));
            read(file, "").forEach((key, value) -> options.put(key, (String) value));
            for (ConfigValue value : Utils.newInstance(options.get("connector.class"), Connector.class).validate(options).configValues())
                if (!value.errorMessages().isEmpty())
                    throw new IllegalArgumentException(value.errorMessages().toString());
        }
        default -> {
            // As an agent, the collector would exit this JVM for an address.
            Object config = field(new io.prometheus.jmx.JmxCollector(file.toFile()), "config");
            if (!field(config, "jmxUrl").equals(""))
                throw new IllegalArgumentException("an agent takes no address");
        }
        }
    }

    static void serve() throws Exception {
        String token = "e30." + Base64.getUrlEncoder().withoutPadding().encodeToString("{\"sub\":\"a\",\"iat\":1,\"exp\":4000000000}".getBytes()) + ".x";
        byte[] answer = ("{\"keys\":[],\"expires_in\":600,\"access_token\":\"" + token.replace("e30", "eyJhbGciOiJIUzI1NiJ9") + "\"}").getBytes();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 8080), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        server.start();
    }

    public static void main(String[] files) throws Exception {
        serve();
        for (String file : files)
            try {
                start(Path.of(file));
                System.out.println(file + " starts");
            } catch (Throwable error) {
                while (error.getCause() != null)
                    error = error.getCause();
                System.out.println(file + " fails " + error.toString().replace('\n', ' '));
            }
        Runtime.getRuntime().halt(0);
    }
}
