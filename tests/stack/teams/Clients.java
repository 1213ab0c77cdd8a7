import java.io.*;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.*;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.*;

/**
 * The clients of scenarios/teams.sh, in one JVM. Each line of input is FOLDER VERB ARGUMENT..., and the folder has the Secret of a
 * KafkaAccess. Each request logs in anew. The answer is one line: the result, or the class of Kafka's exception.
 */
public class Clients {
    static final Duration POLL = Duration.ofMillis(200), PATIENCE = Duration.ofMinutes(2);
    static Path secret;

    static String value(String key) throws IOException {
        return Files.readString(secret.resolve(key));
    }

    static Properties options(String... pairs) throws IOException {
        var options = new Properties();
        for (String key : List.of("bootstrap.servers", "security.protocol", "sasl.mechanism", "sasl.jaas.config"))
            if (Files.exists(secret.resolve(key))) options.put(key, value(key));
        options.putAll(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.certificates", value("ssl.truststore.crt")));
        if (Files.exists(secret.resolve("ssl.keystore.key")))
            options.putAll(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.key", value("ssl.keystore.key"),
                                  "ssl.keystore.certificate.chain", value("ssl.keystore.crt")));
        options.put("enable.metrics.push", "false");
        for (int i = 0; i < pairs.length; i += 2) options.put(pairs[i], pairs[i + 1]);
        return options;
    }

    static Producer<String, String> producer(String... pairs) throws IOException {
        return new KafkaProducer<>(options(pairs), new StringSerializer(), new StringSerializer());
    }

