import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.*;

/** The clients of cluster/strimzi-live-lib.sh, in one JVM. A request's path is the verb. Its body has a key, its certificate and the cluster's CA. */
public class Counter extends Thread {
    static final String PASSWORD = "abcdefghijkl";
    static final List<TopicPartition> PARTITIONS = List.of(0, 1, 2).stream().map(i -> new TopicPartition("orders", i)).toList();
    static final List<Counter> counters = new ArrayList<>();
    static String bootstrap;

    final Map<String, Object> login;
    final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    volatile boolean ends;
    volatile Exception failure;
    long slowest;

    Counter(String name, Map<String, Object> login) {
        super(name);
        this.login = login;
    }

    @Override
    public void run() {
        try (var producer = new KafkaProducer<>(login, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; !ends; i++) {
                long start = System.currentTimeMillis();
                producer.send(new ProducerRecord<>("orders", i % PARTITIONS.size(), null, getName() + i)).get();
                acknowledged.add(getName() + i);
                slowest = Math.max(slowest, System.currentTimeMillis() - start);
                sleep(500);
            }
        } catch (Exception e) {
            failure = e;
        }
    }

    String progress() throws Exception {
        for (int goal = acknowledged.size() + PARTITIONS.size(); acknowledged.size() < goal && isAlive(); ) sleep(200);
        if (failure != null) throw failure;
        return getName() + ": " + acknowledged.size() + " acknowledged, slowest " + slowest + " ms\n";
    }

    String end() throws Exception {
        ends = true;
        join();
        var missing = new HashSet<>(acknowledged);
        try (var consumer = new KafkaConsumer<>(login, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(PARTITIONS);
            consumer.seekToBeginning(PARTITIONS);
            for (var last : consumer.endOffsets(PARTITIONS).entrySet())
                while (consumer.position(last.getKey()) < last.getValue())
                    consumer.poll(Duration.ofSeconds(1)).forEach(message -> missing.remove(message.value()));
        }
        if (!missing.isEmpty()) throw new IllegalStateException("lost: " + missing);
        return progress();
    }

    static Map<String, Object> tls(int port, String pem) {
        String[] parts = pem.split("(?=-----BEGIN)");
        return Map.of("bootstrap.servers", bootstrap + ":" + port, "security.protocol", "SSL", "default.api.timeout.ms", 300000,
                "ssl.keystore.type", "PEM", "ssl.keystore.key", parts[0], "ssl.keystore.certificate.chain", parts[1],
                "ssl.truststore.type", "PEM", "ssl.truststore.certificates", parts[2]);
    }

    static Map<String, Object> scram() {
        return Map.of("bootstrap.servers", bootstrap + ":9095", "security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "SCRAM-SHA-512",
                "sasl.jaas.config", "org.apache.kafka.common.security.scram.ScramLoginModule required username=ann password=" + PASSWORD + ";");
    }

    /** Does the work of the Entity Operator, and commits an offset. */
    static String prepare(Admin admin) throws Exception {
        while (admin.describeCluster().nodes().get().size() < 3) sleep(1000);
        var id = admin.createTopics(List.of(new NewTopic("orders", PARTITIONS.size(), (short) 3))).topicId("orders").get();
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("ann",
                new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), PASSWORD))).all().get();
        for (var user : List.of("User:ann", "User:CN=my-user"))
            for (var type : List.of(ResourceType.TOPIC, ResourceType.GROUP))
                admin.createAcls(List.of(new AclBinding(new ResourcePattern(type, "*", PatternType.LITERAL),
                        new AccessControlEntry(user, "*", AclOperation.ALL, AclPermissionType.ALLOW)))).all().get();
        admin.alterConsumerGroupOffsets("readers", Map.of(PARTITIONS.get(0), new OffsetAndMetadata(1))).all().get();
        return admin.describeCluster().clusterId().get() + " " + id;
    }

    static String identity(Admin admin) throws Exception {
        var lines = new TreeSet<String>();
        lines.add("cluster " + admin.describeCluster().clusterId().get());
        admin.listTopics(new ListTopicsOptions().listInternal(true)).listings().get().forEach(one -> lines.add("topic " + one));
        admin.describeAcls(AclBindingFilter.ANY).values().get().forEach(one -> lines.add("acl " + one));
        lines.add("offsets " + admin.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata().get());
        lines.add("scram " + admin.describeUserScramCredentials().all().get());
        return String.join("\n", lines) + "\n";
    }

    static String answer(String verb, String pem) throws Exception {
        if (verb.equals("/prepare") || verb.equals("/identity"))
            try (var admin = Admin.create(tls(9091, pem))) {
                return verb.equals("/prepare") ? prepare(admin) : identity(admin);
            }
        if (verb.equals("/begin")) {
            counters.addAll(List.of(new Counter("mtls", tls(9093, pem)), new Counter("scram", scram())));
            counters.forEach(Thread::start);
        }
        if (counters.isEmpty()) throw new IllegalStateException("counting has not begun");
        var text = new StringBuilder();
        for (var counter : counters) text.append(verb.equals("/end") ? counter.end() : counter.progress());
        return text.toString();
    }

    public static void main(String[] arguments) throws Exception {
        bootstrap = arguments[0];
        var server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.createContext("/", exchange -> {
            String text;
            int status = 200;
            try {
                text = answer(exchange.getRequestURI().getPath(), new String(exchange.getRequestBody().readAllBytes()));
            } catch (Exception e) {
                text = e + "\n";
                status = 500;
            }
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(text.getBytes());
            exchange.close();
        });
        server.start();
    }
}