    static String write(String topic, String text) throws Exception {
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>(topic, text)).get();
            return "done";
        }
    }

    static String transact(String topic, String text, String id) throws Exception {
        try (var producer = producer("transactional.id", id)) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, text));
            producer.commitTransaction();
            return "done";
        }
    }

    /** Whether the broker throttles a message of 500 kB. */
    static String flood(String topic) throws Exception {
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>(topic, "x".repeat(500000))).get();
            return producer.metrics().values().stream().anyMatch(metric -> metric.metricName().name().equals("produce-throttle-time-max")
                    && (double) metric.metricValue() > 0) ? "throttled" : "not throttled";
        }
    }

    /** Joins the group, reads the whole topic, and commits. */
    static String read(String topic, String group) throws Exception {
        var options = options("group.id", group, "auto.offset.reset", "earliest", "isolation.level", "read_committed", "fetch.max.wait.ms", "10");
        try (var consumer = new KafkaConsumer<>(options, new StringDeserializer(), new StringDeserializer())) {
            var texts = new ArrayList<String>();
            consumer.subscribe(List.of(topic));
            await(() -> consumer.poll(POLL) != null && !consumer.assignment().isEmpty());
            consumer.seekToBeginning(consumer.assignment());
            var ends = consumer.endOffsets(consumer.assignment());
            await(() -> {
                consumer.poll(POLL).forEach(record -> texts.add(record.value()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
            consumer.commitSync();
            return sorted(texts.stream());
        }
    }

    /** Joins the share group, and acknowledges so many messages. */
    static String share(String topic, String group, int total) throws Exception {
        try (var consumer = new KafkaShareConsumer<>(options("group.id", group), new StringDeserializer(), new StringDeserializer())) {
            var texts = new ArrayList<String>();
            consumer.subscribe(List.of(topic));
            await(() -> {
                consumer.poll(POLL).forEach(record -> texts.add(record.value()));
                return texts.size() >= total;
            });
            consumer.commitSync();
            return sorted(texts.stream());
        }
    }

    /** Counts the texts of a topic exactly once, through a repartition topic and a changelog. Ends after `total` texts and a purge. */
    static String count(String topic, String id, int total) throws Exception {
        var counts = new ConcurrentSkipListMap<String, Long>();
        var failure = new CompletableFuture<>();
        var builder = new StreamsBuilder();
        builder.<String, String>stream(topic).groupBy((key, text) -> text, Grouped.as("words"))
                .count(Materialized.as("counts")).toStream().foreach(counts::put);
        var serde = Serdes.StringSerde.class.getName();
        var options = options("application.id", id, "processing.guarantee", "exactly_once_v2", "state.dir", secret + "/state",
                              "default.key.serde", serde, "default.value.serde", serde, "repartition.purge.interval.ms", "100");
        try (var streams = new KafkaStreams(builder.build(), options); var admin = Admin.create(options())) {
            streams.setUncaughtExceptionHandler(e -> {
                failure.completeExceptionally(e);
                return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
            });
            streams.start();
            await(() -> {
                failure.getNow(null);
                Thread.sleep(POLL.toMillis());
                return counts.values().stream().mapToLong(n -> n).sum() >= total && isPurged(admin, id + "-words-repartition");
            });
            return counts.toString();
        }
    }

    static boolean isPurged(Admin admin, String topic) throws Exception {
        var partitions = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().stream()
                .collect(Collectors.toMap(one -> new TopicPartition(topic, one.partition()), one -> OffsetSpec.earliest()));
        return admin.listOffsets(partitions).all().get().values().stream().anyMatch(first -> first.offset() > 0);
    }

    static String administer(Admin admin, String verb, String name) throws Exception {
        switch (verb) {
        case "topics":
            var all = admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get().values();
            return sorted(all.stream().map(topic -> topic.name() + ":" + topic.partitions().size()));
        case "quota":
            var user = ClientQuotaFilter.containsOnly(List.of(ClientQuotaFilterComponent.ofEntity(ClientQuotaEntity.USER, name)));
            return admin.describeClientQuotas(user).entities().get().values().toString();
        case "create": admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get(); break;
        case "delete": admin.deleteTopics(List.of(name)).all().get(); break;
        case "grow": admin.createPartitions(Map.of(name, NewPartitions.increaseTo(300))).all().get(); break;
        case "keep":
            var forever = new AlterConfigOp(new ConfigEntry("retention.ms", "-1"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), List.of(forever))).all().get();
            break;
        case "forget": admin.deleteConsumerGroups(List.of(name)).all().get(); break;
        case "isolate":
            var committed = new AlterConfigOp(new ConfigEntry("share.isolation.level", "read_committed"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), List.of(committed))).all().get();
            break;
        case "grant":
            admin.createAcls(List.of(new AclBinding(new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
                    new AccessControlEntry("User:" + name, "*", AclOperation.ALL, AclPermissionType.ALLOW)))).all().get();
            break;
        default: throw new IllegalArgumentException(verb);
        }
        return "done";
    }

    static String answer(String[] words) throws Exception {
        secret = Path.of(words[0]);
        switch (words[1]) {
        case "write": return write(words[2], words[3]);
        case "transact": return transact(words[2], words[3], words[4]);
        case "flood": return flood(words[2]);
        case "read": return read(words[2], words[3]);
        case "share": return share(words[2], words[3], Integer.parseInt(words[4]));
        case "count": return count(words[2], words[3], Integer.parseInt(words[4]));
        default:
            try (var admin = Admin.create(options())) {
                return administer(admin, words[1], words[words.length - 1]);
            }
        }
    }

    static String sorted(Stream<String> texts) {
        return texts.sorted().collect(Collectors.joining(" "));
    }

    static void await(Callable<Boolean> isDone) throws Exception {
        for (long end = System.nanoTime() + PATIENCE.toNanos(); !isDone.call();)
            if (System.nanoTime() > end) throw new TimeoutException();
    }

    public static void main(String[] arguments) throws Exception {
        var answers = System.out;
        System.setOut(System.err); // for Kafka's log
        for (var input = new Scanner(System.in); input.hasNextLine();)
            try {
                answers.println(answer(input.nextLine().split(" ")));
            } catch (Exception e) {
                Throwable cause = e;
                while (cause.getCause() != null) cause = cause.getCause();
                e.printStackTrace();
                answers.println(cause.getClass().getSimpleName());
            }
    }
}
